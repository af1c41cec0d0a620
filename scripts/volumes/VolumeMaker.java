package scripts.volumes;

import account.Volume;

import aws.AwsFailure;

import change.ChangeMaker;
import change.Lookout;
import change.TagChanger;

import cluster.Facts;
import cluster.PlannedChange;

import command.CommandLines;

import ec2.Ec2Writer;

import process.Stop;

import report.Problem;

import restore.Restore;

import tags.OwnTags;
import tags.ProblemCode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Makes the changes of a restore. If EC2 drops a new volume, it creates another with the next
 * token.
 */
public final class VolumeMaker implements ChangeMaker {
    /** How often a volume may fail with the preferred key, and how often without it. */
    private static final int TRIES = 3;

    /**
     * Ends the search for a token at an endpoint that refuses all. EC2 forgets spent tokens after
     * half a day, and runs that fail without a pause cannot spend enough to fill this time.
     */
    private static final Duration LONGEST_SEARCH = Duration.ofMinutes(10);

    private final Lookout lookout;
    private final Ec2Writer writer;
    private final Restore restore;
    private final CommandLines commands;
    private final KeyFallback keys;
    private final VolumeTokens tokens;
    private final VolumeRequests requests;
    private final VolumeWait wait;
    private final Map<String, Integer> preferredFailures = new HashMap<>();
    private final Map<String, Integer> otherFailures = new HashMap<>();

    /** The targets for which EC2 has dropped every volume, or left it in error. */
    private final Set<String> givenUp = new HashSet<>();

    private Facts before;

    /**
     * @param rate in MiB/s, at which EC2 initializes the volumes; 0 leaves it to EC2
     */
    VolumeMaker(
            Lookout lookout,
            Ec2Writer writer,
            Restore restore,
            KeyFallback keys,
            CommandLines commands,
            int rate,
            VolumeWait wait) {
        this.lookout = lookout;
        this.writer = writer;
        this.restore = restore;
        this.commands = commands;
        this.keys = keys;
        this.wait = wait;
        tokens = new VolumeTokens(restore);
        requests = new VolumeRequests(writer, restore, keys, rate);
    }

    /** The labels that do not fit on the new volumes, and those that a policy refused. */
    public List<Problem> labelsLeftOut() {
        List<Problem> warnings = new ArrayList<>(requests.refusedLabels());
        warnings.addAll(restore.labelsOverLimit());
        return warnings;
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
        if (change.action() != PlannedChange.Action.CREATE_VOLUME) {
            return Optional.empty();
        }
        Restore.NewVolume volume = restore.newVolumes().get(change.target());
        if (failure.code().equals(AwsFailure.NO_VOLUME_CAPACITY)) {
            return OtherVolumeType.insteadOf(volume.spec(), commands);
        }
        boolean mayBeOfKey =
                givenUp.contains(change.target())
                        || failure.kind() == AwsFailure.Kind.DENIED
                        || failure.getMessage().toLowerCase(Locale.ROOT).contains("kms")
                                && !failure.is(ProblemCode.VOLUME_FAILED);
        return mayBeOfKey ? WithoutKey.insteadOf(volume, commands) : Optional.empty();
    }

    /**
     * Requests a volume and returns its id. The token of a failed volume is unusable for half a day
     * (measured by the EBS CSI driver's authors), so those that earlier runs spent are passed over.
     */
    private String make(String target) {
        before = before == null ? lookout.now() : before;
        Stop stop = writer.stop();
        long end = stop.nanos() + LONGEST_SEARCH.toNanos();
        while (true) {
            boolean isLast = stop.isAsked() || stop.nanos() - end >= 0;
            try {
                lookout.expectChange();
                String id = requests.send(target, tokens.next(target));
                Optional<Volume> spent = before.volume(id).filter(VolumeMaker::isSpent);
                if (spent.isEmpty()) {
                    wait.expect(id);
                    return id;
                }
                if (isLast) {
                    throw AwsFailure.volumeFailed(id, spent.get().state());
                }
            } catch (AwsFailure failure) {
                if (isLast || !failure.code().equals(VolumeTokens.TOKEN_USED)) {
                    throw failure;
                }
            }
        }
    }

    /** kops deletes our tags, so an earlier restore can have had the same name and tokens. */
    private static boolean isSpent(Volume volume) {
        return volume.tag(OwnTags.RETIRED_BY).isPresent() || volume.isInError() || !volume.exists();
    }

    /**
     * Waits until a volume is usable or the run is interrupted, and returns its id.
     *
     * @throws AwsFailure with the code VOLUME_FAILED if no volume becomes usable
     */
    @Override
    public String settled(PlannedChange creation) {
        String target = creation.target();
        String id = creation.resource();
        while (!awaitUsable(target, id)) {
            countFailure(target, id);
            id = make(target);
        }
        return id;
    }

    /**
     * A request is repeated only where a drop is likely: otherwise EC2 is merely late, and an
     * emulator that ignores tokens would create a second volume.
     */
    private boolean awaitUsable(String target, String id) {
        Restore.NewVolume volume = restore.newVolumes().get(target);
        boolean isLikely = keys.hasChosenKey(volume) || tokens.hasSpentOne(target);
        return wait.awaitUsable(
                id,
                () -> {
                    boolean isWorthAsking = isLikely || wait.wasSeenAlive(id);
                    return isWorthAsking && requests.isDropped(id);
                });
    }

    /** Throws if another volume is not worth trying. */
    private void countFailure(String target, String id) {
        if (requests.usedPreferredKey(id)) {
            // A volume can fail for other reasons, and its key cannot be changed afterwards.
            if (preferredFailures.merge(target, 1, Integer::sum) >= TRIES) {
                requests.giveUpPreferredKey(target, "EC2 failed to create a volume with it");
            }
        } else if (wait.wasSeenAlive(id)
                || wait.stateOf(id).equals("error") // It stays, so each try would leave another.
                || otherFailures.merge(target, 1, Integer::sum) >= TRIES) {
            givenUp.add(target);
            throw AwsFailure.volumeFailed(id, wait.stateOf(id));
        }
    }
}
