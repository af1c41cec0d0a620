package practice;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One page of a list that is sorted by id. The token is opaque, and valid for the same request only. */
record Paging<T>(List<T> items, String nextToken) {
    /** No token comes twice, and no two empty pages follow each other. */
    private static final String AFTER_EMPTY_PAGE = "> ";

    /**
     * With MaxResults, EC2 cuts the page before it applies a tag filter, so most pages of a large account are empty
     * (boto/boto3#1776; for instances, amazon-archives/aws-sdk-core-ruby#196).
     */
    static boolean isAppliedToPage(Call call, String filter) {
        boolean isByTag = filter.equals("tag-key") || filter.startsWith("tag:");
        return call.text("MaxResults").isPresent() && (isByTag || call.gets(OtherAnswer.PAGE_BEFORE_FILTERS));
    }

    static <T> Paging<T> page(Call call, Stream<T> all, Filters<T> filters, Function<T, String> id, boolean namedById, int cap) {
        Predicate<T> before = filters.asked(call, name -> !isAppliedToPage(call, name));
        Predicate<T> after = filters.asked(call, name -> isAppliedToPage(call, name));
        Paging<T> page = cut(call, all.filter(before), id, namedById, cap);
        return new Paging<>(page.items.stream().filter(after).toList(), page.nextToken);
    }

    private static <T> Paging<T> cut(Call call, Stream<T> all, Function<T, String> id, boolean namedById, int cap) {
        if (namedById) {
            // The rule: API reference, DescribeInstances. EC2's words: aws/aws-cli#2452.
            if (call.text("MaxResults").isPresent() || call.text("NextToken").isPresent()) {
                throw Ec2Error.of("InvalidParameterCombination",
                        "The parameter idSet cannot be used with the parameter maxResults");
            }
            return new Paging<>(all.toList(), "");
        }
        // "between 5 and 1000" (API reference, DescribeTags); above that EC2 gives 1000.
        int size = Math.min(cap, call.integer("MaxResults", 5, Integer.MAX_VALUE).orElse(cap));
        String bound = Integer.toHexString(call.listingHash()) + " ";
        String from = call.text("NextToken").filter(t -> !t.isEmpty()).map(t -> last(t, bound)).orElse("");
        boolean isAfterEmptyPage = from.startsWith(AFTER_EMPTY_PAGE);
        String after = isAfterEmptyPage ? from.substring(AFTER_EMPTY_PAGE.length()) : from;
        boolean isPaged = call.text("MaxResults").isPresent();
        if (isPaged && call.getsEmptyPage() && !isAfterEmptyPage) {
            return new Paging<>(List.of(), token(bound + AFTER_EMPTY_PAGE + after));
        }
        List<T> page = all.filter(item -> id.apply(item).compareTo(after) > 0).limit(size).toList();
        // A page that is exactly full has a token, even when the next page is empty (aws/aws-sdk-js#939).
        if (page.size() < size) {
            return new Paging<>(page, "");
        }
        return new Paging<>(page, token(bound + id.apply(page.get(size - 1))));
    }

    private static String token(String text) {
        return Base64.getUrlEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String last(String token, String bound) {
        try {
            String text = new String(Base64.getUrlDecoder().decode(token), StandardCharsets.UTF_8);
            if (text.startsWith(bound)) {
                return text.substring(bound.length());
            }
        } catch (IllegalArgumentException notOurs) {
            // the error below: any text that is not one of our tokens is just invalid
        }
        throw Ec2Error.value(token, "NextToken", "The token is invalid.");
    }
}
