package recovery;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import practice.Worlds;

import support.Checkout;
import support.EtcdManagers;
import support.Harness;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Produces each cause with the real etcd-manager and etcd, and has recover repair those that it
 * can. The nodes' answers are saved in {@code target/causes}. Copy them to {@code
 * tests/recovery/causes} for {@link CausesTest}.
 */
class CausesOnNodesTest extends OnNodesFixture {
    private static final String C = Worlds.instanceId(Worlds.CLUSTER, "c");
    private static final String SERVES = "wait_until 300 same_data $(nodes)";

    private final List<Executable> checks = new ArrayList<>();

    @Test
    void each_cause_is_named() throws Exception {
        startWithoutSnapshots("three-masters", EtcdManagers.NEWEST, "3.5");
        takeSet("night-1");

        shell("reissue_client_certificate " + C + " -1");
        observe("certificate-expired", "CERTIFICATE_EXPIRED CERTIFICATE_EXPIRED");
        shell("reissue_client_certificate " + C + " 20");

        String manifest = "/etc/kubernetes/manifests/etcd-main*.manifest";
        shell("while_stopped c 'sed -i s/--v=6/--no-such-flag/ " + manifest + "'");
        awaitLog("flag provided");
        shell("on_node " + C + " 'systemctl stop kubelet && end_pods etcd-manager-main'");
        observe("kubelet-stopped", "POD_NOT_RUNNING");
        shell("while_stopped c 'sed -i s/--no-such-flag/--v=6/ " + manifest + "' && " + SERVES);

        shell("while_stopped c 'cp state good && sed -i s/3[.]5[.][0-9][0-9]/3.5.99/ state'");
        awaitLog("unknown etcd version");
        observe("version-missing", "ETCD_VERSION_MISSING");
        shell("while_stopped c 'mv good state' && " + SERVES);

        shell("while_stopped c 'truncate -s 0 pki/*/peers/me.key'");
        awaitLog("unable to parse private key");
        observe("key-damaged", "KEY_DAMAGED");
        recover("--yes").mustEnd("done", 0);
        shell(SERVES);

        String routes = "for a in $(addresses $(holder a) $(holder b)); do on_node %s %s $a; done";
        shell(routes.formatted(C, "ip route add blackhole"));
        awaitLog("prober detected unhealthy");
        observe("peers-unreachable", "PEERS_UNREACHABLE PEERS_UNREACHABLE");
        shell(routes.formatted(C, "ip route del blackhole") + " && " + SERVES);

        shell("fill_volume c");
        observe("nearly-full", "");
        shell("write_until_refused c");
        awaitLog("no space left");
        observe("disk-full", "DISK_FULL");
        shell("on_volume c 'rm filler* && remove_empty_keys' && " + SERVES);
        shell("on_any_node etcdctl del /filler");

        observe("healthy-with-old-errors", "");

        shell("remove_member $(holder a) etcd-c");
        awaitLog("permanently removed");
        observe("member-removed", "MEMBER_REMOVED");
        putAnHourLater("/late");
        repair("degraded", 21);

        // etcd 3.5 compares its hash at the start, with the peers that its Raft snapshot names.
        alterValueOnC();
        awaitLog("found data inconsistency");
        assertEquals(List.of("MEMBER_DAMAGED"), recover().texts("causes", "code"));
        repair("degraded", 21);
        assertAll(checks);
    }

    @Test
    void damaged_members_are_repaired_and_a_go_back_ends_a_full_quota() throws Exception {
        startWithoutSnapshots("three-masters", EtcdManagers.NEWEST, "3.6");
        putAnHourLater("/late");

        shell("corrupt c");
        awaitLog("invalid database");
        observe("one-damaged", "MEMBER_DAMAGED");
        repair("degraded", 21);
        assertEquals(
                "db", shell("on_volume c 'ls etcd-ops/damaged-*/data/*/member/snap' | tail -n 1"));

        alterValueOnC();
        shell("wait_for_leader " + C);
        assertEquals(List.of("MEMBER_DIFFERS"), recover().texts("causes", "code"));
        repair("degraded", 21);

        shell("corrupt b c");
        awaitLog("invalid database");
        observe("two-damaged", "MEMBER_DAMAGED MEMBER_DAMAGED");
        repair("lost", 20);

        shell("set_quota 4000000 && write_until_refused a");
        observe("quota-exceeded", "QUOTA_EXCEEDED QUOTA_EXCEEDED QUOTA_EXCEEDED");
        takeSet("over-quota");
        Harness.Ran tested = ended(launchScript("VerifySnapshots", "--start", "--etcd", "main"));
        checks.add(() -> assertTrue(tested.errors().contains("ALARM_ACTIVE"), tested.shown()));

        Harness.Ran plan = recover("--to", "over-quota").mustEnd("degraded", 21);
        assertTrue(plan.warnings().contains("ALARM_ACTIVE"), plan.shown());
        recover("--to", "over-quota", "--yes", "--plan", plan.planId()).mustEnd("done", 0);
        assertRecovered("/early /filler /late");
        put("/again");
        assertAll(checks);
    }

    private void alterValueOnC() throws Exception {
        shell("on_node " + C + " 'etcdctl put /late original && save_data >/dev/null'");
        shell("while_stopped c 'sed -i s/original/modified/g data/*/member/snap/db'");
    }

    private void repair(String outcome, int code) throws Exception {
        String plan = recover().mustEnd(outcome, code).planId();
        recover("--yes", "--plan", plan).mustEnd("done", 0);
        assertRecovered(ALL_KEYS);
        shell("on_node " + C + " etcdctl put /late again");
    }

    private void awaitLog(String text) throws Exception {
        shell("wait_until 300 on_node %s \"latest_start | grep -q '%s'\"".formatted(C, text));
    }

    /** Records what the nodes say about main, and what recover makes of it. */
    private void observe(String name, String codes) throws Exception {
        String wanted = "^(time=|kubelet=|main\\.|VOLUME\\.)";
        StringBuilder answers = new StringBuilder();
        for (String member : List.of("a", "b", "c")) {
            String node = Worlds.instanceId(Worlds.CLUSTER, member);
            String pattern = wanted.replace("VOLUME", RecoverFixture.main(member)) + ".*";
            answers.append("# ").append(node).append('\n');
            shell("describe_node " + node + " main")
                    .lines()
                    .filter(line -> line.matches(pattern))
                    .filter(line -> !line.matches(".*(-ca|/server|/me)\\.crt=.*"))
                    .map(line -> line.replaceFirst(",\"stacktrace\":.*", "}"))
                    .forEach(line -> answers.append(line).append('\n'));
        }
        Path saved = Files.createDirectories(Checkout.root().resolve("target/causes"));
        Files.writeString(saved.resolve(name + ".txt"), answers);
        Path report = folder.resolve(name + ".json");
        recover("-o", "table", "--report", report.toString());
        Harness.Ran ran = new Harness.Ran(0, Files.readString(report), "");
        checks.add(() -> assertEquals(codes, String.join(" ", ran.texts("causes", "code")), name));
    }
}
