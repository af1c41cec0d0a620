package image;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A member's database file, as bbolt writes it (go.etcd.io/bbolt, internal/common/page.go and meta.go). Each method
 * reads only the pages that it needs.
 */
final class Database {
    /** This many bytes hold both meta pages, whatever the page size. */
    static final int HEAD = 2 * 65536;
    private static final int MAGIC = 0xED0CDAED;
    private static final int BRANCH = 0x1;
    private static final int LEAF = 0x2;
    private static final int META = 0x4;
    private static final int HEADER = 16;
    private static final int ELEMENT = 16;
    /** Far above the depth of any tree; a damaged one can lead back to itself. */
    private static final int MOST_LEVELS = 32;
    /** etcd's own records: members, versions, indexes. */
    private static final int MOST_PAGES = 10_000;
    private static final long LONGEST = 1 << 20;
    /** A page has its values within it, and etcd takes no request above 10 MiB without a warning. */
    private static final long LONGEST_PAGE = 64 << 20;
    private static final int IS_BUCKET = 0x1;
    private static final Links SIMPLE = new Links(1, new long[0]);

    private final Content file;
    private final Meta meta;
    private final boolean hasBothMetas;
    private int pagesRead;
    private int mostPages = MOST_PAGES;

    private record Meta(long pageSize, long root, long pages, long transaction, long at) {
    }

    /** A page, or a bucket that is so small that it lies within a value. */
    private record Page(long at, int kind, int count) {
    }

    private record Element(long key, long keySize, long value, long valueSize) {
    }

    private Database(Content file, Meta meta, boolean hasBothMetas) {
        this.file = file;
        this.meta = meta;
        this.hasBothMetas = hasBothMetas;
    }

    static Database of(Content file) {
        Optional<Meta> first = meta(file, 0);
        // Without the first one the size of a page is a guess, and Linux on AWS has pages of 4 KiB, or of 64 KiB on some ARM.
        Optional<Meta> second = first.isPresent() ? meta(file, first.get().pageSize)
                : meta(file, 4096).or(() -> meta(file, 65536));
        Meta newest = first.filter(f -> second.isEmpty() || f.transaction > second.get().transaction).or(() -> second)
                .orElseThrow(() -> Flaw.damaged("the database has no valid meta page"));
        if (newest.pages < 0 || newest.pages > Math.min(file.size() / newest.pageSize, Integer.MAX_VALUE)) {
            throw Flaw.damaged("the database is truncated: it has fewer pages than its meta page records");
        }
        return new Database(file, newest, first.isPresent() && second.isPresent());
    }

    /** The size of all pages, by the first {@link #HEAD} bytes of a file. Empty if they have no valid meta page. */
    static Optional<Long> sizeByHead(byte[] head) {
        return Stream.of(0, 4096, 16384, 65536).filter(page -> page + HEADER + 64 <= head.length)
                .flatMap(page -> meta(Arrays.copyOfRange(head, page + HEADER, page + HEADER + 64), page).stream())
                .map(meta -> Math.min(meta.pages & Long.MAX_VALUE, Integer.MAX_VALUE) * meta.pageSize).max(Long::compare);
    }

    private static Optional<Meta> meta(Content file, long page) {
        return page + HEADER + 64 > file.size() ? Optional.empty() : meta(file.read(page + HEADER, 64), page);
    }

    private static Optional<Meta> meta(byte[] bytes, long page) {
        Bytes b = Bytes.little("the database", bytes);
        long sum = 0xCBF29CE484222325L; // FNV-1a
        for (int n = 0; n < 56; n++) {
            sum = (sum ^ b.u8(n)) * 0x100000001B3L;
        }
        long pageSize = b.u32(8);
        boolean isValid = (int) b.u32(0) == MAGIC && b.u32(4) == 2 && b.i64(56) == sum && pageSize >= 512 && pageSize <= 65536;
        return isValid ? Optional.of(new Meta(pageSize, b.i64(16), b.i64(40), b.i64(48), page)) : Optional.empty();
    }

    /** The first two pages, each with the meta data that is in use. */
    ByteBuffer metaPages() {
        ByteBuffer pages = ByteBuffer.allocate(2 * (int) meta.pageSize).order(ByteOrder.LITTLE_ENDIAN);
        for (int id = 0; id < 2; id++) {
            pages.position(id * (int) meta.pageSize).putLong(id).putLong(META).put(file.read(meta.at + HEADER, 64));
        }
        return pages.rewind();
    }

    boolean hasBothMetas() {
        return hasBothMetas;
    }

    /** The revision with which etcd goes on: that of the last key, or of the last compaction where nothing came after it. */
    long revision() {
        return Math.max(Math.max(1, compacted()), lastKey());
    }

    /** The revision of the last compaction that has begun. */
    long compacted() {
        return Math.max(revision(records("meta").get("scheduledCompactRev")), purged());
    }

    /** The revision of the last compaction that has ended. */
    long purged() {
        return revision(records("meta").get("finishedCompactRev"));
    }

