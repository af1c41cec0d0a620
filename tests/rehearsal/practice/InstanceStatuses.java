package practice;

import java.util.List;

/** DescribeInstanceStatus. The settings say which instances fail their status check. */
final class InstanceStatuses {
    private final Account account;

    InstanceStatuses(Account account) {
        this.account = account;
    }

    /** Only running instances are listed (API reference, IncludeAllInstances). */
    void describe(Call call, Xml out) {
        List<String> ids = call.list("InstanceId");
        Listing<World.Instance> listing =
                new Listing<>(
                        "instanceStatusSet",
                        World.Instance::id,
                        new Filters<World.Instance>().on("instance-status.status", this::status),
                        this::write,
                        account.settings.pageCap());
        listing.write(
                call,
                account.instances.seen(ids, call).filter(each -> each.state().equals("running")),
                !ids.isEmpty(),
                out);
    }

    private void write(World.Instance instance, Xml out) {
        out.element("instanceId", instance.id())
                .element("availabilityZone", instance.zone())
                .inside("instanceState", () -> out.element("code", 16).element("name", "running"))
                .inside("systemStatus", () -> out.element("status", "ok"))
                .inside("instanceStatus", () -> out.element("status", status(instance)))
                .inside(
                        "attachedEbsStatus",
                        () ->
                                out.element(
                                        "status",
                                        account.failures.impairs(instance) ? "impaired" : "ok"));
    }

    private String status(World.Instance instance) {
        return account.settings.isImpaired(instance.id())
                        || account.impaired.contains(instance.id())
                ? "impaired"
                : "ok";
    }
}
