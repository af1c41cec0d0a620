package scripts.recovery.state;

import account.Volume;

import cluster.EtcdCluster;

import tags.Reason;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A member's volume, and what its node found on it.
 *
 * @param node the node that has mounted the volume
 */
public record MemberDisk(String member, Kind kind, Optional<Volume> volume, Optional<Node> node) {
    /** These concern only the data, about which the node knows better than EC2. */
    private static final Set<Reason.Code> OF_DATA =
            EnumSet.of(
                    Reason.Code.NO_VOLUME,
                    Reason.Code.BLANK_SUSPECT,
                    Reason.Code.SKEWED_SET,
                    Reason.Code.BEHIND_QUORUM,
                    Reason.Code.DATA_UNFIT);

    public enum Kind {
        MISSING,
        UNMOUNTED,
        EMPTY,
        /** etcd-manager starts a member from it. */
        MEMBER,
        /** Its files are damaged, or are those of a removed member. */
        DAMAGED,
        /** etcd-manager has moved its data to the trashcan, or serves without a state file. */
        LEFTOVERS
    }

    static Kind kindOf(MemberHealth member, boolean isStoppedByUs) {
        VolumeFiles files = member.files().ifRead().orElseThrow();
        if (member.isDamaged(isStoppedByUs)) {
            return Kind.DAMAGED;
        }
        if (files.isEmpty()) {
            return Kind.EMPTY;
        }
        return files.state().token().isEmpty() ? Kind.LEFTOVERS : Kind.MEMBER;
    }

    /** Why it is not certain that each member has at most one volume, which its node can mount. */
    public static Optional<String> doubt(EtcdCluster etcd) {
        if (!etcd.agreed() || etcd.members().isEmpty()) {
            return Optional.of("The members of " + etcd.etcd() + " are not known.");
        }
        for (EtcdCluster.Claim other : etcd.nearMisses()) {
            if (!other.has(Reason.Code.RETIRED)) {
                return Optional.of(
                        other.volume().id() + " may be an old volume of " + etcd.etcd() + ".");
            }
        }
        for (EtcdCluster.Member member : etcd.members()) {
            for (Reason reason : member.reasons()) {
                boolean isOnStoppedNode =
                        reason.code() == Reason.Code.NOT_READY
                                && member.volume()
                                        .filter(Volume::isReadable)
                                        .flatMap(Volume::attachedTo)
                                        .isPresent();
                if (!OF_DATA.contains(reason.code()) && !isOnStoppedNode) {
                    return Optional.of(
                            "%s/%s: %s.".formatted(etcd.etcd(), member.name(), reason.sentence()));
                }
            }
        }
        return Optional.empty();
    }

    public boolean is(Kind... kinds) {
        return List.of(kinds).contains(kind);
    }

    public String nodeId() {
        return node.orElseThrow().id();
    }

    public String volumeId() {
        return volume.orElseThrow().id();
    }

    /** Empty if no node has mounted and read it. */
    private Optional<VolumeFiles> files() {
        return node.flatMap(holder -> holder.volume(volume.orElseThrow()).files().ifRead());
    }

    public Optional<VolumeFiles.Directories> directories() {
        return files().map(VolumeFiles::directories);
    }

    public ManagerState state() {
        return files().map(VolumeFiles::state).orElse(ManagerState.NONE);
    }

    /** The token of its data, also if its state file is damaged. Empty if it has none. */
    public String token() {
        boolean isNamed = !state().token().isEmpty() || !is(Kind.DAMAGED);
        return isNamed ? state().token() : directories().orElseThrow().lastStarted().orElse("");
    }

    /** etcd-manager exits on such a file, whereas it runs without one. */
    public boolean hasUnreadableState() {
        return is(Kind.DAMAGED) && files().orElseThrow().hasUnreadableState();
    }

    /** The files from which etcd-manager cannot start etcd, and which it can create again. */
    public List<String> damagedKeyFiles(String etcd) {
        return files().filter(any -> !serves(etcd)).stream()
                .flatMap(files -> files.damagedKeys().stream())
                .flatMap(pair -> Stream.of(pair + ".key", pair + ".crt"))
                .toList();
    }

    /** The copy of the state file from before a switch to this token. */
    Optional<ManagerState> stateBefore(String token) {
        return files().map(files -> files.statesBefore().get(token));
    }

    /** Whether the volume has data under this token, staged or in place. */
    public boolean hasData(String token) {
        return directories().filter(all -> all.tokens().contains(token)).isPresent();
    }

    /** Whether the operator has chosen to keep its data as it is. */
    public boolean isAccepted() {
        return !token().isEmpty()
                && directories().filter(all -> all.accepted().contains(token())).isPresent();
    }

    public List<Trashed> trashed() {
        return directories().map(VolumeFiles.Directories::trashed).orElse(List.of());
    }

