package scripts.recovery.nodes;

import scripts.recovery.state.Diagnostics;
import scripts.recovery.state.EtcdProcess;
import scripts.recovery.state.EtcdStatus;
import scripts.recovery.state.ManagerPod;
import scripts.recovery.state.Namespaces;
import scripts.recovery.state.NodeMember;
import scripts.recovery.state.NodeMember.Service;
import scripts.recovery.state.Reported;
import scripts.recovery.state.StartLog;

import java.time.Instant;
import java.util.Optional;

/** Reads the lines of {@code describe_member} in {@code runbooks/on-a-node.sh}. */
record MemberParser(String etcd, Fields fields) {
    /** etcd 3.5.35, server/etcdserver/quota.go. kops sets no other. */
    private static final long DEFAULT_QUOTA = 2L << 30;

    NodeMember parse() throws Fields.Incomplete {
        Reported<EtcdStatus> status =
                reported(fields.optional("status").flatMap(EtcdJson::status), "its status");
        Reported<Namespaces> namespaces =
                reported(
                        fields.optional("kube_system").flatMap(EtcdJson::namespaces),
                        "the namespace kube-system");
        Optional<String> unanswered =
                status.whyUnread()
                        .or(() -> namespaces.whyUnread().filter(any -> etcd.equals("main")));
        return new NodeMember(
                service(unanswered),
                Reported.read(pod()),
                fields.required("process").map(this::process),
                status,
                namespaces,
                fields.below("diagnostics").part(this::diagnostics),
                Optional.empty(),
                Optional.empty());
    }

    /**
     * @param unanswered what a member that serves must have told, so that an alarm or a reset is
     *     seen
     */
    private Reported<Service> service(Optional<String> unanswered) throws Fields.Incomplete {
        if (fields.optional("read_skipped").isPresent()) {
            return Reported.read(Service.NOT_AWAITED);
        }
        Optional<EtcdctlError> error = fields.optional("error").map(EtcdctlError::new);
        if (error.isPresent() && !error.get().meansNotServing()) {
            return Reported.unread(error.get().cause());
        }
        if (fields.required("serves").isEmpty()) {
            return Reported.read(
                    fields.optional("only_reads").isPresent()
                            ? Service.ONLY_READS
                            : Service.SILENT);
        }
        return unanswered.isPresent()
                ? Reported.unread(unanswered.get())
                : Reported.read(Service.COMMITS);
    }

    private ManagerPod pod() throws Fields.Incomplete {
        return new ManagerPod(
                fields.required("manager"),
                fields.required("manifest").isPresent(),
                fields.required("store").map(url -> url.replaceFirst("/+$", "")),
                fields.optional("cluster-name").map(this::flags));
    }

    private ManagerPod.Flags flags(String clusterName) {
        return new ManagerPod.Flags(
                clusterName,
                flag("dns-suffix"),
                flag("peer-urls"),
                flag("client-urls"),
                flag("quarantine-client-urls"),
                flag("etcd-insecure").equals("true"));
    }

    private String flag(String name) {
        return fields.optional(name).orElse("");
    }

    private EtcdProcess process(String id) {
        Optional<Instant> created =
                fields.optionalNumber("created")
                        .filter(seconds -> seconds > 0)
                        .map(Instant::ofEpochSecond);
        return new EtcdProcess(
                id,
                fields.optionalNumber("quota").filter(bytes -> bytes > 0).orElse(DEFAULT_QUOTA),
                reported(fields.optional("members").flatMap(EtcdJson::peers), "its members"),
                reported(created, "the age of its data"),
                fields.part(() -> fields.required("raft_snapshot").isPresent()),
                fields.optionalNumber("database_ahead"));
    }

    private Diagnostics diagnostics() {
        return new Diagnostics(
                new StartLog(fields.all("log")),
                new StartLog(fields.optional("kubelet_log").stream().toList()),
                fields.optional("memory_kill"),
                fields.optional("failed_upload"),
                fields.certificates());
    }

    private <T> Reported<T> reported(Optional<T> value, String what) {
        return value.map(Reported::read)
                .orElseGet(() -> Reported.unread("etcd " + etcd + " did not report " + what + "."));
    }
}
