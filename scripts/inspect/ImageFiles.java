package scripts.inspect;

import cluster.CommandWords;
import cluster.Plural;

import command.Context;

import etcd.PrivateFolder;

import image.Image;
import image.ImageFile;
import image.Inspected;
import image.Member.Health;
import image.MemberReader;

import report.Foreseen;
import report.Outcome;

import tags.ProblemCode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Reads the files of --file, and says what to do with one that is not a volume's image. */
record ImageFiles(Context ops) {
    static boolean isBackup(Path file) {
        try {
            return ImageForm.of(file) == ImageForm.BACKUP;
        } catch (IOException cannot) {
            throw unreadable(file, cannot.getMessage());
        }
    }

    Inspected read(Path file) {
        AtomicReference<Inspected> read = new AtomicReference<>();
        open(file, image -> read.set(inspect(file, image)));
        ops.say("Read " + file);
        return read.get()
                .readFrom(reading -> {
                    open(file, reading);
                    return true;
                });
    }

    private static Inspected inspect(Path file, Image image) {
        MemberReader.Found found = MemberReader.find(image, true);
        return new Inspected(
                file.toString(),
                Optional.empty(),
                Optional.empty(),
                found.member(),
                found.copies(),
                true,
                image.blocksRead());
    }

    /** The image may be compressed. */
    void open(Path file, Consumer<Image> reading) {
        try {
            ImageForm form = ImageForm.of(file);
            String convert = form.command(CommandWords.quoted(file.toString()));
            switch (form) {
                case GZIP -> openCompressed(file, convert, reading);
                case VOLUME -> openRaw(file, file, reading);
                default -> throw unreadable(file, "it is " + form.sentence(), convert);
            }
        } catch (IOException | UncheckedIOException cannot) {
            throw unreadable(file, cannot.getMessage());
        }
    }

    private void openCompressed(Path file, String byHand, Consumer<Image> reading) {
        try (PrivateFolder folder = PrivateFolder.in(PrivateFolder.parent(ops.console().env()))) {
            Path image = folder.path().resolve("image");
            ImageForm.unpack(file, image);
            openRaw(image, file, reading);
        } catch (IOException cannot) {
            String why = "it is compressed, and decompression failed: " + cannot.getMessage();
            throw unreadable(file, why, byHand);
        }
    }

    /**
     * @param named the file that the user named
     */
    private static void openRaw(Path file, Path named, Consumer<Image> reading) throws IOException {
        try (ImageFile source = new ImageFile(file)) {
            long missing = ImageForm.missing(file);
            if (missing > 0 && !isIntact(new Image(source))) {
                throw unreadable(
                        named,
                        "it is truncated: its file system is missing %s. Copy it again"
                                .formatted(Plural.of(missing, "byte")));
            }
            reading.accept(new Image(source));
        }
    }

    private static boolean isIntact(Image image) {
        return MemberReader.find(image, true).member().health() == Health.OK;
    }

    private static Foreseen unreadable(Path file, String why) {
        return unreadable(file, why, "ls -lL " + CommandWords.quoted(file.toString()));
    }

    private static Foreseen unreadable(Path file, String why, String tryCommand) {
        return new Foreseen(
                Outcome.UNKNOWN,
                ProblemCode.VOLUME_UNREADABLE,
                "cannot read " + file + ": " + why,
                tryCommand);
    }
}
