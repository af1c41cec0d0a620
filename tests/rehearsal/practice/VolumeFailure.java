package practice;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * How an attached volume fails. AWS does not document whether a failed volume can be snapshotted or
 * detached, so each answer can be chosen.
 *
 * @param endsAfter empty if only a remount ends it, or nothing does
 */
public record VolumeFailure(
        Symptom symptom,
        boolean isPermanent,
        Optional<Duration> endsAfter,
        Status status,
        Snapshot snapshot,
        Detach detach) {
    /** What the node sees. */
    public enum Symptom {
        HANGS,
        IO_ERRORS,
        READ_ONLY,

        /** I/O errors, and a file system that fsck cannot repair. Its snapshots have that too. */
        RUINED
    }

    /** What EC2 reports (EBS User Guide, "Volume states" and "Volume status checks"). */
    public enum Status {
        OK,

        /** The check io-performance is severely degraded. */
        WARNING,
        /** The check io-performance is stalled. */
        IMPAIRED,

        /** The check io-enabled fails until EnableVolumeIO is called. */
        IO_DISABLED,

        ERROR
    }

    /** What CreateSnapshot does. EC2 always refuses it in the state error. */
    public enum Snapshot {
        WORKS,
        REFUSED,

        /** 503 Unavailable, as EC2 may answer for an availability zone that is down. */
        UNAVAILABLE,
        FAILS,
        HANGS
    }

    /** What DetachVolume does while the node runs. */
    public enum Detach {
        WORKS,
        NEEDS_FORCE,
        HANGS,
        REFUSED
    }

    /**
     * @param text a symptom, then any of {@code permanent}, {@code seconds=N}, {@code status=},
     *     {@code snapshot=} and {@code detach=}, in lower case and separated by commas
     */
    public static VolumeFailure parse(String text) {
        List<String> words = new ArrayList<>(List.of(text.toUpperCase(Locale.ROOT).split(",")));
        Symptom symptom = Symptom.valueOf(words.remove(0));
        Status status = Status.valueOf(take("STATUS", words).orElse("OK"));
        VolumeFailure failure =
                new VolumeFailure(
                        symptom,
                        words.remove("PERMANENT")
                                || symptom == Symptom.RUINED
                                || status == Status.ERROR,
                        take("SECONDS", words).map(Long::valueOf).map(Duration::ofSeconds),
                        status,
                        Snapshot.valueOf(take("SNAPSHOT", words).orElse("WORKS")),
                        Detach.valueOf(take("DETACH", words).orElse("WORKS")));
        if (!words.isEmpty()) {
            throw new IllegalArgumentException("unknown words in a volume failure: " + words);
        }
        return failure;
    }

    private static Optional<String> take(String name, List<String> words) {
        Optional<String> word =
                words.stream().filter(each -> each.startsWith(name + "=")).findFirst();
        word.ifPresent(words::remove);
        return word.map(each -> each.substring(name.length() + 1));
    }

    /** Whether a remount ends it. */
    public boolean endsAtRemount() {
        return !isPermanent && endsAfter.isEmpty() && status != Status.IO_DISABLED;
    }
}
