package cluster;

import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

import account.Volume;
import cluster.EtcdCluster.Anew;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import report.Problem;
import tags.Characters;
import tags.EtcdTag;
import tags.LiveTags;
import tags.ProblemCode;
import tags.Reason.Code;
import report.Problem.Severity;
import tags.Reason;

/** Turns a judgement into problems: each reason once, with the tag that its readers look for and with what to do. */
public final class Findings {
    private final List<Problem> problems = new ArrayList<>();
    private final Facts facts;

    private Findings(Facts facts) {
        this.facts = facts;
    }

    /**
     * The problems with the volumes of one kops cluster, by etcd cluster.
     *
     * @param wanted the etcd clusters that were asked for; empty: all
     */
    public static Map<String, List<Problem>> of(List<EtcdCluster> judged, Set<String> wanted, Facts facts) {
        Map<String, List<Problem>> found = new LinkedHashMap<>();
        judged.forEach(etcd -> found.put(etcd.etcd(), new Findings(facts).find(etcd, judged)));
        if (wanted.isEmpty()) {
            // A kops spec may do without events, so this is no loss. Who names the etcd cluster has it judged.
            found.putIfAbsent("events", List.of(Problem.warning(ProblemCode.EVENTS_UNSEEN, "events",
                    "no volumes found for the events etcd cluster of " + judged.get(0).cluster())));
        }
        return found;
    }

    private List<Problem> find(EtcdCluster etcd, List<EtcdCluster> judged) {
        etcd.members().forEach(m -> member(etcd, m));
        etcd.nearMisses().forEach(c -> nearMiss(etcd, c));
        undecided(etcd);
        tooFewMembers(etcd);
        startOrder(etcd);
        madeAnew(etcd);
        problems.addAll(NewerData.of(etcd, judged, facts));
        problems.addAll(degraded(etcd, facts));
        oddities(etcd);
        return problems;
    }

    private void member(EtcdCluster etcd, Member member) {
        String who = etcd.etcd() + "/" + member.name();
        for (Reason reason : member.reasons()) {
            List<Claim> of = member.claims().stream().filter(c -> c.reasons().contains(reason)).toList();
            Severity severity = member.counted() ? Severity.WARNING : Severity.ERROR;
            if (of.isEmpty()) {
                String volumes = String.join(", ", member.claims().stream().map(c -> c.volume().id()).toList());
                add(reason, severity, volumes.isEmpty() ? who : volumes, etcd.describe(member.name()),
                        copies(member.claims().stream().map(Claim::volume).toList()), "");
            }
            of.forEach(c -> add(reason, severity, c, etcd.describe(member.name()), wanted(etcd, c.member(), reason)));
        }
    }

    private void nearMiss(EtcdCluster etcd, Claim claim) {
        for (Reason reason : claim.reasons()) {
            add(reason, reason.code() == Code.RETIRED ? Severity.NOTE : Severity.WARNING, claim,
                    "candidate volume for " + etcd.etcd() + " of " + etcd.cluster(), "");
        }
    }

    private void add(Reason reason, Severity severity, Claim claim, String who, String wanted) {
        Volume volume = claim.volume();
        String value = volume.tag(reason.key()).map(v -> ". Its value is " + Characters.shown(v))
                .orElseGet(() -> almost(volume.tags().keySet(), reason.key()));
        if (claim.has(Code.VOLUME_UNUSABLE) && reason.code() == Code.NOT_READY) {
            // Its own remedy is to wait, which does not help here.
            problems.add(new Problem(reason.toString(), severity, volume.id(), who + ": " + reason.sentence(), "see VOLUME_UNUSABLE"));
            return;
        }
        if (reason.code() == Code.TAG_MISSING || reason.code() == Code.TAG_WRONG_VALUE) {
            Optional<String> instead = insteadOfTagging(claim);
            if (instead.isPresent()) {
                problems.add(new Problem(reason.toString(), severity, volume.id(), who + ": " + reason.sentence() + value, instead.get()));
                return;
            }
        }
        if (reason.code() == Code.VOLUME_UNUSABLE) {
            value = ". " + facts.health(volume).sentence();
        } else if (reason.code() == Code.DUPLICATE_NAME) {
            value = copies(facts.withNameOf(volume));
        } else if (!claim.member().isEmpty() && volume.tag(LiveTags.NAME).isEmpty() && !EtcdTag.isOn(volume)) {
            value += ". Its snapshots identify it as member " + claim.member();
        }
        add(reason, severity, volume.id(), who, value, wanted);
    }

    /** A waiting node attaches a volume as soon as it has its tags. */
    private static Optional<String> insteadOfTagging(Claim claim) {
        if (claim.has(Code.BLANK_SUSPECT, Code.RECORD_MISMATCH, Code.BEHIND_QUORUM)) {
            return Optional.of("do not set it by hand, because the volume may not have the member's current data");
        }
        boolean isRestored = !claim.volume().snapshot().isEmpty() && claim.volume().isFree();
        return isRestored ? Optional.of("use fix-tags, which tags restored volumes in a safe order") : Optional.empty();
    }

    /** Which of the volumes is a copy of which. Who takes the tags off the wrong one loses what was written since. */
    private String copies(List<Volume> volumes) {
        StringBuilder copies = new StringBuilder();
        for (Volume copy : volumes) {
            for (Volume original : volumes) {
                facts.copiedAt(copy, original).ifPresent(at -> copies.append(". ").append(copy.id()).append(" is a copy of ")
                        .append(original.id()).append(" as of ").append(at));
            }
        }
        return copies.toString();
    }

