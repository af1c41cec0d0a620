package scripts.recovery.observe;

import aws.AwsFailure;

import scripts.recovery.state.Halt;

import tags.ProblemCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides whether a failed read counts against the copy, or only against this attempt. */
public final class ReadFailures {
    private static final long NO_ROOM = 1 << 20;

    private ReadFailures() {}

    /** AWS gives the same answer next time: access is denied, or the object is gone or archived. */
    static boolean isFinal(AwsFailure failure) {
        return failure.kind() == AwsFailure.Kind.DENIED
                || failure.kind() == AwsFailure.Kind.REJECTED
                        && !failure.code().equals("RequestTimeout");
    }

    static Halt ofAws(AwsFailure failure) {
        return new Halt(
                ProblemCode.COPY_UNREAD,
                "A copy of the data was not read: " + failure.getMessage() + ".");
    }

    public static Halt ofThisMachine(String location, Exception cause) {
        return new Halt(
                ProblemCode.COPY_UNREAD,
                "Cannot copy %s: %s. Set TMPDIR to a folder with more space."
                        .formatted(location, cause.getMessage()));
    }

    /** Copies files from a node into a folder. Returns why that failed. */
    interface Fetch {
        Optional<String> into(Path folder);
    }

    /** Returns a new folder with the files. A dropped connection gets a second attempt. */
    static Path fetch(String location, Databases databases, Fetch fetch) throws Halt, IOException {
        Path folder = databases.newFolder();
        Optional<String> failure = fetch.into(folder);
        if (failure.isPresent()) {
            Databases.delete(folder);
            folder = databases.newFolder();
            failure = fetch.into(folder);
        }
        if (failure.isPresent()) {
            String hint =
                    Files.getFileStore(folder).getUsableSpace() < NO_ROOM
                            ? " Set TMPDIR to a folder with more space."
                            : "";
            throw new Halt(
                    ProblemCode.COPY_UNREAD,
                    "Cannot copy " + location + ": " + failure.get() + "." + hint);
        }
        if (!hasOnlyFiles(folder)) {
            throw new Halt(
                    ProblemCode.COPY_UNREAD,
                    "Cannot copy " + location + ": the node sent a link or a special file.");
        }
        return folder;
    }

    /** member_files sends only regular files. A link would lead to the files of this machine. */
    private static boolean hasOnlyFiles(Path folder) throws IOException {
        try (Stream<Path> others =
                Files.find(
                        folder,
                        Integer.MAX_VALUE,
                        (path, found) -> found.isSymbolicLink() || found.isOther())) {
            return others.findAny().isEmpty();
        }
    }
}
