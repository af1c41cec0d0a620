package change;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

import cluster.Facts;
import account.Volume;
import cluster.PlannedChange;
import aws.AwsFailure;
import aws.Retries;
import ec2.Ec2Writer;

/**
 * Makes one planned change of a volume's tags. A first look keeps the change from being made twice, and from overwriting what
 * somebody else wrote since the plan. Later looks wait until EC2 shows the change. Tag calls may be repeated without harm.
 */
public record TagChanger(Lookout lookout, Ec2Writer writer) implements ChangeMaker {
    /**
     * Makes a TAG or an UNTAG.
     *
     * @throws AwsFailure of code CHANGED_MEANWHILE when a key has neither the value it had nor the one it is to get; of code
     *                    NOT_READ_BACK when EC2 does not show what it accepted
     */
    @Override
    public ChangeResult make(PlannedChange change) {
        boolean already = isMade(change, look(change, lookout.now()));
        if (!already) {
            Retries.make(writer.stop(), new Retries.Step() {
                @Override
                public void act() {
                    write(change);
                    readBack(change);
                }

                @Override
                public boolean isDone() {
                    // EC2 may not show a new volume yet. If the volume is really gone, the last attempt says so.
                    Facts now = lookout.look();
                    return now.volume(change.resource()).isPresent() && isMade(change, look(change, now));
                }
            });
        }
        return new ChangeResult(change.resource(), already);
    }

    private void write(PlannedChange change) {
        lookout.expectChange();
        if (change.action() == PlannedChange.Action.TAG) {
            writer.tag(List.of(change.resource()), change.after());
        } else {
            writer.untag(change.resource(), change.before());
        }
    }

    /** The volume's tags as they are, if the change may be made to them. */
    private static Map<String, String> look(PlannedChange change, Facts now) {
        Volume volume = now.volume(change.resource()).filter(Volume::exists).orElseThrow(
                () -> AwsFailure.changedMeanwhile(doing(change), "the volume no longer exists"));
        for (String key : keys(change)) {
            String value = volume.tags().get(key);
            String before = change.before().get(key);
            if (!Objects.equals(value, before) && !Objects.equals(value, change.after().get(key))) {
                String is = value == null ? "now absent" : "now '" + value + "'";
                String was = before == null ? "absent" : "'" + before + "'";
                throw AwsFailure.changedMeanwhile(doing(change), "tag " + key + " is " + is + ", but was " + was);
            }
        }
        return volume.tags();
    }

    private static Set<String> keys(PlannedChange change) {
        Set<String> keys = new TreeSet<>(change.before().keySet());
        keys.addAll(change.after().keySet());
        return keys;
    }

    private static boolean isMade(PlannedChange change, Map<String, String> tags) {
        return keys(change).stream().allMatch(key -> Objects.equals(tags.get(key), change.after().get(key)));
    }

    /** EC2 accepted the write, so the change is done even when it cannot be read back now. */
    private void readBack(PlannedChange change) {
        boolean isShown;
        try {
            isShown = Retries.isShown(writer.stop(), Retries.READ_BACK, () -> lookout.look().volume(change.resource())
                    .filter(volume -> isMade(change, volume.tags())).isPresent());
        } catch (AwsFailure refused) {
            return;
        }
        if (!isShown && !writer.stop().isAsked()) {
            throw AwsFailure.notSeen("reading back the tags of " + change.resource());
        }
    }

    private static String doing(PlannedChange change) {
        return (change.action() == PlannedChange.Action.TAG ? "tagging " : "untagging ") + change.resource();
    }
}