    private static long revision(byte[] bytes) {
        return bytes == null ? 0 : new Bytes("a revision", bytes, ByteOrder.BIG_ENDIAN).i64(0);
    }

    /** Up to this entry of the log the database has everything. */
    long consistentIndex() {
        return revision(records("meta").get("consistent_index"));
    }

    /** The term of the last entry that it has; 0 before etcd 3.5, which began to record it (server/etcdserver/cindex). */
    long term() {
        return revision(records("meta").get("term"));
    }

    /** The records in one of etcd's own buckets. */
    Map<String, byte[]> records(String bucket) {
        Map<String, byte[]> records = new TreeMap<>();
        Page root = bucket(bucket);
        if (root != null) {
            walk(root, MOST_LEVELS, element -> records.put(
                    new String(read(element.key, element.keySize), StandardCharsets.UTF_8),
                    read(element.value, element.valueSize)));
        }
        return records;
    }

    /** Hands out what is in the leaves, in its order. */
    private void walk(Page page, int levels, Consumer<Element> leaf) {
        for (int n = 0; n < page.count; n++) {
            if (page.kind == BRANCH) {
                walk(child(page, n, levels), levels - 1, leaf);
            } else {
                leaf.accept(element(page, n));
            }
        }
    }

    /** The key of a key-value pair is its revision: eight bytes, an underscore, eight bytes (server/storage/mvcc/revision.go). */
    private long lastKey() {
        Page page = bucket("key");
        for (int levels = MOST_LEVELS; page != null && page.count > 0; levels--) {
            if (page.kind == LEAF) {
                return revision(read(element(page, page.count - 1).key, 8));
            }
            page = child(page, page.count - 1, levels);
        }
        return 0;
    }

    /** Passes on every record of the key-value store, in the order of the revisions. */
    void revisions(BiConsumer<byte[], byte[]> listener) {
        Page root = bucket("key");
        if (root == null) {
            throw Flaw.damaged("the database has no key-value store");
        }
        pagesRead = 0;
        mostPages = (int) meta.pages;
        walk(root, MOST_LEVELS, element -> listener.accept(read(element.key, element.keySize),
                file.read(element.value, (int) Math.min(element.valueSize, LONGEST_PAGE))));
    }

    /** Passes on the records of the key-value store up to this name, newest first, until the listener returns false. */
    void revisionsDownFrom(byte[] last, BiPredicate<byte[], byte[]> listener) {
        pagesRead = 0;
        mostPages = (int) meta.pages + MOST_PAGES;
        Page root = bucket("key");
        if (root != null) {
            walkBack(root, MOST_LEVELS, last, listener);
        }
    }

    /** A branch has the first name of each child. Returns whether to go on. */
    private boolean walkBack(Page page, int levels, byte[] last, BiPredicate<byte[], byte[]> listener) {
        for (int n = page.count - 1; n >= 0; n--) {
            Element element = page.kind == BRANCH ? branch(page, n) : element(page, n);
            byte[] name = read(element.key, element.keySize);
            if (Arrays.compareUnsigned(name, last) > 0) {
                continue;
            }
            boolean goesOn = page.kind == BRANCH ? walkBack(child(page, n, levels), levels - 1, last, listener)
                    : listener.test(name, file.read(element.value, (int) Math.min(element.valueSize, LONGEST_PAGE)));
            if (!goesOn) {
                return false;
            }
        }
        return true;
    }

    /** The types of the active alarms. Each key is an AlarmMember (etcd 3.5.35, api/v3alarm/alarms.go). */
    List<Long> alarms() {
        List<Long> types = new ArrayList<>();
        Page root = bucket("alarm");
        if (root != null) {
            walk(root, MOST_LEVELS, element -> types.add(new Message(read(element.key, element.keySize)).number(2)));
        }
        return types;
    }

    /** How many pages of the file a page takes, and to which pages it leads. */
    private record Links(int pages, long[] next) {
    }

    /**
     * Looks at every page that leads to a key, as etcd does at its start. One that is another page than it should be stops etcd.
     * The tree leads to and fro in the file. So the file is read once from its beginning to its end, and then the tree is
     * followed.
     *
     * @return the bytes that are in use
     */
    long check() {
        BitSet simple = new BitSet();
        Map<Integer, Links> pages = sweep(simple);
        BitSet used = new BitSet();
        used.set(0, 2);
        Deque<Long> open = new ArrayDeque<>(List.of(meta.root));
        while (!open.isEmpty()) {
            int number = existing(open.pop());
            Links links = simple.get(number) ? SIMPLE : pages.get(number);
            if (links == null) {
                pagesRead = 0;
                page(number); // says what is wrong with the page
                links = links(number, first(number));
            }
            int end = number + links.pages;
            if (used.nextSetBit(number) >= 0 && used.nextSetBit(number) < end) {
                throw Flaw.damaged("the database has overlapping pages");
            }
            used.set(number, end);
            for (long next : links.next) {
                open.push(next);
            }
        }
        return used.cardinality() * meta.pageSize;
    }

