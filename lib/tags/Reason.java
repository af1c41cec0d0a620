package tags;

import java.util.Comparator;

/**
 * Why a volume does not count, or counts with a warning. A code carries the tag key where there is
 * one. Reports write {@code CODE} or {@code CODE:key}.
 */
public record Reason(Code code, String key) implements ReportCode, Comparable<Reason> {

    /** Whether a member counts whose volume has this reason. */
    public enum Counts {
        ALWAYS,
        /** The list behind the slash matters to protokube, which builds its peers from the list. */
        WITH_ETCD_MANAGER,
        /** What speaks against the volume concerns the next start, or kops alone. */
        WHILE_IT_RUNS,
        /** A node that holds the volume serves from it, but may not find it again. */
        NOT_ONCE_RESTARTED,
        /** Even a node that holds the volume is no running member. */
        NEVER
    }

    /** What the reason says of the data on the volume, where a quorum was lost. */
    public enum Data {
        /** It is the member's, with all that the member had. */
        SOUND,
        /** It may hold the newest writes. Whoever gives them up must say so. */
        UNCLEAR,
        /** There is none of the member. */
        NONE
    }

    /** What tags can do about it. */
    public enum Tags {
        /** It lies in tags. While it stays, the cluster is not fixed. */
        MEND,
        /** With live tags, the volume would do harm. */
        HARM,
        NO_HELP
    }

    /** The closed list, in the order in which reports name them. */
    public enum Code implements ReportCode {
        NO_VOLUME(
                Counts.NOT_ONCE_RESTARTED,
                Data.NONE,
                Tags.NO_HELP,
                "the member has no volume in this region",
                "if the cluster has quorum, give the member an empty volume; otherwise"
                        + " restore it from a snapshot"),
        DUPLICATE_MEMBER(
                Counts.NOT_ONCE_RESTARTED,
                Data.UNCLEAR,
                Tags.MEND,
                "several volumes are tagged as this member; a node may mount any of them",
                "do not reboot any control-plane node until only one volume has discovery tags"),
        ETCD_TAG_MALFORMED(
                Counts.NOT_ONCE_RESTARTED,
                Data.UNCLEAR,
                Tags.MEND,
                "tag %s is not <member>/<member>,<member>,...; kops and etcd-manager"
                        + " skip or misread it",
                "use the other volumes' format"),
        MEMBER_NOT_IN_LIST(
                Counts.NOT_ONCE_RESTARTED,
                Data.UNCLEAR,
                Tags.MEND,
                "tag %s names an unknown member, so etcd cannot start",
                "use the member's name from the cluster spec, such as a, not its zone"),
        MEMBER_LIST_DISAGREES(
                Counts.WITH_ETCD_MANAGER,
                Data.SOUND,
                Tags.MEND,
                "tag %s has a different member list than most volumes",
                "use the other volumes' list"),
        TAG_MISSING(
                Counts.NOT_ONCE_RESTARTED,
                Data.UNCLEAR,
                Tags.MEND,
                "tag %s is missing",
                "set it as on the other volumes, once no other volume is tagged as this member"),
        TAG_WRONG_VALUE(
                Counts.NOT_ONCE_RESTARTED,
                Data.UNCLEAR,
                Tags.MEND,
                "tag %s has the wrong value",
                "set it as on the other volumes, once no other volume is tagged as this member"),
        TWO_ETCD_TAGS(
                Counts.NOT_ONCE_RESTARTED,
                Data.UNCLEAR,
                Tags.MEND,
                "the volume is tagged for two etcd clusters, which would share it",
                "keep only the etcd tag that matches its Name"),
        DUPLICATE_NAME(
                Counts.WHILE_IT_RUNS,
                Data.UNCLEAR,
                Tags.MEND,
                "another volume has the same Name and KubernetesCluster tags, which"
                        + " blocks kops update cluster",
                "identify the copy before removing any tags, then retire it: fix-tags"
                        + " --volume ID --retire"),
        WRONG_ZONE(
                Counts.NOT_ONCE_RESTARTED,
                Data.UNCLEAR,
                Tags.HARM,
                "the volume and its member's node are in different availability zones,"
                        + " so the node cannot find it",
                "recreate the volume from its snapshot in the node's zone"),
        NOT_READY(
                Counts.NOT_ONCE_RESTARTED,
                Data.UNCLEAR,
                Tags.NO_HELP,
                "the volume is neither available nor attached to a running node",
                "do not tag it until it is available, or a node that finds it runs out"
                        + " of device names"),
        FOREIGN_ATTACHMENT(
                Counts.NOT_ONCE_RESTARTED,
                Data.UNCLEAR,
                Tags.HARM,
                "the volume is attached to an instance outside the cluster's control plane",
                "detach it; until then, that instance is published as the member's address"),
        TWO_MEMBERS_ONE_NODE(
                Counts.WHILE_IT_RUNS,
                Data.UNCLEAR,
                Tags.NO_HELP,
                "one node has the volumes of two members attached but runs only one member",
                "detach the unmounted one (run lsblk on the node) so that another node"
                        + " in the zone attaches it"),
        FOREIGN_CLUSTER(
                Counts.NOT_ONCE_RESTARTED,
                Data.UNCLEAR,
                Tags.MEND,
                "the volume is also tagged for another cluster",
                "identify its owner first; the other cluster's nodes may mount it"),
        RECORD_MISMATCH(
                Counts.NEVER,
                Data.NONE,
                Tags.MEND,
                "the volume's source snapshot belongs to another member or cluster",
                "do not start it; data under the wrong member name cannot join"),
        BLANK_SUSPECT(
                Counts.ALWAYS,
                Data.UNCLEAR,
                Tags.HARM,
                "the volume was created empty after the cluster had data, and may still be empty",
                "check its contents with snapshot-all, then verify-quorum-volumes"
                        + " --inspect; etcd may be using it, for example after an S3 restore. If"
                        + " it is empty, start it only alongside a healthy quorum that has the"
                        + " data"),
        SKEWED_SET(
                Counts.ALWAYS,
                Data.SOUND,
                Tags.NO_HELP,
                "the volume's data is older than that of the newest quorum; starting it"
                        + " too early loses writes",
                "start the newest quorum, wait for a leader, then start the rest"),
        BEHIND_QUORUM(
                Counts.NOT_ONCE_RESTARTED,
                Data.UNCLEAR,
                Tags.HARM,
                "the volume is an outdated copy; joining the running quorum with it can"
                        + " lose acknowledged writes",
                "give the member an empty volume: restore-volume --member MEMBER --empty"),
        VOLUME_UNUSABLE(
                Counts.NEVER,
                Data.NONE,
                Tags.NO_HELP,
                "the volume has failed, so its member cannot use it",
                "run recover, or follow runbooks/volume-failed.md. Do not reboot its node before"
                        + " the volume is snapshotted"),
        IMPAIRED(
                Counts.NEVER,
                Data.UNCLEAR,
                Tags.NO_HELP,
                "EC2 reports the volume as impaired; data may be damaged and I/O disabled",
                "run aws ec2 describe-volume-status; re-enable I/O with aws ec2 enable-volume-io"),
        ATTACHMENT_STUCK(
                Counts.NEVER,
                Data.UNCLEAR,
                Tags.NO_HELP,
                "the volume has been attaching for more than 10 minutes; its data is probably intact",
                "do not restore it. If lsblk on the node does not list it, run aws ec2 detach-volume --force; see"
                        + " runbooks/volumes-not-mounted.md, A volume is stuck attaching"),
        KEY_UNUSABLE(
                Counts.NOT_ONCE_RESTARTED,
                Data.UNCLEAR,
                Tags.NO_HELP,
                "the volume's KMS key is unusable; once detached, the volume cannot be reattached",
                "do not detach any volume; re-enable the key with aws kms"
                        + " cancel-key-deletion, then aws kms enable-key"),
        DATA_UNFIT(
                Counts.WHILE_IT_RUNS,
                Data.UNCLEAR,
                Tags.NO_HELP,
                "the volume's snapshot has data that the member cannot start from, or"
                        + " another member's data",
                "take a new snapshot and check it with --inspect"),
        LEFT_OVER(
                Counts.NOT_ONCE_RESTARTED,
                Data.NONE,
                Tags.NO_HELP,
                "the volume belongs to a removed member and is not usable",
                "once kops get cluster -o yaml no longer lists the member, run aws ec2"
                        + " delete-volume, because a new node in its zone may attach it"),
        UNTAGGED(
                Counts.NOT_ONCE_RESTARTED,
                Data.UNCLEAR,
                Tags.NO_HELP,
                "this untagged volume is or was attached to a control-plane node in"
                        + " place of an etcd volume, and may hold the newest data",
                "do not terminate that node. Identify the member with snapshot-all and"
                        + " inspect-snapshot SNAPSHOT, then run fix-tags --volume ID --etcd ETCD"
                        + " --member MEMBER. If it has no etcd data: when detached, run fix-tags"
                        + " --volume ID --retire; when attached, delete its k8s.io/role/ tags and"
                        + " set a Name"),
        RETIRED(
                Counts.NOT_ONCE_RESTARTED,
                Data.NONE,
                Tags.NO_HELP,
                "the volume was retired and its discovery tags stashed",
                "");

