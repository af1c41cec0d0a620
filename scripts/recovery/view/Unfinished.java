package scripts.recovery.view;

import output.TimeText;

import report.Problem;

import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.RecoveryRecord.Status;
import scripts.recovery.state.Switchover;

import tags.ProblemCode;

import tools.jackson.databind.node.ObjectNode;

import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Names a recovery that has begun and has not ended. */
record Unfinished(Observation now) {
    /** Empty if there is none. */
    Optional<Problem> warning() {
        if (!now.record().isOpen()) {
            return Optional.empty();
        }
        return Optional.of(Problem.warning(ProblemCode.RECOVERY_UNFINISHED, "", sentences()));
    }

    String sentences() {
        RecoveryRecord record = now.record();
        List<String> sentences = new ArrayList<>();
        if (record.isUnrecorded()) {
            sentences.add("A recovery was interrupted, and has no readable record.");
        } else {
            sentences.add(
                    "%s began a recovery at %s UTC, which is %s."
                            .formatted(
                                    record.operator().orElse("An earlier release"),
                                    TimeText.minute(record.startedAt()),
                                    record.status() == Status.ABORTING
                                            ? "being aborted"
                                            : "unfinished"));
        }
        for (String etcd : now.etcdNames()) {
            Switchover.of(etcd, now).map(this::progress).ifPresent(sentences::add);
        }
        return String.join(" ", sentences);
    }

    private String progress(Switchover switchover) {
        String etcd = switchover.etcd().etcd();
        Rebuild rebuild = now.record().of(etcd).begun().orElseThrow();
        return "%s has %d of %d members switched to %s."
                .formatted(
                        etcd,
                        switchover.switched().size(),
                        switchover.disks().size(),
                        rebuild.isBump() ? "a bumped copy" : rebuild.description());
    }

    void fill(ObjectNode json) {
        RecoveryRecord record = now.record();
        if (!record.isOpen()) {
            json.putNull("unfinished");
            return;
        }
        String since = record.startedAt().truncatedTo(ChronoUnit.SECONDS).toString();
        json.putObject("unfinished")
                .put("operator", record.operator().orElse(null))
                .put("started_at", record.isUnrecorded() ? null : since)
                .put("aborting", record.status() == Status.ABORTING);
    }
}
