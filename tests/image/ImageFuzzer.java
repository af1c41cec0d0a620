package image;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

import etcd.EtcdProgram;
import inspect.EtcdImages;

/**
 * Damages the structures of a real image: file system, journal, log and database. Whatever was damaged, reading the image ends in
 * a verdict, soon, and shows no key. All of it follows from the seed.
 */
public final class ImageFuzzer {
    private static final int PAGE = 4096;
    /** A block is read again when too many others came between. A reader without a bound reads thousands of times. */
    private static final int MOST_READS = 20_000;

    /** What the seeds led to: the broken promises, and how many images had each health. */
    public record Ended(List<String> wrong, Map<Member.Health, Integer> health) {
    }

    private final ImageFile file;
    private final Map<Integer, byte[]> blocks = new HashMap<>();
    /** The places of pages, by what they hold. */
    private final Map<String, List<Long>> pages = new TreeMap<>();
    private byte[] journalId = new byte[16];

    public ImageFuzzer(ImageFile file) {
        this.file = file;
        if (read(Map.of()).health() != Member.Health.OK) {
            throw new IllegalStateException("the image is damaged before the beginning");
        }
        blocks.forEach((index, block) -> {
            for (int at = 0; at + PAGE <= block.length; at += PAGE) {
                byte[] page = Arrays.copyOfRange(block, at, at + PAGE);
                if (!Arrays.equals(page, new byte[PAGE])) {
                    pages.computeIfAbsent(kind(page), k -> new ArrayList<>()).add((long) index * Image.BLOCK + at);
                }
            }
        });
    }

    private String kind(byte[] page) {
        ByteBuffer little = ByteBuffer.wrap(page).order(ByteOrder.LITTLE_ENDIAN);
        if (little.getShort(1024 + 0x38) == (short) 0xEF53) {
            return "superblock";
        } else if (ByteBuffer.wrap(page).getInt() == 0xC03B3998) {
            if (page[7] == 4) {
                journalId = Arrays.copyOfRange(page, 0x30, 0x40);
            }
            return "journal " + page[7];
        } else if (little.getShort(0) == (short) 0xF30A) {
            return "extents";
        } else if (little.getShort(0x28) == (short) 0xF30A || little.getShort(0x128) == (short) 0xF30A) {
            return "inodes";
        } else if (little.getInt(16) == 0xED0CDAED) {
            return "database";
        } else if (little.getShort(8) > 0 && little.getShort(8) < 3 && little.getLong(0) < 1 << 20 && little.getLong(0) > 1) {
            return "page " + little.getShort(8);
        }
        String text = new String(page, 0, 64, StandardCharsets.ISO_8859_1);
        return text.contains("..") ? "folder" : "other";
    }

    /** Reads the image with some of its pages replaced. */
    private Member read(Map<Long, byte[]> damaged) {
        int[] reads = {0};
        return MemberReader.find(new Image(new Image.Source() {
            @Override
            public long size() {
                return file.size();
            }

            @Override
            public byte[] block(int index) {
                if (++reads[0] > MOST_READS) {
                    throw new IllegalStateException("reads without an end");
                }
                byte[] block = blocks.computeIfAbsent(index, file::block);
                long from = (long) index * Image.BLOCK;
                byte[] copy = damaged.keySet().stream().anyMatch(at -> at / Image.BLOCK == index) ? block.clone() : block;
                damaged.forEach((at, page) -> {
                    if (at / Image.BLOCK == index) {
                        System.arraycopy(page, 0, copy, (int) (at - from), PAGE);
                    }
                });
                return copy;
            }
        }), true).member();
    }

    private byte[] page(long at) {
        int from = (int) (at % Image.BLOCK);
        return Arrays.copyOfRange(blocks.get((int) (at / Image.BLOCK)), from, from + PAGE);
    }

