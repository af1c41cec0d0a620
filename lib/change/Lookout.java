package change;

import java.util.Set;
import java.util.TreeSet;

import cluster.Clusters;
import cluster.Facts;
import account.Volume;
import tags.VolumeName;
import ec2.Ec2Queries;

/**
 * What EC2 shows of the etcd volumes while a plan is carried out. All who ask between two changes get one and the
 * same look, and the first who asks after a change gets a new one.
 */
public final class Lookout {
    private final Ec2Queries queries;
    private final Set<String> followed;
    private Facts seen;
    private boolean isPast = true;

    /**
     * @param first what the plan rests on
     * @param also  volumes that are to be followed although no tag of theirs says etcd
     */
    public Lookout(Ec2Queries queries, Facts first, Set<String> also) {
        this.queries = queries;
        this.followed = new TreeSet<>(also);
        this.seen = first;
        Clusters clusters = new Clusters(first);
        for (String cluster : clusters.names()) {
            clusters.volumes(cluster).forEach(volume -> followed.add(volume.id())); // some have no tag that says etcd
        }
        follow();
    }

    /** For what no change of a plan concerns. */
    public Ec2Queries queries() {
        return queries;
    }

    /** What is so now, as far as nothing was changed since the last look. */
    public Facts now() {
        return isPast ? look() : seen;
    }

    /** A new look. */
    public Facts look() {
        seen = queries.again(seen, followed);
        isPast = false;
        follow();
        return seen;
    }

    /** Whoever changes something says so before, and so the next who asks gets a new look. */
    public void expectChange() {
        isPast = true;
    }

    /** A volume may lose the tag by which it is found, and must be seen all the same. */
    private void follow() {
        for (Volume volume : seen.volumes()) {
            boolean isTagged = volume.tags().keySet().stream().anyMatch(key -> key.contains("etcd"));
            if (isTagged || VolumeName.of(volume).isPresent()) {
                followed.add(volume.id());
            }
        }
    }
}
