package scripts.recovery.state;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What a node says about its member of one etcd cluster. A method that returns a boolean is true
 * only if that was seen.
 *
 * @param process empty if none was seen
 * @param namespaces only a serving member of main is asked for them
 * @param fileCheck empty if its files were not checked
 * @param difference how its data was found to differ from that of a majority
 */
public record NodeMember(
        Reported<Service> service,
        Reported<ManagerPod> pod,
        Optional<EtcdProcess> process,
        Reported<EtcdStatus> status,
        Reported<Namespaces> namespaces,
        Reported<Diagnostics> diagnostics,
        Optional<FileCheck> fileCheck,
        Optional<String> difference) {

    /** How it has answered a linearizable read, and a request through Raft. */
    public enum Service {
        COMMITS,
        ONLY_READS,
        /** It reported no leader, and was not given time to elect one. */
        NOT_AWAITED,
        SILENT
    }

    /** The report names these in lower case. */
    public enum State {
        UNKNOWN,
        NOT_RUNNING,
        NO_ANSWER,
        NO_LEADER,
        FOLLOWER,
        LEADER
    }

    static NodeMember unread(String why) {
        return new NodeMember(
                Reported.unread(why),
                Reported.unread(why),
                Optional.empty(),
                Reported.unread(why),
                Reported.unread(why),
                Reported.unread(why),
                Optional.empty(),
                Optional.empty());
    }

    public boolean is(Service wanted) {
        return service.shows(wanted::equals);
    }

    public boolean serves() {
        return is(Service.COMMITS);
    }

    public boolean runs() {
        return process.isPresent();
    }

    public State state() {
        if (service.whyUnread().isPresent()) {
            return State.UNKNOWN;
        }
        if (serves()) {
            return status.shows(EtcdStatus::isLeader) ? State.LEADER : State.FOLLOWER;
        }
        if (!runs()) {
            return State.NOT_RUNNING;
        }
        return status.ifRead().isPresent() ? State.NO_LEADER : State.NO_ANSWER;
    }

    /** Empty if it has not answered. */
    public OptionalLong revision() {
        return status.ifRead().stream().mapToLong(EtcdStatus::revision).findFirst();
    }

    /** The process of etcd-manager, if one was seen. */
    public Optional<String> manager() {
        return pod.ifRead().flatMap(ManagerPod::process);
    }

    public Optional<String> backupStore() {
        return pod.ifRead().flatMap(ManagerPod::backupStore);
    }

    Optional<ManagerPod.Flags> flags() {
        return pod.ifRead().flatMap(ManagerPod::flags);
    }

    public boolean hasManifest() {
        return pod.shows(ManagerPod::hasManifest);
    }

    /** Whether etcd-manager is off, and its manifest is not where our functions look for it. */
    public boolean cannotStart() {
        return pod.shows(each -> each.process().isEmpty() && each.backupStore().isEmpty());
    }

    /** Empty if it has not listed any. */
    Optional<List<Peer>> peers() {
        return process.flatMap(etcd -> etcd.peers().ifRead()).filter(list -> !list.isEmpty());
    }

    /** Empty if it is unknown. */
    public Optional<Instant> joinedAt() {
        return process.flatMap(etcd -> etcd.joinedAt().ifRead());
    }

    /** Empty if it was not read. */
    Optional<StartLog> startLog() {
        return diagnostics.ifRead().map(Diagnostics::startLog);
    }

    /** Whether its latest start has failed. */
    public boolean hasExited() {
        return startLog().filter(StartLog::hasExited).isPresent();
    }

    /** The same, if something else explains whatever error etcdctl has reported. */
    public NodeMember explained() {
        Reported<Service> known = Reported.read(service.ifRead().orElse(Service.SILENT));
        return new NodeMember(
                known, pod, process, status, namespaces, diagnostics, fileCheck, difference);
    }

    /** An etcd that crashes on damaged files can drop a connection in any way. */
    public NodeMember checked(FileCheck check) {
        NodeMember checked =
                new NodeMember(
                        service,
                        pod,
                        process,
                        status,
                        namespaces,
                        diagnostics,
                        Optional.of(check),
                        difference);
        return check.isUnusable() || check.is(FileCheck.Result.JOINING)
                ? checked.explained()
                : checked;
    }

    NodeMember differing(String evidence) {
        return new NodeMember(
                service,
                pod,
                process,
                status,
                namespaces,
                diagnostics,
                fileCheck,
                Optional.of(evidence));
    }

    NodeMember withoutVolume() {
        Reported<Diagnostics> restarted =
                diagnostics
                        .ifRead()
                        .map(Diagnostics::beforeStart)
                        .map(Reported::read)
                        .orElse(diagnostics);
        return new NodeMember(
                Reported.read(Service.SILENT),
                pod,
                Optional.empty(),
                Reported.unread("etcd is not running."),
                namespaces,
                restarted,
                fileCheck,
                difference);
    }
}
