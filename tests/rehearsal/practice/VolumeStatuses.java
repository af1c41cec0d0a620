package practice;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** DescribeVolumeStatus: the health of volumes, and how far EBS has filled them. */
final class VolumeStatuses {

    private final Account account;

    VolumeStatuses(Account account) {
        this.account = account;
    }

    /** A volume in the error state has insufficient data (API reference). */
    void describe(Call call, Xml out) {
        List<String> ids = call.list("VolumeId");
        Listing<World.Volume> listing = new Listing<>("volumeStatusSet", World.Volume::id, new Filters<World.Volume>()
                .on("availability-zone", World.Volume::zone)
                .on("volume-status.status", this::status)
                .onEach("volume-status.details-name", v -> details(v).keySet())
                .onEach("volume-status.details-status", v -> details(v).values()), (v, item) -> write(v, call, item),
                account.settings.pageCap());
        listing.write(call, account.volumes.seen(ids, call), !ids.isEmpty(), out);
    }

    private void write(World.Volume v, Call call, Xml out) {
        List<World.Volume> impaired = account.failures.statusOf(v.id()) == VolumeFailure.Status.IO_DISABLED ? List.of(v) : List.of();
        out.element("volumeId", v.id()).element("availabilityZone", v.zone())
                .element("availabilityZoneId", Zones.zoneId(v.zone()))
                .inside("volumeStatus", () -> out.element("status", status(v)).items("details",
                        List.copyOf(details(v).entrySet()),
                        (detail, item) -> item.element("name", detail.getKey()).element("status", detail.getValue())))
                .items("eventsSet", impaired, (volume, item) -> item.element("eventType", "potential-data-inconsistency")
                        .element("eventId", "evol-" + volume.id().substring(4)).element("description", "practice"))
                .items("actionsSet", impaired, (volume, item) -> item.element("code", "enable-volume-io")
                        .element("eventType", "potential-data-inconsistency")
                        .element("eventId", "evol-" + volume.id().substring(4)).element("description", "practice"));
        account.initializations.of(v.id()).ifPresent(i -> out.inside("initializationStatusDetails", () -> {
            out.element("initializationType", i.type()).element("progress", i.progress(call.now()));
            if (i.rate() > 0) { // API reference: only with a provisioned rate
                out.element("estimatedTimeToCompleteInSeconds", i.secondsLeft(call.now()));
            }
        }));
    }

    private Map<String, String> details(World.Volume v) {
        if (status(v).equals("warning")) {
            return new TreeMap<>(Map.of("io-enabled", "passed", "io-performance", "severely-degraded"));
        }
        if (account.failures.statusOf(v.id()) == VolumeFailure.Status.IMPAIRED) {
            return new TreeMap<>(Map.of("io-enabled", "passed", "io-performance", "stalled"));
        }
        String io = status(v).equals("ok") ? "passed" : status(v).equals("impaired") ? "failed" : "insufficient-data";
        return new TreeMap<>(Map.of("io-enabled", io, "io-performance", "not-applicable"));
    }

    private String status(World.Volume v) {
        if (account.failures.statusOf(v.id()) == VolumeFailure.Status.WARNING) {
            return "warning";
        }
        return v.state().equals("error") || v.state().equals("creating") ? "insufficient-data"
                : account.failures.statusOf(v.id()) == VolumeFailure.Status.OK ? "ok" : "impaired";
    }
}
