package lives;

import steps.Section;

import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Somebody who understands nothing pastes the first line of {@code next}, again and again. Nodes do
 * what nodes do in between.
 */
final class Follower {
    static final String HOME = "home";
    private static final int MOST_LINES = 60;

    /** With these codes a report says that writes are given up. */
    private static final Set<String> GIVEN_UP = Set.of("OVERRIDDEN", "GIVEN_UP");

    private final Life life;
    private final Account account;
    private final Map<String, Set<Write>> left = new TreeMap<>();

    /** What the volumes hold of it, for the etcd clusters that need not lose anything. */
    private final Map<String, Set<Write>> onVolumes = new TreeMap<>();

    private final Map<String, Integer> pasted = new TreeMap<>();
    private final Set<String> said = new TreeSet<>();

    private int changes;

    /**
     * @param changes after how many changes the first command is killed that changes something
     */
    Follower(Life life, int changes) {
        this.life = life;
        this.account = life.account;
        this.changes = changes;
    }

    void follow() {
        follow(Commands.VERIFY);
    }

    /**
     * @param first the line that is pasted or typed before any was printed
     */
    void follow(String first) {
        account.pass(Duration.ofMinutes(5));
        Set<String> served = new TreeSet<>();
        for (Etcd etcd : account.etcds.values()) {
            left.put(etcd.name, left(etcd));
            if (new Way(account).isOnVolumes(etcd)) {
                onVolumes.put(etcd.name, stored(etcd));
            }
            if (etcd.serves()) {
                served.add(etcd.name);
            }
        }
        pasteAll(first);
        for (String etcd : served) {
            if (!account.etcds.get(etcd).serves()) {
                life.fail("worse: a quorum served before the lines were pasted, and none does now");
            }
        }
    }

    private void pasteAll(String first) {
        Runbooks runbooks = new Runbooks(life, this::take);
        String line = first;
        for (int n = 0; n < MOST_LINES; n++) {
            boolean onlyReads =
                    line.startsWith(Commands.VERIFY)
                            || line.contains(Section.READ_VOLUMES.heading());
            if (!onlyReads && pasted.merge(line + shown(), 1, Integer::sum) > 3) {
                stay(line);
                return;
            }
            if (line.startsWith("# ")) {
                life.story.add(line);
                Optional<Section> procedure = Runbooks.procedureOf(line);
                if (procedure.isEmpty()) {
                    decide(line);
                    return;
                }
                line = runbooks.follow(procedure.get(), line);
                continue;
            }
            Answer answer = take(line);
            if (n > 0 && isRefusedForeseeably(answer)) {
                life.wrong.add("refused: " + general(line) + ", " + answer.refusal());
            }
            boolean isCheck = line.startsWith(Commands.VERIFY);
            if (isCheck && answer.next().isEmpty()) {
                arrive(answer);
                return;
            }
            line = answer.next().isEmpty() ? Commands.VERIFY : answer.next().getFirst();
        }
        life.fail("next: no end, " + general(line));
    }

    private Answer take(String line) {
        Answer answer = paste(line);
        if (line.startsWith(Commands.VERIFY)) {
            life.wrong.addAll(new Restart(account).against(account, answer));
        }
        account.pass(life.pause);
        mustHaveLostNothing();
        return answer;
    }

    private boolean isRefusedForeseeably(Answer answer) {
        boolean isRefused = !answer.refusal().isEmpty() && !answer.refusal().equals("killed");
        boolean hasLostAccess = account.isReadDenied && life.reads == Reads.SOMETIMES_DENIED;
        return isRefused && !hasLostAccess;
    }

    /** A line may be needed once more where volumes have changed since. */
    private String shown() {
        StringBuilder shown = new StringBuilder();
        for (Volume volume : account.volumes.values()) {
            shown.append(volume.id).append(volume.node).append(volume.tags);
        }
        return shown.toString();
    }

    /**
     * Nobody can start a node in a zone that is lost. Else the line should not be printed again.
     */
    private void stay(String line) {
        boolean isZoneLost = false;
        for (Group group : account.groups.values()) {
            isZoneLost |= group.isZoneLost && line.contains(group.zone);
        }
        if (line.contains(Section.START_NODES.heading()) && isZoneLost) {
            life.end = "no node can start in a zone that is lost";
        } else if (line.contains(Section.START_NODES.heading()) && runsEveryNode(line)) {
            decide(Shell.NO_GROUP); // The function says so.
        } else {
            life.fail("next: again and again " + general(line));
        }
    }

    /** Whether every group of these zones runs its node. */
    private boolean runsEveryNode(String zones) {
        Set<String> running = new TreeSet<>();
        account.running().forEach(node -> running.add(node.group));
        for (Map.Entry<String, Group> group : account.groups.entrySet()) {
            if (zones.contains(group.getValue().zone) && !running.contains(group.getKey())) {
                return false;
            }
        }
        return true;
    }

