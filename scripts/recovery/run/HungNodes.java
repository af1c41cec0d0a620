package scripts.recovery.run;

import account.Instance;

import aws.AwsFailure;

import ec2.Ec2Queries;
import ec2.Ec2Writer;

import scripts.recovery.state.Check;
import scripts.recovery.state.Check.Remedy;
import scripts.recovery.state.Commits;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;

import tags.ProblemCode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides whether EC2 may stop nodes that hang or have a hanging volume, and stops them. */
public record HungNodes(Ec2Queries ec2, Ec2Writer writer) {
    /**
     * A forced stop first tries a clean shutdown, which a hanging volume blocks (EC2 User Guide,
     * "Methods for stopping an instance").
     */
    private static final Duration CLEAN_SHUTDOWN = Duration.ofMinutes(1);

    private static final Duration LONGEST_STOP = Duration.ofMinutes(15);

    /**
     * The nodes for --stop-node. A failed login alone usually means a problem with the access, so
     * EC2's status checks must fail, and the login must work elsewhere.
     */
    public List<String> suggested(Observation now) {
        List<String> silent =
                now.nodes().stream().filter(n -> n.failure().isPresent()).map(Node::id).toList();
        boolean worksElsewhere = silent.size() < now.nodes().size();
        if (silent.isEmpty() || !worksElsewhere || !impaired(silent).containsAll(silent)) {
            return List.of();
        }
        return objection(now, silent).isEmpty() ? silent : List.of();
    }

    /** Of these nodes, as many as can be stopped together. */
    public List<String> stoppable(Observation now, List<String> candidates) {
        List<String> ids = new ArrayList<>();
        for (String id : candidates) {
            ids.add(id);
            if (objection(now, ids).isPresent()) {
                ids.remove(id);
                break;
            }
        }
        return ids;
    }

    Check check(Observation now) {
        List<String> ids = now.toStop().stream().map(Node::id).toList();
        Optional<String> failure = objection(now, ids);
        try {
            ids.forEach(writer::tryStop);
        } catch (AwsFailure denied) {
            failure = failure.or(() -> Optional.of(denied.getMessage()));
        }
        Remedy hint = Remedy.troubleshooting("A node cannot be reached");
        return new Check("stop node", failure.stream().toList(), hint, true);
    }

    /** The plan announces what another etcd cluster loses. */
    private Optional<String> objection(Observation now, List<String> ids) {
        String nodes = String.join(" and ", ids);
        Commits main = now.commits("main");
        if (main.etcd().members().size() == 1 && !FailedVolume.in(now).isEmpty()) {
            return Optional.empty();
        }
        if (main.needs(ids)) {
            return Optional.of("The quorum of main needs " + nodes + ".");
        }
        List<String> silent =
                now.asked().stream()
                        .filter(node -> node.failure().isPresent())
                        .map(Node::id)
                        .filter(ids::contains)
                        .toList();
        if (!main.hasQuorum()
                && silent.size() >= main.votesNeeded()
                && !impaired(silent).containsAll(silent)) {
            return Optional.of(
                    "main may be serving on "
                            + nodes
                            + ", and EC2 does not report failed status checks.");
        }
        return Optional.empty();
    }

    /** The read is optional, because deployed IAM policies lack it. */
    private List<String> impaired(List<String> ids) {
        try {
            return ec2.impairedInstances(ids);
        } catch (AwsFailure unknown) {
            return List.of();
        }
    }

    void stop(Observation now, Progress progress) throws Halt {
        List<String> ids = now.toStop().stream().map(Node::id).toList();
        Optional<String> objection = objection(now, ids);
        if (objection.isPresent()) {
            throw new Halt(ProblemCode.CHECK_FAILED, objection.get());
        }
        try {
            ids.forEach(writer::forceStop);
        } catch (AwsFailure failure) {
            throw new Halt(ProblemCode.STEP_FAILED, failure.getMessage());
        }
        if (!awaitOff(ids, CLEAN_SHUTDOWN, progress)) {
            powerOff(ids, progress);
        }
        if (!awaitOff(ids, LONGEST_STOP, progress)) {
            throw new Halt(ProblemCode.STEP_FAILED, "EC2 has not stopped the node yet.");
        }
        ids.forEach(id -> progress.detail("Stopped " + id));
    }

    /** If EC2 refuses this, the forced stop still goes on. */
    private void powerOff(List<String> ids, Progress progress) {
        for (Instance node : ec2.instances(ids).values()) {
            try {
                if (!node.isOff()) {
                    progress.detail("Stopping " + node.id() + " without a shutdown");
                    writer.stopWithoutShutdown(node.id());
                }
            } catch (AwsFailure failure) {
                progress.detail(failure.getMessage());
            }
        }
    }

    private boolean awaitOff(List<String> ids, Duration longest, Progress progress) throws Halt {
        return progress.poll(
                longest,
                List.of(Duration.ofSeconds(3)),
                () -> ec2.instances(ids).values().stream().allMatch(Instance::isOff));
    }
}
