package steps;

import java.util.List;

/** The runbook sections that a report can name. */
public enum Section {
    READ_VOLUMES(Kind.PROCEDURE, "volumes-not-mounted.md", "Read the volumes"),
    READ_AGAIN(Kind.PROCEDURE, "volumes-not-mounted.md", "A volume was read too early"),
    DETACH_SPARE(Kind.PROCEDURE, "volumes-not-mounted.md", "A spare volume is attached"),
    DETACH_UNUSED(Kind.PROCEDURE, "volumes-not-mounted.md", "A node has two volumes"),
    START_NODES(Kind.PROCEDURE, "volumes-not-mounted.md", "A node is missing"),
    REPLACE_MEMBER(Kind.PROCEDURE, "one-member-volume-lost.md", "Manual procedure"),
    JOIN_IN_TURN(Kind.PROCEDURE, "one-member-volume-lost.md", "Several members are empty"),
    RESTORE(Kind.PROCEDURE, "manual-restore.md", "Procedure"),
    START_QUORUM(Kind.PROCEDURE, "manual-restore.md", "4. Start the quorum"),
    START_IN_ORDER(Kind.PROCEDURE, "restore-troubleshooting.md", "Start the named members first"),
    START_ALL(Kind.PROCEDURE, "manual-restore.md", "6. Start all members"),

    WHICH_VOLUME(Kind.ABOUT_DATA, "volumes-not-mounted.md", "Two volumes for one member"),
    WHOSE_VOLUME(Kind.ABOUT_DATA, "volumes-not-mounted.md", "Untagged volume or removed member"),

    WHICH_WRITES(Kind.ABOUT_DATA, "restore-troubleshooting.md", "The plan is refused"),
    WHAT_ELSE(Kind.ABOUT_DATA, "volumes-not-mounted.md", "No procedure applies"),
    WHICH_ORDER(Kind.ABOUT_DATA, "restore-troubleshooting.md", "Members must start in order"),

    FOREIGN_ATTACHMENT(Kind.DECISION, "volumes-not-mounted.md", "A volume on another machine"),
    STUCK_ATTACHMENT(Kind.DECISION, "volumes-not-mounted.md", "A volume is stuck attaching"),
    WHICH_ZONE(Kind.DECISION, "volumes-not-mounted.md", "No node in the zone of a volume"),
    WHAT_DATA(Kind.DECISION, "restore-troubleshooting.md", "Snapshots cannot be read"),
    FAILED_VOLUME(Kind.DECISION, "volume-failed.md", "Manual procedure"),

    EXPORT_SURVIVOR(Kind.WITHOUT_SET, "restore-s3-backup.md", "Export a surviving volume"),
    WHICH_BACKUP(Kind.WITHOUT_SET, "restore-s3-backup.md", "Procedure"),
    WHICH_SOURCE(Kind.WITHOUT_SET, "volumes-not-mounted.md", "After a restore by hand"),
    WHICH_SNAPSHOTS(
            Kind.WITHOUT_SET,
            "restore-troubleshooting.md",
            "Only snapshots from another tool exist");

    /** What a section asks of its reader. */
    public enum Kind {
        /** Only to follow its steps. */
        PROCEDURE,
        /** A decision, unless the data on the volumes answers it. */
        ABOUT_DATA,
        DECISION,
        /** To choose another source, because no snapshot set can be restored. */
        WITHOUT_SET
    }

    private final Kind kind;
    private final String file;
    private final String heading;

    Section(Kind kind, String file, String heading) {
        this.kind = kind;
        this.file = file;
        this.heading = heading;
    }

    Step.Read read(String does) {
        return new Step.Read(this, does, List.of());
    }

    public Kind kind() {
        return kind;
    }

    public String runbook() {
        return "runbooks/" + file;
    }

    public String heading() {
        return heading;
    }
}
