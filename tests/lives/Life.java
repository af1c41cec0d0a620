package lives;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A cluster from its first start to the last line that somebody pastes. */
final class Life {
    final Account account;
    final List<String> story = new ArrayList<>();

    /** What went wrong, by its kind. */
    final Set<String> wrong = new TreeSet<>();

    /** Whether writes that stood somewhere were left behind, as a warning had said. */
    boolean hasLeftWrites;

    /** Whether it ended in a decision, although commands alone could have healed the cluster. */
    boolean wasAskedNeedlessly;

    /** How it ended; empty as long as it goes on. */
    String end = "";

    /** Gets the account before each look that reads no data. */
    final Consumer<Account> beforeLook;

    /** Gets each command of ours that was pasted, with its answer. */
    BiConsumer<String, Answer> afterCommand = (line, answer) -> {};

    final Reads reads;
    final Duration pause;
    private final Random denials;
    private int sets;

    private Life(Plot plot, Consumer<Account> beforeLook) {
        this.beforeLook = beforeLook;
        reads = plot.reads();
        pause = plot.pause();
        denials = new Random(plot.events().stream().mapToLong(Event::seed).sum());
        account = new Account(plot.members());
        story.add(
                "a cluster of " + account.members() + (plot.isTerraform() ? " of Terraform" : ""));
        if (plot.isTerraform()) {
            for (String etcd : account.etcds.keySet()) {
                for (String member : account.members()) {
                    account.terraform.put(member + ".etcd-" + etcd + "." + Account.CLUSTER, "");
                }
            }
        }
        new Kops(account).update();
        account.pass(Duration.ofMinutes(10));
        account.etcds.values().forEach(etcd -> etcd.form(account));
    }

    static Life of(Plot plot) {
        return of(plot, account -> {});
    }

    static Life of(Plot plot, Consumer<Account> beforeLook) {
        Life life = new Life(plot, beforeLook);
        try {
            for (Event event : plot.events()) {
                if (life.goesOn()) {
                    life.live(event);
                }
            }
            if (life.goesOn() && plot.isFollowed()) {
                new Follower(life, Commands.ALL).follow();
            }
        } catch (Wrong fault) {
            life.fail(fault.getMessage());
        }
        return life;
    }

    private boolean goesOn() {
        return end.isEmpty() || end.equals(Follower.HOME);
    }

    boolean isOf(String kind) {
        return wrong.contains(kind) || end.equals(kind);
    }

    void fail(String kind) {
        wrong.add(kind);
        end = "wrong";
    }

    private void live(Event event) {
        Random dice = new Random(event.seed());
        account.pass(gap(dice));
        for (Etcd etcd : account.etcds.values()) {
            etcd.write(account, 1 + dice.nextInt(3), dice.nextInt(2));
        }
        String happened = Vocabulary.deed(event).happen(this, dice);
        if (!happened.isEmpty()) {
            story.add(happened);
        }
    }

    /** Much goes wrong within an hour, and the rest weeks later. */
    private static Duration gap(Random dice) {
        return switch (dice.nextInt(4)) {
            case 0, 1 -> Duration.ofMinutes(2 + dice.nextInt(30));
            case 2 -> Duration.ofHours(1 + dice.nextInt(48));
            default -> Duration.ofDays(3 + dice.nextInt(60));
        };
    }

    /** Decides whether the next command may read snapshots. */
    void signIn() {
        account.isReadDenied = reads.deniesNextCommand(denials);
    }

    String newSet() {
        return "s" + ++sets;
    }

    /** The volumes that people take for those of etcd: by a tag, or by the node that holds them. */
    List<Volume> etcdVolumes() {
        List<Volume> volumes = new ArrayList<>(account.volumes.values());
        volumes.removeIf(volume ->
                volume.node.isEmpty()
                        && volume.tags.keySet().stream()
                                .noneMatch(key -> key.startsWith("k8s.io/etcd/")));
        volumes.removeIf(volume ->
                !volume.tags
                        .getOrDefault("KubernetesCluster", Account.CLUSTER)
                        .equals(Account.CLUSTER));
        return volumes;
    }

    String called(Collection<Volume> volumes) {
        return String.join(" ", volumes.stream().map(this::called).toList());
    }

    /** By its data, else by its tags. */
    String called(Volume volume) {
        for (Etcd etcd : account.etcds.values()) {
            String tag = volume.tags.getOrDefault("k8s.io/etcd/" + etcd.name, "");
            if (!tag.isEmpty()) {
                return etcd.name + "/" + tag.replaceAll("/.*", "");
            }
        }
        return volume.data == null ? volume.id : volume.data.name() + " " + volume.id;
    }

    String called(Snapshot snapshot) {
        Volume volume = account.volumes.get(snapshot.volume());
        return volume == null ? snapshot.volume() : called(volume);
    }
}
