package scripts.recovery.observe;

import report.Problem;

import scripts.recovery.state.Confirmation;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.EtcdRecord.BackupLead;
import scripts.recovery.state.EtcdRecord.Bump;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.RecoveryRecord.Status;
import scripts.recovery.state.RestorePoint;
import scripts.recovery.state.Retag;
import scripts.recovery.state.StagedData;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Reads the file in which releases up to c8106cd kept a recovery on the operator's machine. */
public final class IncidentFile {
    public static final String NAME = "recover-state.json";

    private static final ObjectMapper JSON =
            JsonMapper.builderWithJackson2Defaults()
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .build();

    /** Format 1. Maps are by etcd cluster. */
    static final class State {
        public String subject = "";
        public long confirmedAt;
        public boolean finished;
        public Set<String> plans = Set.of();
        public Set<String> acceptedRisks = Set.of();
        public Set<String> copied = Set.of();
        public Set<String> volumes = Set.of();
        public Map<String, RestorePoint> confirmed = Map.of();
        public Map<String, RestorePoint> restored = Map.of();
        public Map<String, Long> revisionsBefore = Map.of();
        public Map<String, Long> backupsBefore = Map.of();
        public Map<String, Long> acceptedBackups = Map.of();
        public List<Problem> followUps = List.of();
        public String safetySet = "";
        public List<Retag> retags = List.of();
        public Rebuilds rebuilds = new Rebuilds();
    }

    /** Added by c8106cd. */
    static final class Rebuilds {
        public Set<String> accepted = Set.of();
        public Set<String> saved = Set.of();
        public Set<String> acceptedStops = Set.of();
        public Set<String> stopped = Set.of();
        public Set<String> inDoubt = Set.of();
        public Set<String> bumped = Set.of();
        public Set<String> unbumped = Set.of();
        public Map<String, Rebuild> begun = Map.of();
        public Map<String, Rebuild> finished = Map.of();
        public List<Rebuild> repairs = List.of();
        public Map<String, String> tokens = Map.of();
        public String returnSet = "";
    }

    private IncidentFile() {}

    /** Throws if the file is damaged. */
    static RecoveryRecord read(byte[] file) throws IOException {
        State old;
        try {
            old = JSON.readValue(file, State.class);
        } catch (JacksonException damaged) {
            throw new IOException(damaged.getMessage(), damaged);
        }
        if (old == null || old.subject == null || old.subject.isEmpty()) {
            throw new IOException("not an incident file");
        }
        Instant confirmedAt = Instant.ofEpochMilli(old.confirmedAt);
        RecoveryRecord record = RecoveryRecord.begunAt(confirmedAt, old.subject, "");
        record.stamp(confirmedAt);
        record.become(old.finished ? Status.FINISHED : Status.RUNNING);
        readRestores(old, record);
        readRebuilds(old.rebuilds, record);
        Map<String, Long> backups = new TreeMap<>(old.backupsBefore);
        backups.putAll(old.acceptedBackups);
        record.confirm(
                new Confirmation(
                        old.confirmedAt,
                        old.plans,
                        old.rebuilds.accepted,
                        old.rebuilds.acceptedStops,
                        old.acceptedRisks,
                        old.confirmed,
                        backups,
                        old.volumes,
                        false));
        return record;
    }

    private static void readRestores(State old, RecoveryRecord record) {
        record.savedMain(old.safetySet);
        old.revisionsBefore.forEach((etcd, revision) -> record.of(etcd).sawRevision(revision));
        old.backupsBefore.forEach(
                (etcd, at) -> record.of(etcd).sawBackup(Instant.ofEpochMilli(at)));
        old.restored.forEach((etcd, point) -> record.of(etcd).restoring(point));
        old.copied.forEach(record::copied);
        old.followUps.forEach(record::followUp);
        old.retags.forEach(record::retagging);
        if (!old.restored.isEmpty() || !old.retags.isEmpty()) {
            record.changingVolumes();
        }
        // The file does not say what was stopped.
        record.stoppedApi(true);
        old.confirmed.keySet().forEach(etcd -> record.of(etcd).stopped(true));
    }

    private static void readRebuilds(Rebuilds old, RecoveryRecord record) {
        old.repairs.forEach(record::finish);
        for (Rebuild finished : old.finished.values()) {
            readWayBack(old, finished, record);
            record.finish(finished);
        }
        old.saved.forEach(record::copied);
        old.stopped.forEach(record::forceStopped);
        old.inDoubt.forEach(etcd -> record.of(etcd).backupLead(BackupLead.UNKNOWN));
        old.unbumped.forEach(etcd -> record.of(etcd).bump(Bump.SKIPPED));
        for (String etcd : old.bumped) {
            if (!old.begun.containsKey(etcd)) { // It was listed as soon as its data was staged.
                record.of(etcd).bump(Bump.DONE);
            }
        }
        for (Rebuild begun : old.begun.values()) {
            EtcdRecord etcd = record.of(begun.etcd());
            // The file does not say who chose the data, so a restore that discards any needs --to.
            boolean mayBeGoBack = begun.restoresBackup() && !begun.discarded().isEmpty();
            etcd.begin(mayBeGoBack ? begun.asGoBack() : begun);
            etcd.stopped(true);
            readWayBack(old, begun, record);
            String token = old.tokens.get(begun.etcd());
            if (token != null) {
                etcd.staged(
                        new StagedData(
                                token,
                                "",
                                old.bumped.contains(begun.etcd()),
                                true,
                                List.of(),
                                null));
            }
        }
    }

    /** The file has one way back for all etcd clusters. */
    private static void readWayBack(Rebuilds old, Rebuild rebuild, RecoveryRecord record) {
        if (rebuild.restoresBackup() && !old.returnSet.isEmpty()) {
            record.of(rebuild.etcd()).savedReplacedData(Optional.of(old.returnSet));
        }
    }

    /** Once the cluster has the record, no release may continue from this file. */
    public static void close(Path folder) throws IOException {
        Path file = folder.resolve(NAME);
        try {
            if (Files.exists(file)
                    && JSON.readTree(Files.readAllBytes(file)) instanceof ObjectNode state) {
                Path part = folder.resolve(NAME + ".part");
                Files.write(part, JSON.writeValueAsBytes(state.set("finished", BooleanNode.TRUE)));
                Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (JacksonException damaged) {
            // No release continues from a damaged file.
        }
    }
}
