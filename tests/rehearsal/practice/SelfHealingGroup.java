package practice;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * An Auto Scaling group that acts by itself (Auto Scaling User Guide, "Health checks for Auto
 * Scaling instances" and "Amazon EC2 Auto Scaling instance lifecycle").
 */
final class SelfHealingGroup {
    /** Auto Scaling puts it on every instance of a group. */
    static final String TAG = "aws:autoscaling:groupName";

    /** AWS does not document when it repeats a failed launch. */
    private static final Duration NEXT_ATTEMPT = Duration.ofMinutes(1);

    /** Has a new instance like the model launched. Empty if that fails. */
    interface Launcher {
        Optional<String> launch(World.Instance model, Instant now);
    }

    private final Account account;
    private final InstanceLifecycle lifecycle;
    private final Launcher launcher;
    private final World.Instance model;
    private final Duration hook;
    private final Map<String, AutoScaling.Member> members = new LinkedHashMap<>();
    private int desired = 1;

    /**
     * @param hook how long an instance stays in Terminating:Wait
     */
    SelfHealingGroup(
            Account account,
            InstanceLifecycle lifecycle,
            Launcher launcher,
            World.Instance model,
            Duration hook) {
        this.account = account;
        this.lifecycle = lifecycle;
        this.launcher = launcher;
        this.model = model;
        this.hook = hook;
    }

    AutoScaling.Group describe() {
        return new AutoScaling.Group(model, desired, List.copyOf(members.values()));
    }

    void adopt(String instance) {
        members.put(instance, AutoScaling.Member.inService(instance));
    }

    void resize(Optional<Integer> size, Instant now) {
        desired = size.orElse(desired);
        inService().stream().skip(desired).forEach(id -> terminate(id, "Healthy", now));
        fill(now);
    }

    /** An instance that is not running is unhealthy at once. The check follows the present call. */
    void checkHealthSoon(Instant now, boolean replaces) {
        account.dueChanges.at(now, () -> checkHealth(now, replaces));
    }

    private void checkHealth(Instant now, boolean replaces) {
        for (String id : inService()) {
            if (Set.of("pending", "running").contains(account.instances.get(id).state())) {
                continue;
            }
            if (replaces) {
                terminate(id, "Unhealthy", now);
            } else {
                members.put(id, new AutoScaling.Member(id, "InService", "Unhealthy"));
            }
        }
        fill(now);
    }

    private void terminate(String id, String health, Instant now) {
        members.put(id, new AutoScaling.Member(id, "Terminating:Wait", health));
        Instant due = now.plus(hook);
        account.dueChanges.at(
                due,
                () -> {
                    members.remove(id);
                    account.instances
                            .find(id)
                            .ifPresent(instance -> lifecycle.terminate(instance, due));
                });
    }

    private void fill(Instant now) {
        while (inService().size() < desired) {
            Optional<String> launched = launcher.launch(model, now);
            if (launched.isEmpty()) {
                Instant due = now.plus(NEXT_ATTEMPT);
                account.dueChanges.at(due, () -> fill(due));
                return;
            }
            adopt(launched.get());
        }
    }

    private List<String> inService() {
        return members.values().stream()
                .filter(AutoScaling.Member::isInService)
                .map(AutoScaling.Member::id)
                .toList();
    }
}
