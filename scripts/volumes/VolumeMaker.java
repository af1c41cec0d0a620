package scripts.volumes;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import cluster.Facts;
import cluster.PlannedChange;
import cluster.Problem;
import cluster.Volume;
import command.CommandLines;
import restore.Restore;
import restore.VolumeSpec;
import cluster.OwnTags;
import aws.AwsFailure;
import aws.Retries;
import change.ChangeMaker;
import ec2.Ec2Writer;
import ec2.LabelFallback;
import change.Lookout;
import change.TagChanger;

/**
 * Makes the changes of a restore: tags, and volumes, for which it waits until they can be used. The client token is made from the restore's name and the member. So the
 * same call gives the same volume, and neither a lost reply nor a second run makes a second volume.
 */
public final class VolumeMaker implements ChangeMaker {
    /** EC2's own waiter sleeps 15 s and does not notice a volume that failed; most volumes are there in 1.5 s. */
    private static final List<Duration> LOOKS = List.of(Duration.ofMillis(500), Duration.ofSeconds(1), Duration.ofSeconds(2));
    /** A new volume may be unseen for a moment. A volume that stays unseen for so many looks is gone. */
    private static final int UNSEEN = 5;
    /** How often a volume may fail with the preferred key, and how often without it. */
    private static final int TRIES = 3;
    private static final int TOKENS = 2 * TRIES;
    private static final String TOKEN_USED = "IdempotentParameterMismatch";

    private final Lookout lookout;
    private final Ec2Writer writer;
    private final Restore restore;
    private final KeyFallback keys;
    private final CommandLines commands;
    private final int rate;
    private final Duration longest;
    private final Map<String, Integer> tokens = new HashMap<>();
    /** The volumes that were requested with a key that has an alternative. */
    private final Set<String> withPreferredKey = new HashSet<>();
    private final Map<String, Integer> preferredFailures = new HashMap<>();
    private final Map<String, Integer> otherFailures = new HashMap<>();
    /** The tokens of requests whose result is unknown. */
    private final Set<String> unanswered = new HashSet<>();
    private final Set<String> made = new HashSet<>();
    private final Set<String> alive = new HashSet<>();
    private final Map<String, Integer> unseen = new HashMap<>();
    private final LabelFallback labels = new LabelFallback();
    private Facts counted;
    private Facts before;

    /**
     * @param rate    the speed in MiB/s at which data is loaded; 0 leaves the speed to EC2
     * @param longest how long a volume may be in the making
     */
    VolumeMaker(Lookout lookout, Ec2Writer writer, Restore restore, KeyFallback keys, CommandLines commands, int rate, Duration longest) {
        this.lookout = lookout;
        this.writer = writer;
        this.restore = restore;
        this.keys = keys;
        this.commands = commands;
        this.rate = rate;
        this.longest = longest;
    }

    /** The labels that do not fit on the new volumes, and those that a policy refused. */
    public List<Problem> labelsLeftOut() {
        List<Problem> warnings = new ArrayList<>(labels.warnings());
        warnings.addAll(restore.labelsOverLimit());
        return warnings;
    }

    /** What EC2 showed when the new volumes were last waited for. */
    public Optional<Facts> lastSeen() {
        return Optional.ofNullable(counted);
    }

    @Override
    public ChangeResult make(PlannedChange change) {
        if (change.action() != PlannedChange.Action.CREATE_VOLUME) {
            return new TagChanger(lookout, writer).make(change);
        }
        boolean already = !change.resource().isEmpty();
        return new ChangeResult(already ? change.resource() : make(change.target()), already);
    }

    @Override
    public Optional<Workaround> workaround(PlannedChange change, AwsFailure failure) {
        if (!failure.code().equals(AwsFailure.NO_VOLUME_CAPACITY)) {
            return Optional.empty();
        }
        return OtherVolumeType.insteadOf(restore.newVolumes().get(change.target()).spec(), commands);
    }

    /**
     * Asks for a volume and returns its id. A token whose volume failed is of no use for half a day (measured by the EBS CSI
     * driver's authors), so another token is tried.
     */
    private String make(String target) {
        Restore.NewVolume volume = restore.newVolumes().get(target);
        while (true) {
            int number = tokens.merge(target, 1, Integer::sum);
            String token = token(volume.tags().get(OwnTags.CLUSTER) + "\n" + target, number);
            before = before == null ? lookout.now() : before;
            try {
                lookout.expectChange();
                String id = keys.canFallBack(volume) ? requestPreferred(target, token) : request(target, volume.spec(), token);
                if (number < TOKENS && isRetired(id)) {
                    continue;
                }
                made.add(id);
                return id;
            } catch (AwsFailure failure) {
                if (number >= TOKENS || !failure.code().equals(TOKEN_USED)) {
                    throw failure;
                }
            }
        }
    }

