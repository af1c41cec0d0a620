package scripts.volumes;

import aws.AwsFailure;

import change.ChangeMaker;
import change.Lookout;
import change.TagChanger;

import cluster.Facts;
import cluster.OwnTags;
import cluster.PlannedChange;
import cluster.Problem;

import command.CommandLines;

import ec2.Ec2Writer;

import restore.Restore;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Makes the changes of a restore. If a new volume fails, it creates another with the next token.
 */
public final class VolumeMaker implements ChangeMaker {
    /** How often a volume may fail with the preferred key, and how often without it. */
    private static final int TRIES = 3;

    private static final int MAX_TOKENS = 2 * TRIES;

    private final Lookout lookout;
    private final Ec2Writer writer;
    private final Restore restore;
    private final CommandLines commands;
    private final VolumeTokens tokens;
    private final VolumeRequests requests;
    private final VolumeWait wait;
    private final Map<String, Integer> preferredFailures = new HashMap<>();
    private final Map<String, Integer> otherFailures = new HashMap<>();
    private Facts before;

    /**
     * @param rate in MiB/s, at which EC2 initializes the volumes; 0 leaves it to EC2
     * @param timeout how long a new volume may take to become available
     */
    VolumeMaker(
            Lookout lookout,
            Ec2Writer writer,
            Restore restore,
            KeyFallback keys,
            CommandLines commands,
            int rate,
            Duration timeout) {
        this.lookout = lookout;
        this.writer = writer;
        this.restore = restore;
        this.commands = commands;
        tokens = new VolumeTokens(restore);
        requests = new VolumeRequests(writer, restore, keys, rate);
        wait = new VolumeWait(lookout, writer.stop(), timeout);
    }

    /** The labels that do not fit on the new volumes, and those that a policy refused. */
    public List<Problem> labelsLeftOut() {
        List<Problem> warnings = new ArrayList<>(requests.refusedLabels());
        warnings.addAll(restore.labelsOverLimit());
        return warnings;
    }

    /** What EC2 showed when the new volumes were last waited for. */
    public Optional<Facts> lastSeen() {
        return wait.lastSeen();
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
        return OtherVolumeType.insteadOf(
                restore.newVolumes().get(change.target()).spec(), commands);
    }

    /**
     * Requests a volume and returns its id. The token of a failed volume is unusable for half a day
     * (measured by the EBS CSI driver's authors), so the next one is tried.
     */
    private String make(String target) {
        while (true) {
            String token = tokens.next(target);
            boolean isLast = tokens.issued(target) >= MAX_TOKENS;
            before = before == null ? lookout.now() : before;
            try {
                lookout.expectChange();
                String id = requests.send(target, token);
                if (isLast || !isRetired(id)) {
                    wait.expect(id);
                    return id;
                }
            } catch (AwsFailure failure) {
                if (isLast || !failure.code().equals(VolumeTokens.TOKEN_USED)) {
                    throw failure;
                }
            }
        }
    }

    /** kops deletes our tags, so an earlier restore can have had the same name and tokens. */
    private boolean isRetired(String id) {
        return before.volume(id).flatMap(v -> v.tag(OwnTags.RETIRED_BY)).isPresent();
    }

    /**
     * Waits until a volume is usable or the run is interrupted, and returns its id. A volume that
     * was never seen alive is EC2's response to the token of an earlier failure, and is replaced.
     *
     * @throws AwsFailure with the code VolumeFailed if no volume becomes usable
     */
    @Override
    public String settled(PlannedChange creation) {
        String target = creation.target();
        String id = creation.resource();
        while (!wait.awaitUsable(id)) {
            countFailure(target, id);
            id = make(target);
        }
        return id;
    }

    /** Throws if another volume is not worth trying. */
    private void countFailure(String target, String id) {
        if (requests.usedPreferredKey(id)) {
            // A volume can fail for other reasons, and its key cannot be changed afterwards.
            if (preferredFailures.merge(target, 1, Integer::sum) >= TRIES) {
                requests.giveUpPreferredKey(target, "EC2 failed to create a volume with it");
            }
        } else if (wait.wasSeenAlive(id) || otherFailures.merge(target, 1, Integer::sum) >= TRIES) {
            throw wait.failureOf(id);
        }
    }
}
