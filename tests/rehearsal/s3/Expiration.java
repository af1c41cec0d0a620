package s3;

import org.w3c.dom.Element;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * When a lifecycle rule will delete the current version of an object (S3 User Guide, "Expiring
 * objects" and "Lifecycle configuration elements").
 */
record Expiration(Instant at, String rule) {
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH)
                    .withZone(ZoneOffset.UTC);

    /** The earliest of the rules that apply. */
    static Optional<Expiration> of(Bucket bucket, Version object) {
        if (bucket.lifecycle.isEmpty()) {
            return Optional.empty();
        }
        List<String> tags = tags(bucket.tags.getOrDefault(object.key(), ""));
        return elements(bucket.lifecycle, "Rule").stream()
                .filter(rule -> applies(rule, object, tags))
                .flatMap(rule -> of(rule, object).stream())
                .min(Comparator.comparing(Expiration::at));
    }

    private static Optional<Expiration> of(Element rule, Version object) {
        Element action = (Element) rule.getElementsByTagName("Expiration").item(0);
        if (action == null) {
            return Optional.empty();
        }
        return XmlText.text(action, "Date")
                .map(Instant::parse)
                .or(() -> XmlText.text(action, "Days").map(days -> after(object, days)))
                .map(at -> new Expiration(at, XmlText.text(rule, "ID").orElse("")));
    }

    /** S3 rounds the time up to the next midnight UTC. */
    private static Instant after(Version object, String days) {
        return object.at()
                .truncatedTo(ChronoUnit.DAYS)
                .plus(Long.parseLong(days) + 1, ChronoUnit.DAYS);
    }

    private static boolean applies(Element rule, Version object, List<String> tags) {
        long size = object.bytes().length;
        return XmlText.text(rule, "Status").orElseThrow().equals("Enabled")
                && object.key().startsWith(XmlText.text(rule, "Prefix").orElse(""))
                && size > limit(rule, "ObjectSizeGreaterThan").orElse(-1L)
                && size < limit(rule, "ObjectSizeLessThan").orElse(Long.MAX_VALUE)
                && XmlText.elements(rule.getElementsByTagName("Tag")).stream()
                        .map(Expiration::pair)
                        .allMatch(tags::contains);
    }

    private static Optional<Long> limit(Element rule, String name) {
        return XmlText.text(rule, name).map(Long::valueOf);
    }

    private static List<String> tags(String xml) {
        return elements(xml, "Tag").stream().map(Expiration::pair).toList();
    }

    private static String pair(Element tag) {
        return XmlText.text(tag, "Key").orElse("") + "=" + XmlText.text(tag, "Value").orElse("");
    }

    private static List<Element> elements(String xml, String name) {
        return XmlText.read(("<All>" + xml + "</All>").getBytes(StandardCharsets.UTF_8), name);
    }

    /** The value of x-amz-expiration. */
    String header() {
        return "expiry-date=\"%s\", rule-id=\"%s\"".formatted(DATE.format(at), rule);
    }
}