    /**
     * Finds every page that is one. Many are free, and hold what they held before, or anything.
     *
     * @param simple gets the pages that take one page of the file and lead nowhere, which are most
     */
    private Map<Integer, Links> sweep(BitSet simple) {
        Map<Integer, Links> pages = new HashMap<>();
        long expected = 0;
        for (int number = 2; number < meta.pages; number++) {
            long at = number * meta.pageSize;
            if (at >= expected) {
                file.expect(at, 2 * LogRecords.AHEAD);
                expected = at + LogRecords.AHEAD;
            }
            Bytes page = first(number);
            if (page.i64(0) == number) {
                try {
                    Links links = links(number, page);
                    if (links.pages == 1 && links.next.length == 0) {
                        simple.set(number);
                    } else {
                        pages.put(number, links);
                    }
                } catch (Flaw free) {
                    continue; // if it is not free, the tree leads there
                }
            }
        }
        return pages;
    }

    private Bytes first(long number) {
        return Bytes.little("a database page", file.read(number * meta.pageSize, (int) meta.pageSize));
    }

    /** @param first the page without those that it flows over into */
    private Links links(long number, Bytes first) {
        int kind = kind(first);
        int elements = first.u16(10);
        long count = 1 + first.u32(12);
        if (count * meta.pageSize > LONGEST_PAGE || number + count > meta.pages) {
            throw Flaw.damaged("the database has overlapping pages");
        }
        Bytes bytes = count == 1 ? first : Bytes.little("a database page",
                file.read(number * meta.pageSize, (int) (count * meta.pageSize)));
        long[] next = new long[elements];
        int found = 0;
        for (int at = HEADER; at < HEADER + ELEMENT * elements; at += ELEMENT) {
            if (kind == BRANCH) {
                next[found++] = bytes.i64(at + 8);
                continue;
            }
            long value = at + bytes.u32(at + 4) + bytes.u32(at + 8);
            bytes.within(value, bytes.u32(at + 12));
            if (bytes.u32(at) == IS_BUCKET && bytes.i64(value) != 0) {
                next[found++] = bytes.i64(value);
            }
        }
        return new Links((int) count, Arrays.copyOf(next, found));
    }

    /** The first page of a bucket; null where there is no such bucket. */
    private Page bucket(String name) {
        byte[] wanted = name.getBytes(StandardCharsets.UTF_8);
        Page page = page(meta.root);
        for (int levels = MOST_LEVELS; page.kind == BRANCH; levels--) {
            int next = 0;
            for (int n = 1; n < page.count; n++) {
                Element element = branch(page, n);
                next = Arrays.compareUnsigned(read(element.key, element.keySize), wanted) <= 0 ? n : next;
            }
            page = child(page, next, levels);
        }
        for (int n = 0; n < page.count; n++) {
            Element element = element(page, n);
            if (Arrays.equals(read(element.key, element.keySize), wanted)) {
                long root = Bytes.little("a bucket", read(element.value, 16)).i64(0);
                return root == 0 ? pageAt(element.value + 16) : page(root);
            }
        }
        return null;
    }

    private int existing(long number) {
        if (number < 2 || number >= meta.pages) {
            throw Flaw.damaged("the database references a page that does not exist");
        }
        return (int) number;
    }

    private Page page(long link) {
        int number = existing(link);
        if (++pagesRead > mostPages) {
            throw Flaw.damaged("the database's B+tree has a cycle");
        }
        long at = number * meta.pageSize;
        if (Bytes.little("a page", file.read(at, HEADER)).i64(0) != number) {
            throw Flaw.damaged("a database page has the wrong page id");
        }
        return pageAt(at);
    }

    private Page pageAt(long at) {
        Bytes b = Bytes.little("a page", file.read(at, HEADER));
        return new Page(at, kind(b), b.u16(10));
    }

    private static int kind(Bytes page) {
        int kind = page.u16(8);
        if (kind != BRANCH && kind != LEAF) {
            throw Flaw.damaged("a database page has an unknown type");
        }
        return kind;
    }

    private Page child(Page page, int index, int levels) {
        if (levels == 0) {
            throw Flaw.damaged("the database's B+tree is too deep");
        }
        long at = page.at + HEADER + (long) ELEMENT * index;
        return page(Bytes.little("a page", file.read(at, ELEMENT)).i64(8));
    }

    private Element branch(Page page, int index) {
        long at = page.at + HEADER + (long) ELEMENT * index;
        Bytes b = Bytes.little("a page", file.read(at, ELEMENT));
        return new Element(at + b.u32(0), b.u32(4), 0, 0);
    }

    private Element element(Page page, int index) {
        long at = page.at + HEADER + (long) ELEMENT * index;
        Bytes b = Bytes.little("a page", file.read(at, ELEMENT));
        return new Element(at + b.u32(4), b.u32(8), at + b.u32(4) + b.u32(8), b.u32(12));
    }

    private byte[] read(long at, long length) {
        if (length > LONGEST) {
            throw Flaw.damaged("a database record is too large for etcd");
        }
        return file.read(at, (int) length);
    }
}