    /**
     * If EC2 refuses the preferred key, the same token is sent without it. That never creates a second volume, and it finds one
     * that an earlier run created without the key.
     */
    private String requestPreferred(String target, String token) {
        Restore.NewVolume volume = restore.newVolumes().get(target);
        try {
            String id = request(target, volume.preferred(), token);
            withPreferredKey.add(id);
            return id;
        } catch (AwsFailure refusal) {
            if (refusal.isPassing() || refusal.isOfCredentials()) {
                throw refusal;
            }
            String id = requestAfter(refusal, target, token);
            if (!refusal.code().equals(TOKEN_USED)) {
                keys.giveUp(volume, "EC2 refused it with " + refusal.code());
            }
            return id;
        }
    }

    private String requestAfter(AwsFailure refusal, String target, String token) {
        try {
            return request(target, restore.newVolumes().get(target).spec(), token);
        } catch (AwsFailure failure) {
            // If an attempt before the refusal may have used the token, the next token would create a second volume.
            throw failure.code().equals(TOKEN_USED) && unanswered.contains(token) ? refusal : failure;
        }
    }

    private String request(String target, VolumeSpec spec, String token) {
        Restore.NewVolume volume = restore.newVolumes().get(target);
        return Retries.asked(writer.stop(), () -> {
            try {
                return labels.send(List.of(target), volume.tags(), volume.doubtfulLabels(), tags -> writer.createVolume(spec, rate, tags, token));
            } catch (AwsFailure failure) {
                if (failure.mayHaveHadEffect()) {
                    unanswered.add(token);
                }
                throw failure;
            }
        });
    }

    /** kops deletes our tags from live volumes. So an earlier restore can have had the same name, and its token still counts. */
    private boolean isRetired(String id) {
        return before.volume(id).flatMap(v -> v.tag(OwnTags.RETIRED_BY)).isPresent();
    }

    private String token(String what, int number) {
        try {
            byte[] text = (restore.id() + "\n" + what + (number == 1 ? "" : "\n" + number)).getBytes(StandardCharsets.UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /**
     * Waits until a volume can be used, or until asked to stop, and returns its id. A volume that is dead at first sight is EC2's
     * answer to the token of a volume that failed before. Then another is made with the next token.
     *
     * @throws AwsFailure of code VolumeFailed when there is none
     */
    @Override
    public String settled(PlannedChange creation) {
        String target = creation.target();
        String id = creation.resource();
        Restore.NewVolume volume = restore.newVolumes().get(target);
        while (!isUsable(id)) {
            if (withPreferredKey.contains(id)) {
                // A volume can fail for other reasons, and its key cannot be changed afterwards.
                if (preferredFailures.merge(target, 1, Integer::sum) >= TRIES) {
                    keys.giveUp(volume, "EC2 failed to create a volume with it");
                }
            } else if (alive.contains(id) || otherFailures.merge(target, 1, Integer::sum) >= TRIES) {
                throw AwsFailure.volumeFailed(id, state(lookout.now(), id));
            }
            id = make(target);
        }
        return id;
    }

    /** Waits for one volume. False when it is gone or in error. */
    private boolean isUsable(String id) {
        List<String> states = new ArrayList<>();
        boolean isSettled = writer.stop().poll(longest, LOOKS, () -> {
            String state = state(look(!states.isEmpty()), id);
            states.add(state);
            return !state.equals("creating") && (!state.isEmpty() || unseen.getOrDefault(id, 0) >= UNSEEN);
        });
        if (!isSettled && writer.stop().isAsked()) {
            return true;
        }
        String state = states.get(states.size() - 1);
        if (!isSettled) {
            throw AwsFailure.volumeFailed(id, state);
        }
        return state.equals("available") || state.equals("in-use");
    }

    /** A look counts for all new volumes, since they become ready side by side. */
    private Facts look(boolean again) {
        Facts now = Retries.asked(writer.stop(), () -> again ? lookout.look() : lookout.now());
        if (now != counted) {
            count(now);
            counted = now;
        }
        return now;
    }

    /** Remembers which volumes were seen alive, and how often a new one was not seen. */
    private void count(Facts now) {
        for (Volume volume : now.volumes()) {
            if (volume.exists() && !volume.isInError()) {
                alive.add(volume.id());
            }
        }
        for (String id : made) {
            if (now.volume(id).isEmpty()) {
                unseen.merge(id, 1, Integer::sum);
            }
        }
    }

    private static String state(Facts facts, String id) {
        return facts.volume(id).map(Volume::state).orElse("");
    }
}