        private final Counts counts;
        private final Data data;
        private final Tags tags;
        private final String sentence;
        private final String remedy;

        Code(Counts counts, Data data, Tags tags, String sentence, String remedy) {
            this.counts = counts;
            this.data = data;
            this.tags = tags;
            this.sentence = sentence;
            this.remedy = remedy;
        }

        public Counts counts() {
            return counts;
        }

        /** Whether it speaks neither against the member nor against its data. */
        public boolean isHarmless() {
            return counts == Counts.ALWAYS && data == Data.SOUND;
        }

        public Data data() {
            return data;
        }

        public Tags tags() {
            return tags;
        }

        @Override
        public String word() {
            return name();
        }

        /** What is wrong and what comes of it; %s stands for the tag key. */
        @Override
        public String sentence() {
            return sentence;
        }

        @Override
        public String remedy() {
            return remedy;
        }
    }

    public static Reason of(Code code) {
        return new Reason(code, "");
    }

    public static Reason of(Code code, String key) {
        return new Reason(code, key);
    }

    @Override
    public String word() {
        return toString();
    }

    @Override
    public String remedy() {
        return code.remedy;
    }

    /** The sentence with the key in its place. */
    @Override
    public String sentence() {
        return code.sentence.formatted(key);
    }

    /** As reports write it. */
    @Override
    public String toString() {
        return key.isEmpty() ? code.name() : code.name() + ":" + key;
    }

    @Override
    public int compareTo(Reason other) {
        return Comparator.comparing(Reason::code).thenComparing(Reason::key).compare(this, other);
    }
}
