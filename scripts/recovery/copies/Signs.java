package scripts.recovery.copies;

import report.Problem;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The signs of later writes that do not come from reading a copy. No proof overrules them. */
record Signs(RebuildSources sources, Observation now, Choice choice) {

    private String etcd() {
        return choice.etcd();
    }

    List<ListedCopy> all() throws Halt {
        List<ListedCopy> list = new ArrayList<>();
        choice.selection().ifPresent(found -> list.addAll(rolledBack(found)));
        boolean replacesDatabase = choice.rebuild().filter(Rebuild::replacesDatabase).isPresent();

        if (!replacesDatabase) {
            now.disks(etcd()).forEach(disk -> ofReplacedMember(disk).ifPresent(list::add));
        }
        boolean choosesMain = etcd().equals(Reset.ETCD) && choice.selection().isPresent();
        if (choosesMain && choice.refusal().isEmpty()) {
            list.addAll(new OlderCopies(sources, now).listed(choice));
        }
        boolean isReset =
                list.stream().anyMatch(copy -> copy.is(ListedCopy.Standing.OTHER_CLUSTER))
                        || choice.refusal()
                                .filter(halt -> halt.code() == ProblemCode.CLUSTER_RESET)
                                .isPresent();
        list.addAll(new CopiesOutOfReach(now, choice).all(isReset));
        return list;
    }

    /** Their tags give them up, but they are newer than the snapshot that is restored. */
    private List<ListedCopy> rolledBack(Selection selection) {
        Optional<DataCopy> used = selection.used().filter(copy -> copy.is(DataCopy.Kind.SNAPSHOT));
        List<ListedCopy> list = new ArrayList<>();
        for (DataCopy copy : selection.ranking().copies()) {
            if (copy.isRolledBack() && used.filter(it -> it.lacksWritesOf(copy)).isPresent()) {
                String summary =
                        copy.name()
                                + ", of a restore that was rolled back, has writes that the plan does not keep.";
                String hint = "To restore it instead, add --to " + copy.name();
                Problem warning =
                        Problem.warning(ProblemCode.NEWEST_SET, copy.name(), summary, hint);
                list.add(ListedCopy.of(etcd(), copy.name(), ListedCopy.Standing.AHEAD, warning));
            }
        }
        return list;
    }

    private Optional<ListedCopy> ofReplacedMember(MemberDisk disk) {
        List<String> replaced = choice.rebuild().map(Rebuild::discarded).orElse(List.of());
        return disk.volume()
                .filter(any -> replaced.contains(disk.member()))
                .map(volume -> now.leads().get(volume.id()))
                .map(lead ->
                        ListedCopy.ofLead(
                                etcd(), disk.member(), disk.volumeId(), lead, disk.volumeId()));
    }
}
