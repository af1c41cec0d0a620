package scripts.recovery.copies;

import tags.ProblemCode;

import java.util.List;
import java.util.stream.Stream;

/**
 * Every copy that a plan must mention. The kept data includes all others. The screen, the waits,
 * consent and the start of the API servers read only this list.
 */
public record CopyList(List<ListedCopy> all) {
    public static final CopyList NONE = new CopyList(List.of());

    public CopyList plus(List<ListedCopy> more) {
        return new CopyList(Stream.concat(all.stream(), more.stream()).distinct().toList());
    }

    public CopyList only(List<String> etcds) {
        return new CopyList(all.stream().filter(copy -> etcds.contains(copy.etcd())).toList());
    }

    /** Those that may have writes which the kept data lacks. */
    public List<ListedCopy> excluded() {
        return all.stream().filter(copy -> !copy.is(ListedCopy.Standing.INCLUDED)).toList();
    }

    /** Whether this copy is known to have writes that the kept data lacks. */
    public boolean isAhead(String name) {
        return all.stream()
                .anyMatch(copy -> copy.name().equals(name) && copy.is(ListedCopy.Standing.AHEAD));
    }

    public List<ListedCopy> givenUp() {
        return all.stream().filter(ListedCopy::isGivenUp).toList();
    }

    public List<ListedCopy> awaited() {
        return all.stream().filter(copy -> copy.awaited().isPresent()).toList();
    }

    public boolean has(String etcd, ListedCopy.Standing standing) {
        return of(etcd).anyMatch(copy -> copy.is(standing));
    }

    /** If so, the revision goes back. */
    public boolean isBackupAhead(String etcd) {
        return of(etcd).anyMatch(
                        copy -> copy.isGivenUp() && copy.message().is(ProblemCode.BACKUP_NEWER));
    }

    public boolean isBackupUncompared(String etcd) {
        return of(etcd).filter(copy -> copy.key().isPresent())
                .anyMatch(copy -> copy.message().is(ProblemCode.BACKUP_NOT_COMPARED));
    }

    private Stream<ListedCopy> of(String etcd) {
        return all.stream().filter(copy -> copy.etcd().equals(etcd));
    }
}
