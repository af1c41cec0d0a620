package scripts.listing;

import inventory.Protection;

import sets.KeepUntil;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One recovery point: a snapshot set or an S3 backup.
 *
 * @param at the time of its newest snapshot, or of the S3 backup
 * @param skew the time between its oldest and newest snapshot
 * @param etcds the status of each etcd cluster that it contains
 */
public record Backup(
        String cluster,
        String name,
        Kind kind,
        Instant at,
        Duration skew,
        Map<String, Status> etcds,
        List<Protection> protections,
        Optional<KeepUntil> keepUntil) {
    enum Kind {
        SNAPSHOT_SET,
        OTHER_TOOL,
        S3_BACKUP
    }

    enum Status {
        RESTORABLE,
        INCOMPLETE,
        PENDING,
        FAILED,
        ARCHIVED,
        OTHER_MEMBERS,
        KEY_UNUSABLE,
        UNKNOWN_AGE
    }
}