    private Answer paste(String line) {
        if (Shell.is(line)) {
            life.story.add("> " + line);
            String printed = Shell.run(account, line);
            boolean isSection = printed.startsWith("# ");
            List<String> next = List.of(isSection ? printed : Commands.VERIFY);
            return new Answer(Map.of(), next, Set.of(), printed);
        }
        if (!line.startsWith("./jbang ")) {
            throw new Wrong("next: nobody knows this line, " + general(line));
        }
        if (line.equals(Commands.VERIFY)) {
            life.beforeLook.accept(account);
        }
        life.signIn();
        boolean isVerify = line.startsWith(Commands.VERIFY);
        String shown = "> " + line.replace(" --cluster " + Account.CLUSTER, "");
        int inStory = life.story.size();
        life.story.add(shown); // The command may end the life.
        Answer answer = Commands.run(account, line, isVerify ? Commands.ALL : changes);
        if (!isVerify) {
            changes = Commands.ALL;
        }
        said.addAll(answer.said());
        String told = isVerify ? answer.verdicts().toString() : answer.refusal();
        if (account.isReadDenied && line.contains("--inspect")) {
            told += " (reading is denied)";
        }
        life.story.set(inStory, shown + " " + told);
        life.afterCommand.accept(line, answer);
        return answer;
    }

    private void arrive(Answer check) {
        if (!check.isHealthy()) {
            life.fail("next: no line at all, " + check.verdicts().values());
            return;
        }
        account.pass(Duration.ofMinutes(10));
        mustHaveLostNothing();
        life.end = HOME;
        for (Etcd etcd : account.etcds.values()) {
            if (!etcd.serves() && Restart.canBeKnown(account, etcd.name)) {
                boolean hasNodes = account.running().size() > account.groups.size() / 2;
                life.fail(
                        "home: healthy, and no etcd serves"
                                + (hasNodes ? "" : " for want of nodes"));
            }
        }
    }

    private void decide(String line) {
        // That kops has deleted or moved a group is nowhere in EC2.
        life.wasAskedNeedlessly = !line.equals(Shell.NO_GROUP) && new Way(account).isOpen();
        life.end = "decision: " + general(line);
    }

    /** The line without what is different in each life. */
    private static String general(String line) {
        return line.replace(" --cluster " + Account.CLUSTER, "")
                .replaceAll("(vol|snap|i)-\\w+", "$1-N")
                .replaceAll("--member \\S+", "--member M")
                .replaceAll("--set \\S+", "--set S")
                .replaceAll("(--etcd \\S+ ?)+", "--etcd E ")
                .replaceAll("ETCD='?[a-z ]+'? ", "")
                .replaceAll("(# Read [^:]*):.*", "$1")
                .replaceAll("(commands.sh \\w+) .*", "$1");
    }

    /** Acknowledged writes that stand on any volume or in any snapshot. */
    private Set<Write> left(Etcd etcd) {
        Set<Write> stored = stored(etcd);
        for (Snapshot snapshot : account.snapshots.values()) {
            if (snapshot.data() != null && isTold(snapshot)) {
                stored.addAll(snapshot.data().log());
            }
        }
        stored.retainAll(etcd.acknowledged);
        return stored;
    }

    private Set<Write> stored(Etcd etcd) {
        Set<Write> stored = new HashSet<>();
        for (Volume volume : account.volumes.values()) {
            boolean isReadable = volume.data != null && !volume.state.equals("error");
            if (isReadable && account.isTold(volume)) {
                stored.addAll(volume.data.log());
            }
        }
        stored.retainAll(etcd.acknowledged);
        return stored;
    }

    /** Whether the volume or any snapshot of it has a tag that says whose it is. */
    private boolean isTold(Snapshot snapshot) {
        if (account.volumes.containsKey(snapshot.volume())) {
            return true;
        }
        for (Snapshot other : account.snapshots.values()) {
            if (other.volume().equals(snapshot.volume()) && Account.isOfEtcd(other.tags())) {
                return true;
            }
        }
        return false;
    }

    private void mustHaveLostNothing() {
        for (Etcd etcd : account.etcds.values()) {
            Set<Write> lost = new HashSet<>(etcd.missing);
            lost.retainAll(left.get(etcd.name));
            if (lost.isEmpty() || !etcd.serves()) {
                continue;
            }
            left.get(etcd.name).removeAll(lost);
            boolean isVolumeNamed =
                    account.volumes.values().stream().anyMatch(v -> isNamed(v.id, v.data, lost));
            if (!isVolumeNamed
                    && !Collections.disjoint(lost, onVolumes.getOrDefault(etcd.name, Set.of()))) {
                throw new Wrong("lost: acknowledged writes that the volumes of a quorum held");
            }
            boolean isSnapshotNamed =
                    account.snapshots.values().stream()
                            .anyMatch(s -> isNamed(s.id(), s.data(), lost));
            if (!isVolumeNamed && !isSnapshotNamed && Collections.disjoint(said, GIVEN_UP)) {
                throw new Wrong("lost: acknowledged writes, without a word before");
            }
            life.hasLeftWrites = true;
        }
    }

    /** A warning counts only if it names something that holds writes which are lost. */
    private boolean isNamed(String id, Data data, Set<Write> lost) {
        return said.contains("NEWEST_SET " + id)
                && data != null
                && !Collections.disjoint(data.log(), lost);
    }
}
