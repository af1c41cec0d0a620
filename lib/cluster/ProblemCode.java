package cluster;

/**
 * The codes of problems, in the order of docs/codes.md. Reasons of a judgement have codes of their own
 * ({@code cluster.Reason.Code}).
 */
public enum ProblemCode implements ReportCode {
    START_ORDER("these members must elect a leader before the others start",
            "start the newest quorum, wait for a leader, then start the rest"),
    CLUSTER_UNSEEN("the cluster has no etcd volumes in this region", "check the account and region"),
    EVENTS_UNSEEN("no volumes found for the events etcd cluster",
            "unless the cluster spec omits events (kops creates it by default), check it explicitly: --etcd events"),
    MADE_ANEW("the quorum's volumes were recreated empty after the members had data; an S3 restore may have filled them",
            "do not restore anything if kubectl get namespaces shows your namespaces; you can also check with --state-store s3://BUCKET"),
    UNTOLD("AWS did not return volume status, KMS key state, snapshot locks or AMI snapshot usage; that check is skipped",
            "allow ec2:DescribeVolumeStatus, kms:DescribeKey, ec2:DescribeLockedSnapshots and ec2:DescribeImages"),
    UNKNOWN_ETCD("kops does not support this etcd cluster name", ""),
    EVEN_MEMBERS("the etcd cluster has an even number of members; kops requires an odd number", ""),
    EVIDENCE("how the member and the member list were identified for a tag change", ""),
    IN_USE_UNTIL_RESTART("the volume is attached to a node; tag changes take effect when etcd-manager restarts", ""),
    PLAN_DIFFERS("the id of the current plan does not match --plan", "review the plan, then pass its id to --plan"),
    MEMBER_UNPROVEN("no etcd tag, Name tag or snapshot identifies the member; the zone is not enough",
            "if you know the member, specify it: --volume ID --etcd ETCD --member MEMBER"),
    EVIDENCE_DISAGREES("the etcd tag, Name tag and snapshot name different members",
            "if you know the member, specify it: --volume ID --etcd ETCD --member MEMBER"),
    MEMBERS_UNPROVEN("no tag or snapshot confirms the member list",
            "look up the members in the cluster spec, set one volume's etcd tag manually, then retry"),
    CLUSTER_UNPROVEN("none of the volume's tags identifies a cluster",
            "if you know the member, specify it: --volume ID --etcd ETCD --member MEMBER"),
    VOLUME_UNSEEN("volume not found in this region", "check the account and region"),
    TAG_LIMIT("the volume would exceed EC2's 50-tag limit", "remove unused tags"),
    INERT("an unfinished restore staged this volume without discovery tags",
            "re-run restore-volume to finish it, or end it with restore-volume --rollback"),
    WOULD_WORSEN("a member would lose its usable volume", "identify which volumes hold the data before tagging any"),
    STRAY_SNAPSHOT("EC2 snapshotted an excluded volume", "delete the snapshot; it is not part of the snapshot set"),
    NO_REGION("NoRegion", "no AWS region is configured", "specify the region: --region REGION"),
    NO_CREDENTIALS("NoCredentials", "no usable AWS credentials found", "log in, or specify a profile: --profile NAME"),
    BAD_SETTING("an AWS environment variable, profile or configuration file has an invalid value", "correct the setting"),
    REGION_CONFLICT("AWS_DEFAULT_REGION differs from the region of --profile; the profile's region is used, unlike in the AWS CLI",
            "specify the region: --region REGION"),
    GARBLED_REPLY("GarbledReply", "a truncated or non-EC2 response was ignored", "run the command again"),
    NOT_MADE("NotMade", "EC2 accepted a request but did not complete it", "run the command again"),
    LIVE_QUORUM(
            "a quorum's volumes are attached to running nodes; restoring a snapshot alongside them would endanger acknowledged writes",
            "give the lost member an empty volume: restore-volume --etcd ETCD --member MEMBER --empty"),
    STILL_ATTACHED("a volume that must be retired is attached to a running instance",
            "stop etcd but leave the node running: . runbooks/commands.sh; stop_etcd NODE"),
    SURVIVOR_UNCLEAR("a surviving volume may hold the latest writes but failed a safety check",
            "fix the cause, usually with fix-tags; to discard its writes: restore-volume --discard-survivors"),
    DISCARD_BEGUN("a restore with --discard-survivors was interrupted after retiring some surviving volumes",
            "roll it back, or re-run it to discard all writes since its snapshot set"),
    MEMBER_REPLACED(
            "etcd-manager may have replaced the member: its volume is newer than the restore, or other members know it by a new id",
            "start the member's node; if it does not join: restore-volume --etcd ETCD --member MEMBER --empty"),
    QUORUM_NOT_STARTED("the quorum that must start first is not running yet",
            "start etcd on the quorum's nodes and confirm a leader: . runbooks/commands.sh; start_etcd NODE NODE;"
                    + " same_data NODE NODE"),
    FEWER_THAN_QUORUM("too few members can be restored for a quorum", "use another snapshot set"),
    SNAPSHOT_NOT_COMPLETED("the snapshot has not completed, so it cannot be used", "wait, or use another snapshot set"),
    SNAPSHOT_ARCHIVED("the snapshot is archived", "restore it from the archive first (up to 72 hours)"),
    NO_SNAPSHOT("the snapshot or snapshot set does not exist, or has no snapshot of the member", "use another snapshot set"),
    ZONE_UNKNOWN("the availability zone of the member's node is unknown", "look up the node's zone and specify it: --zone ZONE"),
    KEY_UNUSABLE("the volumes' KMS key is unusable (checked only with kms:DescribeKey)",
            "make the key usable, or use a snapshot set copied with another key"),
    VOLUME_IMPOSSIBLE("EC2 does not accept the recorded volume type, size, IOPS or throughput",
            "specify --volume-type, --iops or --throughput"),
    CANNOT_PARK("stashing the old volume's discovery tags would exceed EC2's tag limits", "remove the volume's unused tags"),
    NO_RESTORABLE_SET("no snapshot set can restore a quorum of every lost etcd cluster", "check what a snapshot set lacks: --set ID"),
    NEWEST_SET("the latest restorable snapshot set, its age, and why newer ones were skipped. As a warning before a restore or"
                    + " start: a snapshot or volume may hold newer data", ""),
    STALE_SET("the latest restorable snapshot set is older than --max-age", "run snapshot-all and check the schedule"),
    NO_SET("no restorable snapshot set found; other tools' snapshots are ignored", "run snapshot-all"),
    MEMBERS_CHANGED("the members in the restorable snapshot sets differ from the current members", "run snapshot-all"),
    CLUSTER_GONE("the etcd cluster has no volumes in this region, so its snapshot sets were skipped",
            "check them with --cluster NAME"),
    OTHER_SET("the destination has a different snapshot set with this name", "copy another snapshot set"),
    NOT_SHARED("the --to-profile account is not allowed to copy the snapshots",
            "share them and their KMS key; if they use the default EBS key, first copy them to another region with --kms-key"),
    SET_REUSED("the snapshot set already existed, so its snapshots lack all later writes",
            "unless you are resuming that run, repeat the command with a new name or without --set"),
    SET_KEPT("why prune-snapshots keeps a snapshot set", ""),
    NOT_KEPT("the snapshot set is no longer retained, or its deletion has already started", ""),
    QUORUM_IN_DOUBT("quorum is lost or at risk, so nothing is pruned", "run verify-quorum-volumes"),
    MORE_THAN_MAX_DELETE("the plan deletes more snapshot sets than --max-delete allows",
            "review the plan, then raise the limit: --max-delete N"),
    GONE_FOR_GOOD("deletion is permanent without a Recycle Bin retention rule",
            "list the rules: aws rbin list-rules --resource-type EBS_SNAPSHOT"),
    BEING_DELETED("prune-snapshots has started deleting this snapshot set", "use another snapshot set"),
    CLOCK_BEHIND("a snapshot's timestamp is ahead of the local clock", "correct the clock, then retry"),
    NOTHING_LOST("no etcd cluster in the snapshot set is lost", "to restore one anyway, use --etcd NAME"),
    SET_NOT_NAMED("changes require an explicit snapshot set", "specify it: --set ID"),
    UNKNOWN_RESTORE("UNKNOWN_RUN", "the restore has nothing left to roll back", ""),
    MADE_SINCE("a volume created after the restore has later writes and cannot join the old volumes",
            "roll back what created it, or remove its etcd tag"),
    RESTORED_BEFORE("the volume was already restored from this snapshot set and has later writes",
            "to restore it again, roll back first: restore-volume --rollback"),
    LATER_RESTORE("LATER_RUN", "a later restore retired one of this restore's volumes", "roll back the later restore first"),
    BACKUP_FIRST("no intact volume survives; restore etcd-manager's S3 backup instead if it is newer than the snapshot set",
            "etcd-manager-ctl --backup-store=STORE list-backups"),
    BACKUP_STORE("etcd-manager moves restored data to data-trashcan if control/etcd-cluster-created is missing from its backup"
                    + " store. A pending restore command overwrites the data",
            "check that aws s3 ls --recursive STORE/control/ shows etcd-cluster-created and no _command.json"),
    MARKER_MISSING("the backup store lacks control/etcd-cluster-created, so etcd-manager would discard restored data",
            "if the cluster had data, recreate the file before any node starts"),
    MARKER_EMPTY("control/etcd-cluster-created is empty; etcd keeps running, but etcd-manager cannot back up, restore or replace members",
            "rewrite the file (see runbooks/restore-troubleshooting.md, State store problems)"),
    MARKER_EXPIRES("an S3 lifecycle rule will delete control/etcd-cluster-created, so etcd-manager would discard all data",
            "exclude control/ from the rule"),
    BACKUPS_ARCHIVED("an S3 lifecycle rule moves backups to Glacier, which etcd-manager cannot read; restoring one moves every"
                    + " member's data aside, then fails", "exclude the backups from the rule"),
    RULES_UNREAD("the bucket's lifecycle rules are unreadable; one could delete etcd-manager's files",
            "allow s3:GetLifecycleConfiguration, and s3:GetObjectTagging for tag-based rules"),
    COMMAND_WAITING("a restore command is pending in etcd-manager's backup store and would overwrite restored data",
            "delete it with etcd stopped, because it may have started: sh runbooks/commands.sh cancel_restore BACKUP"),
    OTHER_VERSION("the restored data's etcd version differs from etcd-manager's spec",
            "to keep the data's version, write it to the spec before all members are healthy: etcd-manager-ctl"
                    + " --backup-store=STORE --etcd-version=VERSION configure-cluster"),
    BACKUPS("the contents of etcd-manager's backup store", ""),
    NEWEST_WAY_BACK("which recovery option has the newest data", "see runbooks/quorum-lost.md, Diagnosis"),
    STORE_UNREAD("etcd-manager's backup store was not checked: it is unreadable, or the state store lacks the cluster",
            "allow s3:ListBucket and s3:GetObject, or specify another state store: --state-store s3://BUCKET"),
    IN_RECYCLE_BIN("a volume or snapshot that the cluster is missing can be recovered from the Recycle Bin",
            "aws ec2 restore-volume-from-recycle-bin --volume-id ID"),
    BIN_UNREAD("the Recycle Bin is unreadable; deleted resources may still be there",
            "allow ec2:ListVolumesInRecycleBin and ec2:ListSnapshotsInRecycleBin"),
    NODES("control-plane nodes attach a volume within a minute after it gets discovery tags",
            "keep etcd stopped and the nodes running until tagging is complete, then start only the restored members (see"
                    + " runbooks/quorum-lost.md, Manual procedure)"),
    TERRAFORM("if Terraform manages the volumes, its state still lists the old ones and the next apply retags them",
            "run terraform state rm and import for each volume; do not run kops update, kops reconcile or terraform apply"
                    + " until the cluster is up"),
    ENCRYPTION_DIFFERS("EC2 encrypted a volume that was requested unencrypted (EBS encryption by default)",
            "set encryptedVolume: true for this member in the cluster spec. With Terraform, regenerate the configuration"
                    + " before importing. Do not apply a plan that replaces an etcd volume"),
    VOLUME_SETTINGS_DIFFER("a new volume's size, type or performance differs from its snapshot's source or from the cluster spec",
            "to choose other settings, specify --volume-type, --iops or --throughput"),
    LABELS_LEFT_OUT("a new volume, snapshot or copy lacks some of your tags because of a policy or tag limit",
            "if you need them (etcd does not), correct cloudLabels in the cluster spec once the cluster is healthy"),
    LEADER("tagging volumes does not start etcd",
            "start the restored members, then confirm one leader and identical data before continuing: ."
                    + " runbooks/commands.sh; start_etcd NODE NODE; same_data NODE NODE"),
    REVISION("the etcd revision went back, so Kubernetes components keep stale caches",
            "restart API servers, controllers and kubelets only if the revision went back (see runbooks/after-a-restore.md, Procedure)"),
    EXPECTED_TIME("the estimated duration of the restore steps, if known", ""),
    LAZY_LOAD("a restored volume is slow until every block has been read", "preload it with --init-rate 300"),
    OVERRIDDEN("an option disabled a safety check; acknowledged writes may be lost", ""),
    VOLUME_FAILED("VolumeFailed", "a new volume disappeared, failed or never became available",
            "check the KMS key and the volume, then retry"),
    CHANGED_MEANWHILE("ChangedMeanwhile", "someone else changed the volumes after planning, so the step did not run",
            "review the plan again"),
    NOT_READ_BACK("NotReadBack", "EC2 accepted a change but does not show it", "run the command again"),
    MEMBER_DOUBTFUL("the member can start from the snapshot, with a caveat", ""),
    GIVEN_UP("the snapshot has writes that an earlier restore discarded, and cannot join that restore's volumes",
            "use that restore's snapshot set or one taken since; to go back anyway: --discard-survivors"),
    MEMBER_DAMAGED("the data in this snapshot or on this member's volume does not start, or would be served incorrectly",
            "keep it until a quorum is up without it, then give its member an empty volume"),
    NO_FILE_SYSTEM("the snapshot has no file system; etcd-manager would silently format the volume",
            "exclude the snapshot and check its source volume"),
    VOLUME_UNREADABLE("the snapshot's format is not supported by this command, so its data is unknown",
            "create a volume from it and mount it read-only"),
    DATA_UNREAD("the data in a volume or snapshot was not read; the check continues without it",
            "run snapshot-all, and allow ebs:ListSnapshotBlocks and ebs:GetSnapshotBlock"),
    MEMBERS_MIXED("the snapshots mix etcd clusters, repeat a member, or contradict their member tags",
            "inspect one etcd cluster at a time, one snapshot per member"),
    EXPORT_BEHIND("the backup lacks entries from the member's WAL",
            "replay them with an etcd binary of the same minor version: --replay-with FILE"),
    BACKUP_NEWER("etcd-manager's latest backup is ahead of every volume",
            "restore that backup: recover --to NAME"),
    BACKUP_DAMAGED("etcd-manager's latest backup is not restorable",
            "check etcd-manager's log, and restore an older backup: etcd-manager-ctl list-backups"),
    EXPORT_FAILED("the backup could not be written", "check that the disk has room for three copies of the database"),
    COPY_UNCLEAR("the volumes hold data from several clusters, and it is unclear which one you want",
            "select the data directory: --token TOKEN"),
    NOTHING_LEFT("no copy has a readable database", "try other snapshots of the etcd cluster"),
    FOREIGN_STORE("the destination is not the backup store in the cluster spec, and backups contain every Secret",
            "export to a directory, or specify --state-store s3://BUCKET"),
    CHECK_FAILED("a recover check failed; if it was required, nothing is stopped or changed", "fix the cause, then re-run recover"),
    DECISION_NEEDED("recover needs you to choose the next step", "read the runbook listed under next"),
    QUORUM_ANSWERS("the volumes suggest a restore, but etcd has a leader; recover never stops a responding quorum",
            "if the data is correct, run snapshot-all; otherwise follow runbooks/quorum-lost.md, Manual procedure"),
    LOSS_NOT_CONFIRMED("the next steps can lose more data than confirmed, or newer data may exist elsewhere",
            "review the plan, then confirm with --yes --plan ID"),
    REJOIN_UNOFFICIAL("recover rebuilds the quorum by reusing member ids, which etcd does not support officially",
            "do not bring back an old volume of the lost members afterwards"),
    BACKUP_NOT_COMPARED("it is unknown whether the S3 backup is ahead of the surviving member",
            "recover tries again before it rebuilds the quorum; if that fails too, it bumps the revision"),
    SNAPSHOT_NOT_COMPARED("it is unknown whether a snapshot is ahead of the surviving member",
            "wait for pending snapshots, and check the others with inspect-snapshot"),
    GO_BACK_CANCELLED("an interrupted recover --to has switched no member, and is not continued",
            "to continue it, repeat the command with the same --to"),
    RECOVERY_UNFINISHED("a recovery of this cluster has begun and has not ended",
            "finish it with recover, or undo it with recover --abort. See runbooks/interrupted-recovery.md"),
    RECORD_DAMAGED("a stored record of a recovery cannot be read; recover uses its other copies, or else only the state files",
            "see runbooks/interrupted-recovery.md, A damaged record"),
    NOTHING_TO_ABORT("recover --abort found no unfinished recovery", "run recover to check the cluster"),
    ABORT_REFUSED("recover --abort cannot return to the old data, for example because the new data may have served",
            "finish the recovery, then follow the way back under next. See runbooks/interrupted-recovery.md, Abort"),
    NODE_UNREGISTERED("a worker that joined after the recovery point has no Node object, and does not register again by itself",
            "restart its kubelet, which ends the pods that the restored data lacks. See runbooks/after-a-restore.md, Workers are missing"),
    STEP_FAILED("a recovery step failed", "fix the cause, then re-run recover to resume"),
    STEP_REPEATS("a recovery step keeps repeating", "continue with runbooks/quorum-lost.md, Manual procedure"),
    ETCD_SILENT("the volumes look healthy, but etcd has no leader, an unresponsive member or inconsistent data",
            "follow the cause that recover names for each member"),
    QUOTA_EXCEEDED("etcd's database is over its quota, so etcd refuses writes", "run recover, or follow runbooks/quota-exceeded.md"),
    QUOTA_TOO_SMALL("the live data alone exceeds etcd's quota",
            "run kops edit cluster, set ETCD_QUOTA_BACKEND_BYTES in manager.env of this etcd cluster, and apply it. See"
                    + " runbooks/quota-exceeded.md, Raise the quota"),
    DISK_FULL("a member's volume is full", "grow it; do not delete files. See runbooks/disk-full.md"),
    MEMBER_REMOVED("the member was removed from the etcd cluster, so its data cannot join",
            "give it an empty volume. See runbooks/one-member-volume-lost.md, Manual procedure"),
    CERTIFICATE_EXPIRED("a certificate of etcd or of the API server's etcd client has expired", "see runbooks/certificates-expired.md"),
    ETCD_VERSION_MISSING("the node's etcd-manager does not include the etcd version of the data",
            "see runbooks/before-maintenance.md, Your kops version does not ship your etcd version"),
    PEERS_UNREACHABLE("enough members run for a quorum, but this one cannot reach them",
            "see runbooks/restore-troubleshooting.md, Peers are unreachable"),
    POD_NOT_RUNNING("the member's etcd-manager pod is not running", "see runbooks/restore-troubleshooting.md, A pod does not start"),
    CAUSE_UNKNOWN("a member does not respond, and shows no signal that recover knows", "read its log in the evidence folder"),
    NODE_HUNG("a node accepts no login and fails EC2's status checks, while other nodes accept the login",
            "have EC2 stop it: recover --stop-node INSTANCE"),
    QUOTA_NEAR("a member's database is above 80 % of its quota", "see runbooks/quota-exceeded.md"),
    DISK_NEAR_FULL("a member's volume is more than 80 % full", "see runbooks/disk-full.md"),
    CERTIFICATE_EXPIRING("a certificate that etcd needs expires within 30 days", "see runbooks/certificates-expired.md"),
    ALARM_ACTIVE("the restored data has an active alarm, so etcd would refuse writes",
            "run recover on the cluster, then take a new snapshot set"),
    NOT_PROVED("data is lost, members differ, no quorum is up, or a game-day step returned an unexpected exit code", ""),
    NO_ETCD("no compatible etcd binary is installed", "apt-get install etcd-server"),
    NO_SPACE("not enough local disk space for --start", "use a larger file system: TMPDIR=FOLDER"),
    NO_CLONE("game-day requires a clone of the repository", "run it from a clone"),
    NO_REHEARSAL("the game day could not run on this machine", ""),
    BUG("unexpected error; please report it", "");

    private final String word;
    private final String sentence;
    private final String remedy;

    ProblemCode(String sentence, String remedy) {
        this.word = name();
        this.sentence = sentence;
        this.remedy = remedy;
    }

    /** @param word the spelling that reports had before all codes were capitals; pipes may rely on it */
    ProblemCode(String word, String sentence, String remedy) {
        this.word = word;
        this.sentence = sentence;
        this.remedy = remedy;
    }

    @Override
    public String word() {
        return word;
    }

    @Override
    public String sentence() {
        return sentence;
    }

    @Override
    public String remedy() {
        return remedy;
    }
}