    /** A member that missed the reset still has the data in its usual place. */
    public boolean has(Trashed data) {
        return starts(data.token()) || hasInTrashcan(data.token());
    }

    private boolean hasInTrashcan(String token) {
        return trashed().stream().anyMatch(data -> data.token().equals(token));
    }

    /** Selects this member's copy after --to. */
    public String nameOf(Trashed data) {
        return volumeId() + ":" + data.token();
    }

    public List<StrayCopy> strays() {
        return files().map(VolumeFiles::strays).orElse(List.of());
    }

    /** The volume, and the directory of this token. */
    public String locationOf(String token) {
        return volumeId() + (hasInTrashcan(token) ? ":data-trashcan/" : ":data/") + token;
    }

    public boolean starts(String token) {
        return state().token().equals(token);
    }

    public boolean hasStarted(String token) {
        return directories().filter(all -> all.started().contains(token)).isPresent();
    }

    /**
     * Whether it has data under this token that has never run. An etcd without TLS leaves no sign
     * of its start, and the sign can be lost with a member's keys. So a token in use counts only if
     * a switch has put it there.
     */
    boolean awaitsSwitch(String token) {
        boolean wasSwitched = stateBefore(token).isPresent();
        return !token.isEmpty()
                && hasData(token)
                && !hasStarted(token)
                && (wasSwitched || !token().equals(token));
    }

    /** Whether its node has mounted it, and does not run etcd-manager. */
    public boolean isStopped(String etcd) {
        return node.filter(holder -> holder.member(etcd).manager().isEmpty()).isPresent();
    }

    /** Whether the copy of the state file from before a switch to this token names no cluster. */
    public boolean hasDamagedStateBefore(String token) {
        return stateBefore(token).filter(before -> before.token().isEmpty()).isPresent();
    }

    /** The space for a restore, if it is mounted. A restore first discards what was staged. */
    public Optional<Long> usableBytes() {
        return files().map(VolumeFiles::space).map(space -> space.free() + space.staged());
    }

    /** Whether the members' state files name at most one etcd cluster. */
    public static boolean areOfOneCluster(List<MemberDisk> disks) {
        return disks.stream()
                        .map(disk -> disk.state().token())
                        .filter(token -> !token.isEmpty())
                        .distinct()
                        .count()
                <= 1;
    }

    public boolean hasStagedFiles() {
        return files().filter(files -> files.space().staged() > 0).isPresent();
    }

    public boolean serves(String etcd) {
        return node.filter(holder -> holder.member(etcd).serves()).isPresent();
    }

    /** Empty if its member has not answered. */
    public Optional<EtcdStatus> status(String etcd) {
        return node.flatMap(holder -> holder.member(etcd).status().ifRead());
    }

    /** The Raft index of its database, if that was read. */
    public Optional<Long> applied(String etcd) {
        Optional<NodeMember> seen = node.map(holder -> holder.member(etcd));
        return seen.flatMap(NodeMember::fileCheck)
                .flatMap(FileCheck::applied)
                .or(() -> seen.flatMap(NodeMember::process).flatMap(EtcdProcess::indexPastWal));
    }

    public boolean differs(String etcd) {
        return node.flatMap(holder -> holder.member(etcd).difference()).isPresent();
    }

    /** What the volume and the running member show, without reading its files. */
    public Identity identity(String etcd) {
        if (node.isEmpty()) {
            return Identity.UNKNOWN;
        }
        Set<String> others = new TreeSet<>(directories().orElseThrow().tokens());
        others.removeIf(token -> token.equals(token()) || !hasStarted(token));
        return new Identity(Set.of(), token(), others)
                .with(
                        status(etcd)
                                .map(status -> List.of(status.memberId(), status.clusterId()))
                                .orElse(List.of()));
    }

    public static List<String> names(List<MemberDisk> disks) {
        return disks.stream().map(MemberDisk::member).toList();
    }

    public static List<String> nodeIds(List<MemberDisk> disks) {
        return disks.stream().map(MemberDisk::nodeId).toList();
    }

    /** Empty if its member has not answered. */
    public OptionalLong revision(String etcd) {
        return status(etcd).stream().mapToLong(EtcdStatus::revision).findFirst();
    }

    /** A member that has restarted without a quorum does not answer, but its files were tried. */
    public OptionalLong leastRevision(String etcd) {
        Optional<Long> tried =
                node.flatMap(holder -> holder.member(etcd).fileCheck())
                        .flatMap(FileCheck::revision);
        return tried.isPresent() && status(etcd).isEmpty()
                ? OptionalLong.of(tried.get())
                : revision(etcd);
    }

    /** Whether the operator has accepted the data under this token, or has had it restored. */
    public boolean hasChosen(String token) {
        return RecoveryRecord.timeOfToken(token).isPresent()
                || directories().filter(all -> all.accepted().contains(token)).isPresent();
    }
}
