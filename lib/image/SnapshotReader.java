package image;

import cluster.Plural;
import cluster.Sha256;
import account.Snapshot;
import account.SnapshotRecord;

import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import aws.AwsFailure;
import aws.Connection;
import aws.Pages;
import aws.SignedReads;
import output.Console;
import process.Daemon;
import output.ProgressBar;

import software.amazon.awssdk.core.exception.SdkClientException;

/**
 * Reads what a member of etcd would start with from snapshots, several at once. Their blocks come through the EBS direct APIs,
 * with no volume and no instance. Blocks that were never written are not listed, and are zeros.
 */
public final class SnapshotReader implements AutoCloseable {
    private static final int AT_ONCE = 64;
    /** An account may fetch 1,000 blocks in a second (AWS General Reference, "Amazon EBS endpoints and quotas"). */
    private static final long EACH_NANOS = 1_050_000;
    /** So many may follow each other at once after a pause. */
    private static final int BURST = 100;
    private static final int PAGE = 10_000;
    /** 128 GiB of written blocks. Volumes of etcd have 20 GiB, and the token of each block is kept. */
    private static final int MOST_BLOCKS = 1 << 18;
    /** A look fetches about so many, whatever the size of the database. */
    private static final int USUAL = 105;
    /** Comparisons fetch at most so many more blocks of a snapshot, and then cannot tell. */
    private static final int MOST_COMPARED = 600;
    /** A snapshot that is being read holds up to 56 MiB of blocks. */
    private static final Semaphore ROOM = new Semaphore((int) Math.max(1, Runtime.getRuntime().maxMemory() >> 27));
    private static final byte[] UNWRITTEN = new byte[Image.BLOCK];

    private final Connection connection;
    private final SignedReads reads;
    private final ExecutorService ahead = Executors.newFixedThreadPool(AT_ONCE, task -> Daemon.of("blocks", task));

    private final int budget;
    private final boolean all;
    private final Console console;
    private final ProgressBar bar;
    private final AtomicInteger fetched = new AtomicInteger();
    private final AtomicInteger likely = new AtomicInteger();
    private long next = System.nanoTime();
    /** Bytes to read the next blocks into. To make them anew would cost as much as to check them. */
    private final Queue<byte[]> spare = new ConcurrentLinkedQueue<>();

    /**
     * @param budget how many blocks of each snapshot may be fetched
     * @param all    whether most blocks are going to be fetched
     */
    private SnapshotReader(Connection connection, int budget, boolean all, Console console) {
        this.all = all;
        this.console = console;
        bar = new ProgressBar(console, "Reading");
        this.connection = connection;
        this.budget = budget;
        reads = connection.ofEbs();
    }

    /**
     * @param deep   whether the whole log and every page of the database are read
     * @param budget how many blocks of each snapshot may be fetched
     */
    public static List<Inspected> read(Connection connection, List<Snapshot> snapshots, boolean deep, int budget,
                                       Console console) {
        try (SnapshotReader reader = new SnapshotReader(connection, budget, deep, console)) {
            return snapshots.parallelStream().map(reader::read).toList();
        }
    }

    /** Opens the image of a snapshot, of which most is going to be read. */
    public static void open(Connection connection, String snapshot, Console console, Consumer<Image> reading) {
        try (SnapshotReader reader = new SnapshotReader(connection, Integer.MAX_VALUE, true, console)) {
            reading.accept(new Image(reader.of(snapshot)));
        }
    }

    private Inspected read(Snapshot snapshot) {
        MemberReader.Found found;
        int fetched = 0;
        if (snapshot.isFailed()) {
            found = unread("the snapshot has failed. " + snapshot.whyFailed());
        } else if (!snapshot.isCompleted() || snapshot.isArchived()) {
            found = unread("the snapshot is " + (snapshot.isCompleted() ? "archived" : snapshot.state())
                    + "; only completed, unarchived snapshots can be read");
        } else {
            ROOM.acquireUninterruptibly();
            try {
                Listed source = of(snapshot.id());
                found = MemberReader.find(new Image(source), all);
                fetched = source.fetched();
            } catch (Flaw tooLarge) {
                found = unread(tooLarge.getMessage());
            } finally {
                ROOM.release();
            }
        }
        console.routine("Read " + snapshot.id() + ": " + Plural.of(fetched, "block"));
        SnapshotRecord record = snapshot.record();
        return new Inspected(snapshot.id(), record.etcd(), record.member(), found.member(), found.copies(), all, fetched)
                .readFrom(opener(connection, snapshot.id(), budget - fetched, console));
    }

    /** For the few records that a comparison reads. If AWS fails, the comparison cannot tell. */
    static FilePlace.Opener opener(Connection connection, String snapshot, int budget, Console console) {
        AtomicInteger left = new AtomicInteger(Math.min(budget, MOST_COMPARED));
        return reading -> {
            SnapshotReader reader = new SnapshotReader(connection, left.get(), false, console.quiet());
            try (reader) {
                reading.accept(new Image(reader.of(snapshot)));
                return true;
            } catch (AwsFailure failure) {
                console.err().println("WARNING: " + snapshot + " was not compared: " + failure.getMessage());
                return false;
            } finally {
                left.addAndGet(-reader.fetched.get());
            }
        };
    }

    private static MemberReader.Found unread(String why) {
        return new MemberReader.Found(Member.unread(why), List.of());
    }

