package scripts.inspect;

import account.Snapshot;

import aws.AwsFailure;

import cluster.Plural;

import command.Context;
import command.TextForm;

import data.Workplace;

import image.Image;
import image.Inspected;
import image.Judged;
import image.SnapshotReader;

import report.Problem;

import restoretest.StartOptions.Asked;

import sets.SnapshotSet;

import tags.ProblemCode;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads the volumes that the command line names, from snapshots or from files. */
public final class Volumes implements Workplace.ImageSource {
    private final Context ops;
    private final Request request;
    private final SnapshotFinder finder;
    private final ImageFiles files;

    /** Empty until they were found, and for files. */
    private List<Snapshot> snapshots = List.of();

    public Volumes(Context ops, Request request) {
        this.ops = ops;
        this.request = request;
        finder = new SnapshotFinder(ops);
        files = new ImageFiles(ops);
    }

    /** Empty if only backups were named. */
    public List<Inspected> read() {
        if (request.s3Backup().isPresent()) {
            return List.of();
        }
        if (request.isOfFiles()) {
            return request.files().stream()
                    .filter(file -> !ImageFiles.isBackup(file))
                    .map(files::read)
                    .toList();
        }
        snapshots =
                request.set()
                        .map(finder::ofSet)
                        .orElseGet(() -> finder.withIds(request.snapshots()));
        String account = snapshots.get(0).account();
        String region = ops.session().connection().region();
        String count = Plural.of(snapshots.size(), "snapshot");
        ops.say("Account " + account + ", region " + region + ", " + count);
        ops.report().where(account, region, ops.report().cluster());
        return read(snapshots);
    }

    public List<Inspected> read(List<Snapshot> found) {
        return read(found, request.isDeep(), request.budget());
    }

    private List<Inspected> read(List<Snapshot> found, boolean isDeep, int budget) {
        return SnapshotReader.read(
                ops.session().connection(), found, isDeep, budget, ops.console());
    }

    @Override
    public void open(Inspected volume, Consumer<Image> reading) {
        if (request.isOfFiles()) {
            files.open(Path.of(volume.resource()), reading);
        } else {
            SnapshotReader.open(
                    ops.session().connection(), volume.resource(), ops.console(), reading);
        }
    }

    Sources sources() {
        return new Sources(request, snapshots);
    }

    /** The kops cluster that was named, or else the one in the snapshots' tags. */
    public String cluster() {
        Optional<String> tagged =
                snapshots.stream()
                        .findFirst()
                        .flatMap(snapshot -> snapshot.record().cluster())
                        .filter(TextForm.ClusterName::isPossible);
        return ops.scope().cluster().or(() -> tagged).orElse("CLUSTER");
    }

    /** The data for a restore test, with the previous snapshot set to compare. */
    public Asked forRestoreTest(Judged etcd) {
        Optional<String> set = request.set().map(typed -> SnapshotFinder.nameOf(snapshots));
        Optional<Asked> before =
                set.flatMap(name -> finder.setBefore(name, etcd.etcd())).flatMap(this::previous);
        return new Asked(ops.report().cluster(), set.orElse(null), etcd, before);
    }

    private Optional<Asked> previous(SnapshotSet set) {
        List<Snapshot> parts = set.parts().stream().map(SnapshotSet.Part::snapshot).toList();
        try {
            Judged data = Judged.of(set.etcd(), read(parts, false, Integer.MAX_VALUE));
            return Optional.of(new Asked(ops.report().cluster(), set.set(), data));
        } catch (AwsFailure unread) {
            // A role may be limited to the snapshot set that was named.
            if (unread.kind() != AwsFailure.Kind.DENIED) {
                throw unread;
            }
            String why = "the previous snapshot set was not compared: " + unread.getMessage();
            String hint = "use the policy that --iam-policy prints";
            ops.report().add(Problem.warning(ProblemCode.DATA_UNREAD, set.set(), why, hint));
            return Optional.empty();
        }
    }
}
