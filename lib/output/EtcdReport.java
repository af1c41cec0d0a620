package output;

import cluster.Danger;

import report.Foreseen;
import report.Outcome;
import report.Problem;
import report.Report;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/** The report of our commands: the envelope, with the sections that all of them have. */
public final class EtcdReport extends Report {
    private final StatusSection status = new StatusSection();
    private final SetSection sets = new SetSection();
    private final ChangeSection changes = new ChangeSection();
    private final RecoverySection recovery = new RecoverySection();
    private final CheckResult check = new CheckResult(this);
    private boolean allowsClusterWithoutVolumes;

    public EtcdReport(String command, InstantSource time) {
        super(command, time);
        withFindings(status::write);
        withFindings(json -> sets.write(json, endedAt()));
        withFindings(changes::write);
        with(json -> recovery.write(json, this));
    }

    public StatusSection status() {
        return status;
    }

    public SetSection sets() {
        return sets;
    }

    public ChangeSection changes() {
        return changes;
    }

    public RecoverySection recovery() {
        return recovery;
    }

    public CheckResult check() {
        return check;
    }

    /** What must not be done while a quorum is lost or in doubt. */
    Optional<Problem> danger() {
        return problems().stream().filter(each -> each.code().equals(Danger.CODE)).findFirst();
    }

    /** Whether the failure is all that there is to say. */
    public synchronized boolean isOnly(Foreseen failure) {
        return status.all().isEmpty()
                && sets.all().isEmpty()
                && changes.all().isEmpty()
                && problems().equals(List.of(failure.problem()))
                && next().equals(List.of(failure.tryCommand()));
    }

    /** Makes it only a note that the cluster has no volumes, if the command succeeds. */
    public synchronized void allowClusterWithoutVolumes() {
        allowsClusterWithoutVolumes = true;
    }

    synchronized boolean allowsClusterWithoutVolumes() {
        return allowsClusterWithoutVolumes;
    }

    @Override
    public synchronized void end(Outcome how, InstantSource time) {
        super.end(how, time);
        restate(new ExpectedProblems(this)::restated);
        status.danger().ifPresent(this::add);
    }
}