    /** The blocks of one snapshot, which must be completed. */
    private Listed of(String snapshot) {
        String doing = "listing the blocks of " + snapshot + " (ebs:ListSnapshotBlocks)";
        Map<Integer, String> tokens = new HashMap<>();
        Pages pages = new Pages(doing);
        JsonNode reply;
        do {
            reply = connection.askAgain(doing, () -> list(snapshot, pages.token()));
            reply.path("Blocks").forEach(block -> tokens.put(block.get("BlockIndex").intValue(), block.get("BlockToken").stringValue()));
            if (tokens.size() > MOST_BLOCKS) {
                throw Flaw.unreadable("the snapshot is too large for an etcd volume");
            }
        } while (pages.goOn(reply.path("NextToken").stringValue(null)));
        long size = reply.get("VolumeSize").longValue() << 30;
        likely.addAndGet(Math.min(budget, all ? tokens.size() : Math.min(tokens.size(), USUAL)));
        return new Listed(snapshot, size, tokens);
    }

    /** Waits for the turn of another call, so that the account's quota is not spent at once. */
    private void pace() {
        long wait;
        synchronized (this) {
            long now = System.nanoTime();
            next = Math.max(next, now - BURST * EACH_NANOS) + EACH_NANOS;
            wait = next - now;
        }
        LockSupport.parkNanos(wait);
    }

    private void count() {
        int now = fetched.incrementAndGet();
        bar.show(Math.min(99, 100 * now / Math.max(1, likely.get())), Plural.of(now, "block"));
    }

    /** One page (EBS direct APIs reference, ListSnapshotBlocks). */
    private JsonNode list(String snapshot, String token) {
        Map<String, String> query = new HashMap<>(Map.of("maxResults", "" + PAGE));
        if (token != null) {
            query.put("pageToken", token);
        }
        return reads.get("/snapshots/" + snapshot + "/blocks", query, (reply, body) -> {
            byte[] json = body.readAllBytes();
            try {
                return checked(new ObjectMapper().readTree(json));
            } catch (JacksonException garbled) {
                throw SdkClientException.create("the block list is not valid JSON");
            }
        });
    }

    /** A block that is missed here would be read as zeros, and a sound volume would look blank. */
    private static JsonNode checked(JsonNode page) {
        if (!page.path("VolumeSize").canConvertToLong() || page.path("BlockSize").intValue(0) != Image.BLOCK) {
            throw SdkClientException.create("the block list has no valid volume size or block size");
        }
        JsonNode blocks = page.path("Blocks");
        for (JsonNode block : blocks) {
            if (!block.path("BlockIndex").isInt() || !block.path("BlockToken").isString()) {
                throw SdkClientException.create("the block list has an entry without an index or token");
            }
        }
        if (!blocks.isArray() && !blocks.isMissingNode() && !blocks.isNull()) {
            throw SdkClientException.create("the block list has an invalid Blocks field");
        }
        return page;
    }

    /** One snapshot, of which blocks can be read. */
    public final class Listed implements Image.Source {
        private final String snapshot;
        private final long size;
        private final Map<Integer, String> tokens;
        private final Map<Integer, CompletableFuture<byte[]>> coming = new HashMap<>();
        private final AtomicInteger fetched = new AtomicInteger();

        private Listed(String snapshot, long size, Map<Integer, String> tokens) {
            this.snapshot = snapshot;
            this.size = size;
            this.tokens = tokens;
        }

        @Override
        public long size() {
            return size;
        }

        /** How many blocks were fetched, which is what AWS counts. */
        public int fetched() {
            return fetched.get();
        }

        @Override
        public void expect(int index) {
            if (tokens.containsKey(index)) {
                coming.computeIfAbsent(index, i -> CompletableFuture.supplyAsync(() -> fetch(i), ahead));
            }
        }

        @Override
        public byte[] block(int index) {
            CompletableFuture<byte[]> block = coming.remove(index);
            try {
                return block != null ? block.join() : tokens.containsKey(index) ? fetch(index) : UNWRITTEN;
            } catch (CompletionException failed) {
                throw failed.getCause() instanceof RuntimeException why ? why : failed;
            }
        }

        @Override
        public void reuse(byte[] block) {
            if (block != UNWRITTEN) {
                spare.add(block);
            }
        }

        /** Many blocks are on their way at once, so each call takes its part of the budget before it is made. */
        private void spend() {
            if (fetched.getAndUpdate(calls -> Math.min(budget, calls + 1)) >= budget) {
                throw Flaw.unreadable("the limit of " + Plural.of(budget, "block") + " was reached");
            }
            pace();
            count();
        }

        private byte[] fetch(int index) {
            byte[] before = spare.poll();
            byte[] bytes = before != null ? before : new byte[Image.BLOCK];
            String path = "/snapshots/" + snapshot + "/blocks/" + index;
            return connection.askAgain("reading block " + index + " of " + snapshot + " (ebs:GetSnapshotBlock)", () -> {
                spend();
                return reads.get(path, Map.of("blockToken", tokens.get(index)), (reply, body) -> {
                    if (body.readNBytes(bytes, 0, bytes.length) < bytes.length || body.read() >= 0) {
                        throw new IOException("the block's length is not " + bytes.length);
                    }
                    if (reply.firstMatchingHeader("x-amz-Checksum").filter(sum(bytes)::equals).isEmpty()) {
                        throw new IOException("the block does not match the checksum from AWS");
                    }
                    return bytes;
                });
            });
        }
    }

    private static String sum(byte[] bytes) {
        return Base64.getEncoder().encodeToString(Sha256.create().digest(bytes));
    }

    @Override
    public void close() {
        ahead.shutdownNow();
        bar.done();
    }
}
