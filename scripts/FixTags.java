///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Repair the EBS tags that identify etcd volumes. Shows a plan first.
//JAVA 17+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//SOURCES ../lib/aws/package-info.java
//SOURCES ../lib/change/package-info.java
//SOURCES ../lib/cluster/package-info.java
//SOURCES ../lib/command/package-info.java
//SOURCES ../lib/ec2/package-info.java
//SOURCES ../lib/guide/package-info.java
//SOURCES ../lib/html/package-info.java
//SOURCES ../lib/image/package-info.java
//SOURCES ../lib/process/package-info.java
//SOURCES ../lib/repair/package-info.java
//SOURCES ../lib/report/package-info.java
//SOURCES ../lib/restore/package-info.java
//SOURCES ../lib/sets/package-info.java
//SOURCES ../lib/steps/package-info.java
//SOURCES ../lib/store/package-info.java

package scripts;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

import ec2.Ec2Writer;
import change.Lookout;
import guide.FailedVolumes;
import repair.TagChanger;
import command.ClusterState;
import repair.VolumeCommand;
import command.ReportingCommand.PageOptions;
import command.TextForm;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import image.Inspection;
import cluster.CommandWords;
import cluster.Facts;
import cluster.Membership;
import cluster.Reason;
import cluster.Volume;
import restore.Proposal;
import restore.Proposals;
import restore.TagFixes;
import cluster.QuorumJudgement;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import cluster.OwnTags;
import cluster.PlannedChange;
import cluster.Problem;
import cluster.ProblemCode;
import command.Names;
import report.Outcome;
import cluster.Clusters;
import store.BackupStores;

/** Sets live tags where they are missing or wrong, removes wrong etcd keys, touches no other tag. All or nothing. */
@Command(name = "fix-tags",
        description = {
            "Repair the EBS tags that identify etcd volumes. Shows a plan first.",
            "kops and etcd-manager use these discovery tags to find the volumes. Nothing is changed without --yes."},
        exitCodeList = {
            "0:the plan was shown, all tags were repaired, or there is nothing that tags can fix",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "20:refused: a fix would be a guess or make things worse, or the plan differs from --plan; nothing was changed",
            "21:only some tags were repaired; re-run the command to repair the rest",
            "22:AWS API error before any change was made",
            "130:interrupted; the report lists the changes that were made"},
        footer = {
            "  ./jbang fix-tags --cluster k8s.mycompany.tld",
            "  ./jbang fix-tags --cluster k8s.mycompany.tld --yes --plan 3f9a1c2b77aa"})
public final class FixTags extends VolumeCommand {
    @Option(names = "--volume", paramLabel = "ID", converter = TextForm.VolumeId.class,
            description = "repair only this volume, and treat it as belonging to --member (not verified); requires one --etcd")
    private String volume;

    @Option(names = "--member", paramLabel = "NAME", converter = TextForm.MemberName.class,
            description = "the member that --volume belongs to")
    private String member;

    @Option(names = "--retire",
            description = "remove the discovery tags from --volume, which no member needs; undo with restore-volume --rollback")
    private boolean retire;

    @Mixin
    private BackupStores stores;

    @Mixin
    private FailedVolumes failedVolumes;

    @Mixin
    private Inspection inspection;

    @Mixin
    private PageOptions page;

    @Override
    protected void checkUsage() {
        namedCluster();
        if (retire && (volume == null || member != null)) {
            throw wrongUsage("--retire requires --volume and cannot be used with --member");
        }
        if (retire) {
            return;
        }
        if ((volume == null) != (member == null) || volume != null && scope().etcds().size() != 1) {
            throw wrongUsage("--volume and --member must be used together, with exactly one --etcd");
        }
    }

    @Override
    protected Outcome work() {
        Facts seen = session().search().facts(volume == null ? Set.of() : Set.of(volume));
        String cluster = names().clusters(seen).get(0);
        if (!QuorumJudgement.clusters(seen).contains(cluster)) {
            throw names().refuseForWantOfVolumes();
        }
        inspection.begin(session().connection(), console(), report(), true);
        ClusterState state = survey().load(seen, cluster, stores.named(console().env()), inspection::withContents);
        state.store().problems().forEach(report()::add);
        Facts facts = state.facts();
        member = names().member(member, facts, cluster);
        if (volume != null && facts.volume(volume).isEmpty()) {
            throw refuseUnseen(facts, cluster);
        }
        if (retire) {
            return retire(facts, cluster);
        }

        TagFixes fixes = fixes(facts, cluster);
        count(facts, fixes);
        Lookout lookout = new Lookout(session().queries(), facts, volume == null ? Set.of() : Set.of(volume));
        TagChanger tags = new TagChanger(lookout, new Ec2Writer(session().connection()));
        Function<Facts, Proposal> again = now -> Proposals.ofTags(fixes(now, cluster));
        List<Problem> refusals = fixes.refusals().stream().map(refusal -> withChoices(refusal, fixes, facts, cluster)).toList();
        Proposal proposal = new Proposal(Proposal.Kind.FIX_TAGS, facts, cluster, fixes.plan(), refusals, List.of(), Optional.empty());
        return carryOut(proposal, again, lookout, tags, ended -> tell(cluster, facts, fixes, ended));
    }

