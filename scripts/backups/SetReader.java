package scripts.backups;

import aws.AwsFailure;

import data.DatabaseSummary;
import data.MemberFiles;
import data.Workplace;

import etcd.PrivateFolder;

import image.Copy;
import image.Flaw;
import image.Inspected;
import image.Inspection;
import image.Judged;
import image.Revisions.Revision;

import report.Problem;

import sets.SnapshotSet;

import tags.ProblemCode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads the database of the newest member of a snapshot set. */
final class SetReader {
    private final Inspection inspection;
    private final Workplace workplace;
    private final Consumer<Problem> problems;

    SetReader(Inspection inspection, Workplace workplace, Consumer<Problem> problems) {
        this.inspection = inspection;
        this.workplace = workplace;
        this.problems = problems;
    }

    /** Empty if it cannot be read. */
    Optional<DatabaseSummary> read(SnapshotSet set, Consumer<Revision> listener) {
        try (PrivateFolder folder = PrivateFolder.in(workplace.folder())) {
            Inspected member =
                    newestMember(set).orElseThrow(() -> Flaw.damaged("no member can start"));
            Copy copy =
                    member.activeCopy().orElseThrow(() -> Flaw.damaged("it has no data directory"));
            Path database = folder.path().resolve("db");
            MemberFiles.extractDatabase(workplace.volumes(), member, copy, database);
            return Optional.of(DatabaseSummary.of(database, listener));
        } catch (Flaw damaged) {
            problems.accept(skipped(set, ProblemCode.MEMBER_DAMAGED, damaged));
        } catch (AwsFailure | IOException | UncheckedIOException unread) {
            problems.accept(skipped(set, ProblemCode.DATA_UNREAD, unread));
        }
        return Optional.empty();
    }

    private static Problem skipped(SnapshotSet set, ProblemCode code, Exception cause) {
        String summary =
                "The snapshot set was not checked for a reset: " + cause.getMessage() + ".";
        return Problem.note(code, set.set(), summary, "");
    }

    private Optional<Inspected> newestMember(SnapshotSet set) {
        List<Inspected> members =
                set.parts().stream()
                        .flatMap(part -> inspection.of(part.snapshot()).stream())
                        .toList();
        return Judged.ofSet(set.etcd(), members).proof().newestFirst().stream()
                .flatMap(id -> members.stream().filter(member -> member.resource().equals(id)))
                .findFirst();
    }
}
