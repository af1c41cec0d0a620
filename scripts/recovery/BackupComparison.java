package scripts.recovery;

import cluster.Content;
import cluster.Problem;
import cluster.ProblemCode;

import image.DatabaseFile;
import image.Member;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Finds out whether the newest S3 backup has writes that the surviving members lack. */
record BackupComparison(Databases databases, Diagnosis now, String etcd) {
    /**
     * BACKUP_NEWER or BACKUP_NOT_COMPARED; empty if the backup is not ahead. Only main is compared,
     * because nothing depends on the contents of events.
     */
    Optional<Problem> with(List<MemberDisk> survivors) {
        Optional<Rebuild.Data> newest = RebuildSources.newestBackup(etcd, now);
        if (newest.isEmpty() || !etcd.equals("main")) {
            return Optional.empty();
        }
        DatabaseFile backup;
        try {
            backup = databases.backup(newest.get().location()).contents();
        } catch (Halt unreadable) {
            return notCompared(unreadable.getMessage());
        }
        boolean isKnown = true;
        for (MemberDisk survivor : survivors) {
            OptionalLong lead = leadOver(survivor, backup);
            if (lead.isPresent() && lead.getAsLong() <= 0) {
                return Optional.empty();
            }
            isKnown &= lead.isPresent();
        }
        if (!isKnown) {
            return notCompared("A survivor does not answer, and has no current snapshot.");
        }
        String name = newest.get().name();
        return Optional.of(
                Problem.warning(
                        ProblemCode.BACKUP_NEWER,
                        etcd,
                        "The S3 backup " + name + " has writes that the surviving data lacks.",
                        "To restore the backup instead, add --to " + name));
    }

    /** In revisions if the member answers, otherwise in WAL entries. */
    private OptionalLong leadOver(MemberDisk survivor, DatabaseFile backup) {
        OptionalLong revision =
                survivor.node().map(node -> node.revision(etcd)).orElse(OptionalLong.empty());
        if (revision.isPresent()) {
            return OptionalLong.of(backup.revision() - revision.getAsLong());
        }
        Content read = now.facts().contents().get(survivor.volumeId());
        List<String> ids = backup.members().stream().map(Member.Peer::id).toList();
        if (read == null || !read.isCurrent() || !ids.contains(read.id())) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(backup.applied() - read.index());
    }

    private Optional<Problem> notCompared(String why) {
        ProblemCode code = ProblemCode.BACKUP_NOT_COMPARED;
        String summary = "It is unknown whether the S3 backup is ahead of the survivor. " + why;
        return Optional.of(Problem.warning(code, etcd, summary, code.remedy()));
    }
}