    /** A key that people take for the missing one. */
    private static String almost(Set<String> keys, String missing) {
        for (String key : keys) {
            if (!missing.isEmpty() && Characters.withoutBlanks(key).equalsIgnoreCase(missing)) {
                return ". The volume has " + Characters.shown(key) + " instead";
            }
        }
        return "";
    }

    /** @param value a sentence about the tag's value, where there is one */
    private void add(Reason reason, Severity severity, String resource, String who, String value, String wanted) {
        String remedy = reason.code().remedy();
        problems.add(new Problem(reason.toString(), severity, resource, who + ": " + reason.sentence() + value,
                wanted.isEmpty() ? remedy : "expected " + wanted + "; " + remedy));
    }

    private static String wanted(EtcdCluster etcd, String member, Reason reason) {
        Map<String, String> required = LiveTags.required(
                etcd.generation(), etcd.cluster(), new EtcdTag(etcd.etcd(), member, etcd.membersExpected()));
        return required.containsKey(reason.key()) ? CommandWords.quoted(reason.key() + "=" + required.get(reason.key())) : "";
    }

    /** Says between what nothing decides, and which look does. */
    private void undecided(EtcdCluster etcd) {
        List<String> possible = etcd.membersPossible().stream().map(list -> String.join(",", list)).toList();
        if (etcd.known().oldCopies().isPresent()) {
            problems.add(Problem.error(ProblemCode.MEMBERS_UNPROVEN, etcd.etcd(), etcd.etcd() + " of " + etcd.cluster()
                    + ": restored data lists the members " + possible.get(0) + ", but later data lists " + possible.get(1), etcd.known().hint()));
        } else if (!possible.isEmpty()) {
            problems.add(Problem.error(ProblemCode.MEMBERS_UNPROVEN, etcd.etcd(), etcd.etcd() + " of " + etcd.cluster()
                    + ": the member list is either " + String.join(" or ", possible)
                    + ". If members were removed, their volumes hold outdated data",
                    "do not start any node until you have checked etcdClusters in the spec: kops get cluster " + CommandWords.quoted(etcd.cluster())
                            + " -o yaml"));
        }
    }

    private void tooFewMembers(EtcdCluster etcd) {
        if (etcd.known().known() == Members.Known.TOO_FEW) {
            String nodes = facts.runningNodes(etcd.cluster()).size() + " control-plane nodes are running";
            problems.add(Problem.error(ProblemCode.MEMBERS_UNPROVEN, etcd.etcd(),
                    etcd.etcd() + " of " + etcd.cluster() + ": " + nodes + ", but the volumes list fewer members"));
        }
    }

    private void startOrder(EtcdCluster etcd) {
        boolean skewed = etcd.members().stream().anyMatch(member -> member.has(Code.SKEWED_SET));
        List<String> first = etcd.startFirst(facts);
        if (skewed && !first.isEmpty()) {
            problems.add(Problem.warning(ProblemCode.START_ORDER, etcd.etcd(),
                    etcd.etcd() + " of " + etcd.cluster() + ": start " + String.join(" and ", first)
                            + " first. Do not start other members until there is a leader",
                    facts.contents().isEmpty() ? "this order is based on snapshot times; use --inspect to compare the WALs"
                            : "this order is based on the volumes' data"));
        }
    }

    private void madeAnew(EtcdCluster etcd) {
        String who = etcd.etcd() + " of " + etcd.cluster();
        if (etcd.anew() == Anew.UNTOLD) {
            problems.add(Problem.warning(ProblemCode.MADE_ANEW, etcd.etcd(), who + ": an S3 restore may have filled these volumes. "
                    + "If they are still empty, quorum is lost. The EC2 API cannot show which is the case"));
        } else if (etcd.anew() == Anew.SERVED && !facts.served().get(etcd.etcd()).equals(Facts.CONFIRMED)) {
            problems.add(Problem.note(ProblemCode.MADE_ANEW, etcd.etcd(), who + ": these volumes were created "
                    + "empty, but a backup shows that etcd was up on them at " + facts.served().get(etcd.etcd()),
                    "confirm that your data is there: kubectl get namespaces"));
        }
    }

    /** A warning for each volume that EC2 reports as degraded. */
    public static List<Problem> degraded(EtcdCluster etcd, Facts facts) {
        String summary =
                "EC2 reports the status warning for this volume of %s: its I/O is degraded."
                        .formatted(etcd.etcd());
        return etcd.volumes().stream()
                .filter(volume -> facts.signsOf(volume.id()).contains(VolumeHealth.DEGRADED))
                .map(volume -> Problem.warning(ProblemCode.VOLUME_DEGRADED, volume.id(), summary))
                .toList();
    }

    private void oddities(EtcdCluster etcd) {
        if (!etcd.membersExpected().isEmpty() && etcd.membersExpected().size() % 2 == 0) {
            problems.add(Problem.warning(ProblemCode.EVEN_MEMBERS, etcd.etcd(), etcd.etcd() + " of " + etcd.cluster()
                    + ": " + etcd.membersExpected().size() + " members; kops requires an odd number"));
        }
        if (!EtcdTag.KNOWN_ETCDS.contains(etcd.etcd())) {
            problems.add(Problem.warning(ProblemCode.UNKNOWN_ETCD, etcd.etcd(), etcd.etcd() + " of " + etcd.cluster()
                    + ": kops does not support this etcd cluster name"));
        }
    }
}
