package scripts.export;

import cluster.Plural;

import data.KeyDigest;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The data of a copy on this machine, with as much of its log as could be read.
 *
 * @param database in a folder that only its owner may enter; it goes away after the data was used
 * @param readBy the etcd that read the log; empty where none did
 */
record CopiedData(Path database, Optional<String> readBy, List<Omission> omissions) {

    static CopiedData whole(Path database) {
        return new CopiedData(database, Optional.empty(), List.of());
    }

    /**
     * @param uncompared what is not among the keys, and why; empty if everything is
     */
    record Keys(KeyDigest digest, String uncompared) {}

    Keys keys() throws IOException {
        return new Keys(KeyDigest.of(database), uncompared());
    }

    private String uncompared() {
        if (isWhole() || missing().isEmpty()) {
            return why();
        }
        return Plural.of(missing().getAsLong(), "entry") + " of its WAL, because " + why();
    }

    boolean isWhole() {
        return omissions.isEmpty();
    }

    /** How many entries the database lacks; empty if that is unknown. */
    OptionalLong missing() {
        if (omissions.stream().anyMatch(omission -> omission.entries().isEmpty())) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(
                omissions.stream().mapToLong(omission -> omission.entries().getAsLong()).sum());
    }

    String why() {
        return joined(Omission::why);
    }

    String remedy() {
        return joined(Omission::remedy);
    }

    private String joined(Function<Omission, String> text) {
        return omissions.stream()
                .map(text)
                .filter(part -> !part.isEmpty())
                .distinct()
                .collect(Collectors.joining("; "));
    }

    CopiedData readBy(String etcd) {
        return new CopiedData(database, Optional.of(etcd), omissions);
    }

    CopiedData without(Omission more) {
        return without(List.of(more));
    }

    CopiedData without(List<Omission> more) {
        return new CopiedData(
                database, readBy, Stream.concat(more.stream(), omissions.stream()).toList());
    }
}