    /** Adds the accepted commands that choose between two volumes. They lack --yes, so pasting all of them chooses nothing. */
    private Problem withChoices(Problem refusal, TagFixes fixes, Facts facts, String cluster) {
        String id = refusal.resource();
        Optional<Membership> of = fixes.contestedMember(id);
        if (of.isEmpty() || !refusal.is(Reason.Code.DUPLICATE_MEMBER)) {
            return refusal;
        }
        // Both volumes get the same hint, so that the table asks once.
        String choices = fixes.refusals().stream().map(Problem::resource).distinct().filter(each -> fixes.contestedMember(each).equals(of))
                .map(each -> choices(each, of.get(), facts, cluster)).collect(Collectors.joining());
        return Problem.error(Reason.Code.DUPLICATE_MEMBER, id, refusal.summary(), refusal.hint() + choices);
    }

    private String choices(String id, Membership of, Facts facts, String cluster) {
        TagFixes.ByHand named = new TagFixes.ByHand(id, of.etcd(), of.member());
        Proposal use = Proposals.ofTags(TagFixes.of(facts, cluster, scope().generation(), Set.of(named.etcd()), Optional.of(named)));
        Proposal giveUp = new Proposals(facts, cluster, List.of()).ofSpare(id);
        return choice("To use " + id + ", losing any later writes on the other volume", use)
                + choice("To use the other volume, retire " + id + " before you re-run fix-tags", giveUp);
    }

    private String choice(String purpose, Proposal proposal) {
        List<String> words = new ArrayList<>(proposal.words());
        if (invocation().given().containsKey("--inspect")) {
            words.add("--inspect");
        }
        return proposal.wouldChange() ? ". " + purpose + ": " + commands().withStore(words) : "";
    }

    private Outcome retire(Facts facts, String cluster) {
        Function<Facts, Proposal> planner = now -> new Proposals(now, cluster, List.of()).ofSpare(volume);
        Lookout lookout = new Lookout(session().queries(), facts, Set.of(volume));
        TagChanger tags = new TagChanger(lookout, new Ec2Writer(session().connection()));
        Proposal proposal = planner.apply(facts);
        return carryOut(proposal, planner, lookout, tags, ended -> {
            if (!ended.done().isEmpty()) {
                String name = proposal.plan().changes().get(0).after().get(OwnTags.RETIRED_BY);
                report().undo(commands().withStore(List.of("restore-volume", "--cluster", cluster, "--rollback", name)));
            }
        });
    }

    private RuntimeException refuseUnseen(Facts facts, String cluster) {
        Names volumes = new Names(new Clusters(facts).volumes(cluster).stream().map(Volume::id).toList());
        return refuse(List.of(Problem.error(ProblemCode.VOLUME_UNSEEN, volume, "the volume was not found in this region",
                "etcd volumes of " + CommandWords.quoted(cluster) + ": " + volumes.nearestInWords(volume))),
                commands().verify(cluster)).leavingDecision();
    }

    /** What proves the fixes, and what remains to be done. */
    private void tell(String cluster, Facts facts, TagFixes fixes, Ended ended) {
        if (!fixes.refusals().isEmpty()) {
            return;
        }
        evidence(fixes, facts);
        if (!ended.done().isEmpty()) {
            report().next(commands().verify(cluster));
        }
        rollBackLines(ended.done());
    }

    private TagFixes fixes(Facts facts, String cluster) {
        return TagFixes.of(facts, cluster, scope().generation(), scope().etcds(), byHand());
    }

    private Optional<TagFixes.ByHand> byHand() {
        return volume == null ? Optional.empty()
                : Optional.of(new TagFixes.ByHand(volume, scope().etcds().iterator().next(), member));
    }

    private void evidence(TagFixes fixes, Facts facts) {
        for (TagFixes.Fix fix : fixes.fixes()) {
            String id = fix.volume().id();
            report().add(new Problem(ProblemCode.EVIDENCE.word(), Problem.Severity.NOTE, id, fix.evidence(), ""));
            facts.holderOf(fix.volume()).ifPresent(node -> report().add(new Problem(ProblemCode.IN_USE_UNTIL_RESTART.word(),
                    Problem.Severity.NOTE, id, "the volume is attached to " + node.id()
                    + ", which reads the new tags when its etcd-manager next starts", "")));
        }
    }

    /** Command lines of the AWS CLI that roll the changes back, the last change first, for who trusts no script of ours then. */
    private void rollBackLines(List<PlannedChange> done) {
        for (int n = done.size() - 1; n >= 0; n--) {
            PlannedChange change = done.get(n);
            Map<String, String> added = new TreeMap<>(change.after());
            added.keySet().removeAll(change.before().keySet());
            rollBackLine("delete-tags", change.resource(), added);
            rollBackLine("create-tags", change.resource(), change.before());
        }
    }

    /** Tags are written as JSON, since in the AWS CLI's shorthand a comma would end a value. */
    private void rollBackLine(String call, String resource, Map<String, String> tags) {
        if (!tags.isEmpty()) {
            ArrayNode list = JsonNodeFactory.instance.arrayNode();
            new TreeMap<>(tags).forEach((key, value) -> list.addObject().put("Key", key).put("Value", value));
            report().undo("aws ec2 " + call + " --resources " + CommandWords.quoted(resource) + " --tags "
                    + CommandWords.quoted(list.toString()) + commands().awsOptions());
        }
    }

    private void count(Facts facts, TagFixes fixes) {
        report().count("volumes_read", facts.volumes().size());
        report().count("volumes_to_mend", fixes.fixes().size());
        report().count("volumes_to_fix", fixes.fixes().size());
        report().count("refusals", fixes.refusals().size());
    }

    public static void main(String[] args) {
        main(new FixTags(), args);
    }
}