    private Map<Long, byte[]> damage(Random random) {
        Map<Long, byte[]> damaged = new HashMap<>();
        for (int n = random.nextInt(3); n >= 0; n--) {
            List<List<Long>> kinds = List.copyOf(pages.values());
            List<Long> places = kinds.get(random.nextInt(kinds.size()));
            long at = places.get(random.nextInt(places.size()));
            byte[] page = damaged.computeIfAbsent(at, this::page);
            String kind = kind(page);
            for (int m = random.nextInt(4); m >= 0; m--) {
                damage(page, random);
            }
            if (random.nextInt(4) > 0) {
                seal(kind, page);
            }
        }
        return damaged;
    }

    /** Changes a number where there is one: most of a page is empty. */
    private static void damage(byte[] page, Random random) {
        int at = random.nextInt(PAGE / 4) * 4;
        for (int n = 0; n < PAGE / 4 && ByteBuffer.wrap(page).getInt(at) == 0; n++) {
            at = (at + 4) % PAGE;
        }
        ByteBuffer number = ByteBuffer.wrap(page);
        switch (random.nextInt(7)) {
            case 0 -> page[at + random.nextInt(4)] ^= 1 << random.nextInt(8);
            case 1 -> number.putInt(at, 0);
            case 2 -> number.putInt(at, -1);
            case 3 -> number.putInt(at, random.nextInt());
            case 4 -> page[at + random.nextInt(4)] = (byte) random.nextInt();
            case 5 -> number.putInt(at, number.getInt(random.nextInt(PAGE / 4) * 4));
            default -> number.order(ByteOrder.LITTLE_ENDIAN).putInt(at, number.getInt(at) + random.nextInt(5) - 2);
        }
    }

    /** Gives a damaged page a right checksum, as a hostile image would have it. */
    private void seal(String kind, byte[] page) {
        if (kind.startsWith("journal") && !kind.equals("journal 4")) {
            int at = kind.equals("journal 2") ? 16 : PAGE - 4;
            ByteBuffer.wrap(page).putInt(at, 0);
            ByteBuffer.wrap(page).putInt(at, ~Crc32c.update(Crc32c.update(0, journalId), page));
        } else if (kind.equals("database")) {
            long sum = 0xCBF29CE484222325L;
            for (int n = 16; n < 72; n++) {
                sum = (sum ^ page[n] & 0xFF) * 0x100000001B3L;
            }
            ByteBuffer.wrap(page).order(ByteOrder.LITTLE_ENDIAN).putLong(72, sum);
        }
    }

    public Ended run(long first, long last) {
        List<String> wrong = new ArrayList<>();
        Map<Member.Health, Integer> health = new TreeMap<>();
        for (long seed = first; seed <= last; seed++) {
            try {
                Member member = read(damage(new Random(seed)));
                health.merge(member.health(), 1, Integer::sum);
                if (member.toString().contains("nobody-may-see")) {
                    wrong.add("seed " + seed + " shows a key: " + member);
                }
            } catch (RuntimeException | StackOverflowError | OutOfMemoryError broken) {
                wrong.add("seed " + seed + ": " + broken + " at " + List.of(broken.getStackTrace()).stream().limit(6).toList());
            }
        }
        return new Ended(wrong, health);
    }

    /** {@code tests/bench/fuzz-images} starts this with the first and the last seed. */
    public static void main(String[] seeds) throws Exception {
        Ended ended;
        try (EtcdImages images = new EtcdImages(Files.createTempDirectory("images"), EtcdProgram.installed().get(0), "a")) {
            images.write("a", 100);
            try (ImageFile file = new ImageFile(images.image("a", "a"))) {
                ended = new ImageFuzzer(file).run(Long.parseLong(seeds[0]), Long.parseLong(seeds[1]));
            }
        }
        ended.wrong.forEach(System.out::println);
        System.out.println(ended.health + ", wrong: " + ended.wrong.size());
        System.exit(ended.wrong.isEmpty() ? 0 : 1);
    }
}
