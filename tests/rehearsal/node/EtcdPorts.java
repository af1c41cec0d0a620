package node;

/** The ports of an etcd cluster on a node (kops v1.36.2, pkg/wellknownports/wellknownports.go). */
public record EtcdPorts(int client, int peer, int quarantined, int grpc) {
    public static EtcdPorts of(String etcd) {
        return switch (etcd) {
            case "events" -> new EtcdPorts(4002, 2381, 3995, 3997);
            case "cilium" -> new EtcdPorts(4003, 2382, 3992, 3991);
            case "leases" -> new EtcdPorts(4004, 2383, 4005, 4006);
            default -> new EtcdPorts(4001, 2380, 3994, 3996);
        };
    }
}
