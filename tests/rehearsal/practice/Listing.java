package practice;

import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** What every Describe does with the resources it found: filter them, take one page, write the page. */
record Listing<T>(String element, Function<T, String> id, Filters<T> filters, BiConsumer<T, Xml> item, int pageCap) {

    void write(Call call, Stream<T> found, boolean namedById, Xml out) {
        Paging<T> page = Paging.page(call, found, filters, id, namedById, pageCap);
        out.items(element, page.items(), item).unlessEmpty("nextToken", page.nextToken());
    }
}
