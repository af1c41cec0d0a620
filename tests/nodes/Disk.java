package nodes;

import practice.StateStore;

import scripts.recovery.state.ManagerState;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** The files on an etcd volume or in its snapshot. The maps are by token. */
public final class Disk {
    /** Data that etcd-manager has moved aside. */
    public record Trash(EtcdData data, Instant movedAt) {}

    /** Stands for a value that has changed on disk. Every copy of the member's database has it. */
    public static final String WRONG_VALUE = "/k/wrong";

    public static final String OTHER_FOLDER = "old/data/main/member";

    public Optional<ManagerState> state = Optional.empty();

    /** The state file in Base64, if it is not the plain form of what etcd-manager has read. */
    public Optional<String> stateFile = Optional.empty();

    public final Map<String, EtcdData> data = new TreeMap<>();
    public final Map<String, EtcdData> staged = new TreeMap<>();

    /** The state files that the switches have replaced. */
    public final Map<String, ManagerState> statesBefore = new TreeMap<>();

    /** etcd-manager writes pki/TOKEN before it starts etcd. */
    public final Set<String> started = new TreeSet<>();

    /** The token for which set_trashcan_aside has run. */
    public String accepted = "";

    /** Oldest first. */
    public final List<Trash> trashcan = new ArrayList<>();

    public String movedTo = OTHER_FOLDER;

    /** Data that somebody has moved to {@link #movedTo}, and its last write. */
    public Optional<Trash> moved = Optional.empty();

    /** The last change of the member's own WAL. Empty if the node does not report it. */
    public Optional<Instant> walWrittenAt = Optional.empty();

    public boolean hasWrongValue;

    /** Whether its file system is beyond repair. */
    boolean isRuined;

    /** Whether a file that etcd never opens returns I/O errors. fsck gives up on that. */
    public boolean hasBadInode;

    /** Whether etcd-manager formats it at the next mount. */
    public boolean lacksSuperblock;

    /** Whether somebody has deleted the data, so that etcd starts only once a peer answers. */
    boolean isWiped;

    /** Of its data directory. Empty if that is older than all backups. */
    public Optional<Instant> createdAt = Optional.empty();

    /** Stands for the inode of its data directory. */
    int timesSetAside;

    /** Whether the member has joined after the others, with the leader's database. */
    public boolean isFilledLater;

    /** The disk of a member that has run with this data. */
    public static Disk with(EtcdData data) {
        Disk disk = new Disk();
        disk.use(data);
        disk.started.add(data.token());
        return disk;
    }

    /** Has the state file name this data. */
    public void use(EtcdData next) {
        state = Optional.of(new ManagerState(next.token(), StateStore.ETCD_VERSION));
        data.put(next.token(), next);
    }

    /** Empty without a state file. */
    public String token() {
        return state.map(ManagerState::token).orElse("");
    }

    /** The data that the state file names. */
    public Optional<EtcdData> current() {
        return Optional.ofNullable(data.get(token()));
    }

    public List<String> keys() {
        return current().map(EtcdData::keys).orElse(List.of());
    }

    public void change(UnaryOperator<EtcdData> edit) {
        data.put(token(), edit.apply(current().orElseThrow()));
    }

    public boolean isDamaged() {
        return isWiped || current().filter(each -> !each.damaged().isEmpty()).isPresent();
    }

    public boolean isEmpty() {
        return state.isEmpty() && data.isEmpty() && trashcan.isEmpty();
    }

    /** What a copy of the files of this token has. */
    Optional<EtcdData> files(String token) {
        return trashcan.stream()
                .map(Trash::data)
                .filter(each -> each.token().equals(token))
                .findFirst()
                .or(() -> Optional.ofNullable(data.get(token)).map(this::asStored));
    }

    private EtcdData asStored(EtcdData intended) {
        List<String> keys = new ArrayList<>(intended.keys());
        keys.add(WRONG_VALUE);
        return hasWrongValue ? intended.with(keys) : intended;
    }

    void switchTo(ManagerState next) {
        Optional.ofNullable(staged.remove(next.token()))
                .ifPresent(each -> data.put(next.token(), each));
        state.filter(old -> !old.token().equals(next.token()))
                .ifPresent(old -> statesBefore.put(next.token(), old));
        state = Optional.of(next);
        isWiped = false;
        hasWrongValue = false;
    }

    void revert(String token) {
        if (token().equals(token)) {
            state = Optional.ofNullable(statesBefore.remove(token));
        }
        Optional.ofNullable(data.remove(token)).ifPresent(each -> staged.put(token, each));
        started.remove(token);
    }

    /** As rm -r data/*. */
    public void wipe() {
        data.clear();
        isWiped = true;
        isFilledLater = true;
    }

    public void setAside() {
        isWiped = false;
        timesSetAside++;
        stateFile = Optional.empty();
        state = Optional.empty();
        data.clear();
        trashcan.clear();
        hasWrongValue = false;
    }

    Disk copy() {
        Disk copy = new Disk();
        copy.state = state;
        copy.moved = moved;
        copy.isRuined = isRuined;
        copy.hasBadInode = hasBadInode;
        copy.lacksSuperblock = lacksSuperblock;
        copy.isWiped = isWiped;
        copy.data.putAll(data);
        copy.staged.putAll(staged);
        copy.statesBefore.putAll(statesBefore);
        copy.started.addAll(started);
        copy.trashcan.addAll(trashcan);
        return copy;
    }

    void accept() {
        accepted = token();
        trashcan.clear();
    }
}
