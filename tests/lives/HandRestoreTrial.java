package lives;

import practice.Cloud;
import practice.PracticeClock;
import practice.StateStore;
import practice.World;

import support.RestoreFixture;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    /** One life for each first command. Screens that lead to the same command share the rest. */
    List<Life> run() {
        Account account = restored().account;
        PracticeClock clock = PracticeClock.manual(account.now);
        Map<String, Life> byCommand = new LinkedHashMap<>();
        try (Cloud cloud = Cloud.start(world(account), RestoreFixture.quick().clock(clock))) {
            for (String command : FIRST_COMMANDS) {
                String typed = "./jbang " + command + " --cluster " + Account.CLUSTER;
                String store = account.hasStateStore ? " --state-store " + StateStore.URL : "";
                Screen screen = Screen.of(cloud, typed + store);
                Optional<String> printed = screen.firstCommand();
                Life life =
                        byCommand.computeIfAbsent(
                                printed.orElse(typed), line -> follow(line, printed.isPresent()));
                List<String> faults = faultsOf(screen, account);
                life.wrong.addAll(faults);
                if (!faults.isEmpty() || !life.wrong.isEmpty()) {
                    life.story.add("$ " + typed + "\n" + screen.error() + screen.text());
                }
            }
        }
        return List.copyOf(byCommand.values());
    }

    /** The model is deterministic, so each call gives the same account. */
    Life restored() {
        int size = restore.extent().members().size() == 1 ? 0 : 1;
        Life life = Life.of(new Plot(size, false, List.of(), false, reads, Plot.BY_HAND));
        new PageReader(restore, life.account).follow();
        life.account.isRechecked = true;
        life.story.add(restore + ", reads " + reads);
        return life;
    }

    static World world(Account account) {
        List<World.StoredObject> store =
                StateStore.of(
                        Account.CLUSTER,
                        account.etcds.keySet(),
                        account.members(),
                        Kops::groupOf,
                        account.now.minus(Duration.ofHours(1)));
        return Seen.world(account).plus(store.toArray(World.StoredObject[]::new));
    }

    private static List<String> faultsOf(Screen screen, Account account) {
        List<String> faults = new ArrayList<>();
        if (screen.report().get("outcome").asString().equals("healthy")) {
            account.etcds.keySet().forEach(etcd -> faults.addAll(againstHealthy(account, etcd)));
        }
        if (screen.advisesDeletion()) {
            faults.add("2: the screen advises deleting a volume");
        }
        boolean isCheck = screen.report().get("command").asString().startsWith("verify");
        if (isCheck && !listsNewVolumes(screen, account)) {
            faults.add("3: the check does not list a restored volume");
        }
        screen.omissions().forEach(what -> faults.add("5: the screen omits " + what));
        return faults;
    }

    /**
     * @param isPrinted whether a screen has printed the first command, as opposed to none
     */
    private Life follow(String first, boolean isPrinted) {
        Life life = restored();
        boolean hasStarted = isAnyRestoredServing(life.account);
        Set<String> said = new HashSet<>();
        life.afterCommand =
                (line, answer) -> {
                    said.addAll(answer.said());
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
        if (life.wasAskedNeedlessly && restore.slips().size() <= 1) {
            life.wrong.add("page: " + life.end);
        }
        List<String> ofFollower = life.wrong.stream().filter(it -> !it.matches("\\d: .*")).toList();
        ofFollower.forEach(life.wrong::remove);
        for (String fault : ofFollower) {
            boolean isOnlyCautious = fault.matches("verdict: (at_risk|lost), .*");
            // If the nodes have started in the wrong order by themselves, only etcd shows that.
            boolean isHidden = hasStarted && fault.endsWith("a member is missing after a restart");
            boolean isWarnedOf =
                    fault.endsWith("a restart loses writes")
                            && !Collections.disjoint(said, Set.of("NEWEST_SET", "START_ORDER"));
            boolean isFairQuestion = fault.startsWith("page: ") && asksWhichCluster(life);
            if (!(isOnlyCautious || isHidden || isWarnedOf || isFairQuestion)) {
                life.wrong.add(propertyOf(fault) + ": " + fault);
            }
        }
        return life;
    }

    /** A name that fills both tags of a volume may be that of another cluster, and not a typo. */
    private static boolean asksWhichCluster(Life life) {
        return life.story.get(life.story.size() - 1).contains(": which cluster ")
                && life.account.volumes.values().stream()
                        .anyMatch(volume -> volume.isMisplaced && !Evidence.namesCluster(volume));
    }

    private static boolean isAnyRestoredServing(Account account) {
        return account.volumes.values().stream()
                .filter(volume -> !volume.snapshot.isEmpty() && !volume.node.isEmpty())
                .anyMatch(volume -> account.etcds.get(volume.data.etcd()).serves());
    }

    private static boolean listsNewVolumes(Screen screen, Account account) {
        String listed = screen.report().get("etcd_clusters").toString();
        return account.volumes.values().stream()
                .filter(Evidence::namesCluster)
                .allMatch(volume -> listed.contains(volume.id));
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
                life.wrong.addAll(againstHealthy(life.account, etcd));
            }
        }
        if (line.contains("restore-volume") && answer.refusal().isEmpty()) {
            checkRestore(life, line);
        }
    }

    /** Every node must find exactly one volume, with the data of its member. */
    private static List<String> againstHealthy(Account account, String etcd) {
        List<String> faults = new ArrayList<>();
        for (Group group : account.groups.values()) {
            List<Volume> found = foundIn(account, group.zone, etcd);
            if (found.size() != 1) {
                faults.add("1: HEALTHY, but a node finds " + found.size() + " volumes");
            } else if (isVisiblyWrong(account, found.get(0), etcd)) {
                faults.add("1: HEALTHY, but a node mounts the wrong data");
            }
        }
        return faults;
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
