package lives;

import practice.Cloud;
import practice.PracticeClock;
import practice.StateStore;
import practice.World;

import support.RestoreFixture;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Follows the screens after one restore by hand, once from each command that the operator may begin
 * with. The first screen is that of the real command. The model then takes over, because only it
 * has data in its snapshots. The faults begin with the number of the property that they break:
 *
 * <ol>
 *   <li>HEALTHY and DONE mean that the nodes would mount the right data, as far as EC2 and the spec
 *       can show it.
 *   <li>No screen advises deleting a volume that a member needs.
 *   <li>The screens lead to a healthy cluster, or to a question that only the operator can answer.
 *   <li>A plan that was accepted can finish.
 *   <li>A shortened screen keeps the refusal's remedy, and every warning about data.
 * </ol>
 */
final class HandRestoreTrial {
    private static final List<String> FIRST_COMMANDS =
            List.of("verify-quorum-volumes", "fix-tags", "restore-volume");

    private final HandRestore restore;
    private final Reads reads;

    HandRestoreTrial(HandRestore restore, Reads reads) {
        this.restore = restore;
        this.reads = reads;
    }

    List<Life> run() {
        Account account = restored().account;
        PracticeClock clock = PracticeClock.manual(account.now);
        List<Life> lives = new ArrayList<>();
        try (Cloud cloud = Cloud.start(world(account), RestoreFixture.quick().clock(clock))) {
            for (String command : FIRST_COMMANDS) {
                String line = "./jbang " + command + " --cluster " + Account.CLUSTER;
                String store = account.hasStateStore ? " --state-store " + StateStore.URL : "";
                lives.add(follow(line, Screen.of(cloud, line + store)));
            }
        }
        return lives;
    }

    /** The model is deterministic, so each call gives the same account. */
    private Life restored() {
        int size = restore.extent().members().size() == 1 ? 0 : 1;
        Life life = Life.of(new Plot(size, false, List.of(), false, reads, Plot.BY_HAND));
        new PageReader(restore, life.account).follow();
        life.account.isRechecked = true;
        life.story.add(restore + ", reads " + reads);
        return life;
    }

    private static World world(Account account) {
        List<World.StoredObject> store =
                StateStore.of(
                        Account.CLUSTER,
                        account.etcds.keySet(),
                        account.members(),
                        Kops::groupOf,
                        account.now.minus(Duration.ofHours(1)));
        return Seen.world(account).plus(store.toArray(World.StoredObject[]::new));
    }

    private Life follow(String typed, Screen screen) {
        Life life = restored();
        life.story.add("$ " + typed + "\n" + screen.error() + screen.text());
        if (screen.advisesDeletion()) {
            life.wrong.add("2: the screen advises deleting a volume");
        }
        screen.omissions().forEach(what -> life.wrong.add("5: the screen omits " + what));
        if (screen.report().get("outcome").asText().equals("healthy")) {
            life.account.etcds.keySet().forEach(etcd -> checkData(life, etcd, "HEALTHY"));
        }
        String first = screen.firstCommand().orElse(typed);
        boolean isPrinted = screen.firstCommand().isPresent();
        life.afterCommand =
                (line, answer) -> {
                    if (isPrinted && line.equals(first) && !answer.refusal().isEmpty()) {
                        life.wrong.add("3: the first command is refused, " + answer.refusal());
                    }
                    check(life, line, answer);
                };
        try {
            new Follower(life, Commands.ALL).follow(first);
        } catch (Wrong fault) {
            life.fail(fault.getMessage());
        }
        List<String> ofFollower = life.wrong.stream().filter(it -> !it.matches("\\d: .*")).toList();
        ofFollower.forEach(life.wrong::remove);
        ofFollower.forEach(fault -> life.wrong.add(propertyOf(fault) + ": " + fault));
        return life;
    }

    private static int propertyOf(String fault) {
        if (fault.startsWith("refused: after its first changes")) {
            return 4;
        }
        return fault.matches("(page|next|refused): .*") ? 3 : 1;
    }

    private void check(Life life, String line, Answer answer) {
        if (answer.said().contains("LEFT_OVER")) {
            life.wrong.add("2: a volume is left over, although no member was removed");
        }
        for (String etcd : life.account.etcds.keySet()) {
            if ("healthy".equals(answer.verdicts().get(etcd))) {
                checkData(life, etcd, "HEALTHY");
            }
        }
        if (line.contains("restore-volume") && answer.refusal().isEmpty()) {
            checkRestore(life, line);
        }
    }

    /** Every node must find exactly one volume, with the data of its member. */
    private static void checkData(Life life, String etcd, String claim) {
        Account account = life.account;
        for (Group group : account.groups.values()) {
            List<Volume> found = foundIn(account, group.zone, etcd);
            if (found.size() != 1) {
                life.wrong.add("1: " + claim + ", but a node finds " + found.size() + " volumes");
            } else if (isVisiblyWrong(account, found.get(0), etcd)) {
                life.wrong.add("1: " + claim + ", but a node mounts the wrong data");
            }
        }
    }

    private static boolean isVisiblyWrong(Account account, Volume volume, String etcd) {
        boolean willResync = volume.data == null && account.etcds.get(etcd).serves();
        return !Evidence.hasRightData(volume, etcd)
                && !willResync
                && !Evidence.hidesWrongData(account, volume, etcd)
                && !Evidence.hidesBlankness(account, volume, etcd);
    }

    /** After a restore from a set, the nodes of a quorum must find their data. */
    private static void checkRestore(Life life, String line) {
        Account account = life.account;
        Set<String> etcds = account.etcds.keySet();
        if (line.contains("--rollback") || line.contains("--member")) {
            return;
        }
        long quorums = etcds.stream().filter(etcd -> hasQuorum(account, etcd)).count();
        boolean lacksMain = line.contains("--etcd main") && !hasQuorum(account, "main");
        if (lacksMain || quorums < (line.contains("--etcd") ? 1 : etcds.size())) {
            life.wrong.add("1: DONE, but no quorum of nodes finds its data");
        }
    }

    private static boolean hasQuorum(Account account, String etcd) {
        int withData = 0;
        for (Group group : account.groups.values()) {
            List<Volume> found = foundIn(account, group.zone, etcd);
            if (found.size() == 1 && !isVisiblyWrong(account, found.get(0), etcd)) {
                withData++;
            }
        }
        return withData > account.groups.size() / 2;
    }

    private static List<Volume> foundIn(Account account, String zone, String etcd) {
        return account.volumes.values().stream()
                .filter(volume -> volume.zone.equals(zone))
                .filter(volume -> Mounter.finds(volume, etcd) && Mounter.mayAttach(volume))
                .toList();
    }
}
