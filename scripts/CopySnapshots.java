///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Copy a snapshot set to another region or account. Shows a plan first.
//JAVA 25+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//SOURCES ../lib/account/package-info.java
//SOURCES ../lib/aws/package-info.java
//SOURCES ../lib/change/package-info.java
//SOURCES ../lib/cluster/package-info.java
//SOURCES ../lib/command/package-info.java
//SOURCES ../lib/ec2/package-info.java
//SOURCES ../lib/history/package-info.java
//SOURCES ../lib/output/package-info.java
//SOURCES ../lib/process/package-info.java
//SOURCES ../lib/report/package-info.java
//SOURCES ../lib/sets/package-info.java
//SOURCES ../lib/store/package-info.java
//SOURCES ../lib/tags/package-info.java
//SOURCES copies/package-info.java

package scripts;

import aws.Connection;

import change.PlanOptions;
import change.PlanResult;

import command.ClusterOptions;
import command.Context;
import command.DurationForm;
import command.ReportingCommand;
import command.TextForm;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import report.Outcome;
import report.Problem;

import scripts.copies.DailyCopy;
import scripts.copies.Destination;
import scripts.copies.SetCopy;
import scripts.copies.SetToCopy;
import scripts.copies.SnapshotCopier;
import scripts.copies.Source;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Has EC2 copy the snapshots of one snapshot set that the destination does not have yet. */
@Command(
        name = "copy-snapshots",
        description = {
            "Copy a snapshot set to another region or account. Shows a plan first.",
            "The copies can be restored there. Nothing is changed without --yes."
        },
        exitCodeList = {
            "0:the plan was shown, or all copies completed (with --no-wait: started)",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "20:refused: the snapshot set is not restorable, or the plan differs from --plan; nothing was changed",
            "21:only some snapshots were copied; re-run the command to copy the rest",
            "22:AWS API error before any change was made",
            "130:interrupted; re-run the command to continue"
        },
        footer = {
            "  ./jbang copy-snapshots --cluster k8s.mycompany.tld --to-region eu-west-1",
            "  ./jbang copy-snapshots --cluster k8s.mycompany.tld --to-region eu-west-1 --to-profile backups --set nightly --yes"
        })
public final class CopySnapshots extends ReportingCommand {
    @Mixin private ClusterOptions.WholeCluster cluster;

    @Mixin private PlanOptions planOptions;

    @Option(
            names = "--to-region",
            paramLabel = "REGION",
            required = true,
            converter = TextForm.Region.class,
            description = "the destination region (required)")
    private String to;

    @Option(
            names = "--to-profile",
            paramLabel = "NAME",
            converter = TextForm.Name.class,
            description =
                    "the AWS profile of the destination account (default: the source account)")
    private String profile;

    @Option(
            names = "--set",
            paramLabel = "ID",
            converter = TextForm.SetName.class,
            description =
                    "the snapshot set to copy (default: the latest restorable one, or an incomplete one if that has a quorum of main "
                            + "and is over 6 hours newer)")
    private String set;

    @Option(
            names = "--kms-key",
            paramLabel = "ARN",
            converter = TextForm.Name.class,
            description =
                    "encrypt the copies with this KMS key in the destination region (default: the key that EBS uses there)")
    private String key;

    @Option(
            names = "--within",
            paramLabel = "DURATION",
            converter = DurationForm.class,
            defaultValue = "0s",
            description =
                    "have EC2 complete each copy within this time, a multiple of 15m up to 48h; costs extra")
    private Duration within;

    @Option(
            names = "--lock",
            paramLabel = "DAYS",
            converter = TextForm.LockDays.class,
            description = "lock the copies against deletion for this many days (governance mode)")
    private Integer lockDays;

    @Option(names = "--no-wait", description = "do not wait for the copies to complete")
    private boolean noWait;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationForm.class,
            defaultValue = "12h",
            description =
                    "exit 21 if a copy does not complete (with --no-wait: start) within this time (default: ${DEFAULT-VALUE})")
    private Duration timeout;

    private final boolean isOnceADay;

    public CopySnapshots() {
        this(false);
    }

    private CopySnapshots(boolean isOnceADay) {
        this.isOnceADay = isOnceADay;
    }

    /** For a job that is repeated until the day has a complete copy. */
    public static CopySnapshots onceADay() {
        return new CopySnapshots(true);
    }

    @Override
    protected void checkUsage(Context ops) {
        ops.namedCluster();
        // EC2 API reference, CopySnapshot, CompletionDurationMinutes
        boolean isInQuarterHours = within.toMinutes() % 15 == 0 && within.toSecondsPart() == 0;
        if (!isInQuarterHours || within.toHours() > 48) {
            throw ops.wrongUsage("--within must be a multiple of 15m, up to 48h");
        }
        Optional<String> wrongKey =
                Optional.ofNullable(key).flatMap(arn -> Destination.wrongKey(arn, to));
        if (wrongKey.isPresent()) {
            throw ops.wrongUsage(wrongKey.get());
        }
        if (noWait && lockDays != null) {
            throw ops.wrongUsage(
                    "--lock cannot be used with --no-wait, because it waits for the copies to complete");
        }
    }

    @Override
    protected Outcome run(Context ops) {
        Connection here = ops.session().connection();
        Connection there = ops.session().connect(to, Optional.ofNullable(profile));
        Source source = Source.read(ops);
        SetToCopy chosen = set == null ? source.latest() : source.named(set);
        Destination destination = new Destination(there, source.cluster());
        if (isOnceADay) {
            DailyCopy today =
                    DailyCopy.of(chosen, destination.searchAll(), ops.report().startedAt());
            if (today.isComplete()) {
                return Outcome.UNCHANGED;
            }
            refuseLastingFailures(ops, today);
            chosen = today.unfinished(source.sets()).orElse(chosen);
        }
        ops.report().sets().replace(chosen.parts());

        SetCopy copy = new SetCopy(source, chosen, set != null, destination);
        copy.reportWarnings();
        if (profile != null) {
            copy.mustBeSharedWith(profile);
        }
        PlanResult result = copy.showOrApply(planOptions, there, how(here));
        if (result.outcome() == Outcome.DONE || result.outcome() == Outcome.UNCHANGED) {
            copy.reportNext(Optional.ofNullable(profile));
        }
        return result.outcomeOrThrow();
    }

    private static void refuseLastingFailures(Context ops, DailyCopy today) {
        List<Problem> failures = today.lastingFailures();
        if (!failures.isEmpty()) {
            throw ops.refuse(failures, ops.commands().same(List.of())).leavingDecision();
        }
    }

    private SnapshotCopier.How how(Connection here) {
        boolean awaitsCompletion = !noWait && !timeout.isZero();
        return new SnapshotCopier.How(
                here.region(),
                Optional.ofNullable(key),
                (int) within.toMinutes(),
                Optional.ofNullable(lockDays),
                timeout,
                awaitsCompletion);
    }

    public static void main(String[] args) {
        main(new CopySnapshots(), args);
    }
}
