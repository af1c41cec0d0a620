package scripts.recovery.observe;

import account.Volume;

import scripts.recovery.state.Confirmation;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.Observation;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the methods that releases up to 0.8.0 have confirmed as a floor for the data. */
record OlderConfirmation(Observation now) {
    /** Of a rebuild: its etcd cluster, its origin, the location of its data, and its survivors. */
    private static final Pattern KEY =
            Pattern.compile("(\\S+) (\\w+) (\\S*)[^\\[]*\\[([^\\]]*)\\].*");

    void convert() {
        Confirmation given = now.record().confirmation();
        given.points()
                .forEach((etcd, point) -> {
                    if (!now.serves(etcd) || !now.runsApiOnQuorum()) {
                        add(
                                etcd,
                                point.survivors().isEmpty()
                                        ? List.of(point.source())
                                        : volumesOf(etcd, point.survivors()));
                    }
                });
        for (String text : given.rebuilds()) {
            Matcher key = KEY.matcher(text);
            if (key.matches() && !key.group(3).isEmpty()) {
                add(key.group(1), List.of(key.group(3).replaceFirst("s3://.*/", "")));
            } else if (key.matches() && !key.group(4).isEmpty()) {
                add(key.group(1), volumesOf(key.group(1), List.of(key.group(4).split(", "))));
            }
        }
        now.record().confirm(given.withoutMethods());
    }

    /** A member whose volume is gone gets a name that no copy has. */
    private List<String> volumesOf(String etcd, List<String> members) {
        Set<String> known =
                now.record().confirmation().volumes(); // The first release did not store them.
        return members.stream()
                .map(member ->
                        now.disks(etcd, disk -> disk.member().equals(member)).stream()
                                .flatMap(disk -> disk.volume().stream())
                                .map(Volume::id)
                                .filter(id -> known.isEmpty() || known.contains(id))
                                .findFirst()
                                .orElse("member " + member))
                .toList();
    }

    private void add(String etcd, List<String> copies) {
        EtcdRecord record = now.record().of(etcd);
        record.floor(
                Stream.concat(
                                record.floor().stream(),
                                copies.stream().map(name -> Map.of(name, 0L)))
                        .toList());
    }
}
