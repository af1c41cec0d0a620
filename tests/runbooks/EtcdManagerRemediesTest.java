package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import docs.RepositoryTest;

import node.PracticeCluster;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import practice.CommandRunner;
import practice.PracticeFixture;
import practice.Worlds;

import support.Checkout;
import support.EtcdManagers;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the runbooks say of cases that no page begins with, done on nodes that run the real
 * etcd-manager. Each test leaves a cluster that serves. The blocks come from the pages, so a page
 * that is changed is tried as it is.
 */
@Tag("nodes")
class EtcdManagerRemediesTest extends EtcdManagerNodes {
    private static final int KEYS = 60;

    /** The report of an export ends with the command that restores the backup. */
    private static final String RESTORED = "eval \"$next\"";

    private static Map<String, String> environment = Map.of();
    private static Path tools;
    private static int sessions;

    @BeforeAll
    static void tools_are_there() throws Exception {
        for (String tool : List.of("aws", "jq", "curl")) {
            assumeTrue(PracticeFixture.isInstalled(tool), tool + " is not installed");
        }
        tools = EtcdManagers.ctl(EtcdManagers.NEWEST, folder);
        PracticeCluster practice = cluster.orElseThrow();
        environment =
                new CommandRunner(
                                practice.cloud(),
                                Worlds.named("three-masters"),
                                practice.environment(Worlds.CLUSTER))
                        .settings();
    }

    /** The output of the last command. Every command must end with 0. */
    private static String typed(String... commands) throws Exception {
        List<String> all =
                new ArrayList<>(
                        List.of(
                                "PATH=" + tools + ":$PATH",
                                ". runbooks/commands.sh && . tests/rehearsal/incidents/.incident",
                                "A=$(nodes eu-central-1a) NODES=$(nodes)"));
        all.addAll(List.of(commands));
        List<List<String>> answers =
                RunbookShell.run(
                                all,
                                environment,
                                Files.createDirectory(folder.resolve("session-" + ++sessions)))
                        .answers();
        for (int n = 0; n < answers.size(); n++) {
            String answer = String.join("\n", answers.get(n));
            assertFalse(answer.contains("[exit "), all.get(n) + "\n" + answer);
        }
        return String.join("\n", answers.get(all.size() - 1)).strip();
    }

    /** The block of a page that holds these words. */
    private static String block(String page, String words) {
        String text = RepositoryTest.read(Checkout.root().resolve("runbooks/" + page));
        Matcher block =
                Pattern.compile("```shell\n([^`]*" + Pattern.quote(words) + "[^`]*)```")
                        .matcher(text);
        assertTrue(block.find(), page + " has no block with " + words);
        return block.group(1);
    }

    /**
     * New keys and certificates are in the memory of the kernel for half a minute. On a copy of the
     * volume they are empty, although the data is intact. The test empties them itself, because the
     * kernel may write the first key before the last one is generated.
     */
    @Test
    void members_copied_right_after_their_keys_were_written_start_once_these_are_removed()
            throws Exception {
        typed(
                "on_node $A etcdctl put /registry/namespaces/shop in-the-first-minute",
                "for member in a b c; do on_volume $member"
                        + " 'truncate -s 0 pki/*/peers/me.* pki/*/clients/server.* && sync -f .'; done",
                // Other tests restore from S3. No set is whole until the next backup.
                "./jbang snapshot-all --set first-minute || [ $? = 21 ]",
                "stop_etcd $NODES",
                "for member in a b c; do delete_volume main $member; done",
                "./jbang restore-volume --etcd main --set first-minute --inspect --yes",
                "for node in $NODES; do on_node $node ': >/var/log/etcd.log'; done",
                "start_etcd $NODES",
                "wait_until 300 on_any_node 'grep \"unable to parse private key\""
                        + " /var/log/etcd.log'",
                "find_empty() { for node in $NODES; do on_node $node 'find /mnt -path \"*/pki/*\""
                        + " -empty -name \"me.*\"'; done; }",
                "find_empty | grep 'me.key$' && find_empty | grep 'me.crt$'",
                block("volumes-not-mounted.md", "remove_empty_keys").strip(),
                "wait_until 300 on_any_node 'etcdctl get /registry/namespaces/shop | grep minute'",
                "./jbang restore-volume --etcd main --set first-minute --inspect --stage rest --yes",
                "until wait_until 30 same_data $NODES; do for node in $NODES; do on_node $node"
                        + " remove_empty_keys; done; done",
                "start_api_servers $NODES",
                "ETCD=events wait_until 300 same_data $NODES");
    }

    /** What the page warns of, and the way out that it names. */
    @Test
    void without_its_keys_an_etcd_refuses_every_client_until_etcd_manager_starts_anew()
            throws Exception {
        String page =
                RepositoryTest.read(Checkout.root().resolve("runbooks/volumes-not-mounted.md"));
        Matcher wayOut = Pattern.compile("`on_node i-\\.\\.\\. (end_pods [a-z-]+)`").matcher(page);
        assertTrue(wayOut.find(), "the page names no way out");
        typed(
                "on_node $A 'rm -r /mnt/master-*/pki'",
                "! ETCD=events on_node $A etcdctl --command-timeout 5s get /registry/",
                "on_node $A " + wayOut.group(1),
                "ETCD=events wait_until 300 same_data $NODES",
                "wait_until 300 same_data $NODES");
    }

    /**
     * It reads the tag once. So the command that corrects the tag also prints how it reads anew.
     */
    @Test
    void a_member_with_the_tag_of_another_one_comes_back_by_the_printed_lines() throws Exception {
        String wrong = "'[{\"Key\":\"k8s.io/etcd/main\",\"Value\":\"x/a,b,c\"}]'";
        typed(
                "aws ec2 create-tags --resources $(volume_of main a) --tags " + wrong,
                "on_node $A end_pods etcd-manager-main",
                "wait_until 120 eval '! on_node $A etcdctl endpoint health'",
                "write_for_an_hour",
                "./jbang fix-tags --etcd main --yes --report \"$EVIDENCE/fixed.json\"",
                "next=$(jq -r '.next[0]' \"$EVIDENCE/fixed.json\")",
                "case $next in *' restart_etcd '*) ;; *) echo \"$next\"; false ;; esac",
                "eval \"$next\"",
                "same_data $NODES | grep '3 members'");
    }

    /**
     * The container of etcd events was started after main's volume was mounted, and has a copy of
     * the mount.
     */
    @Test
    void etcd_is_stopped_and_its_volume_detached_also_where_another_container_holds_the_mount()
            throws Exception {
        typed(
                "on_node $A end_pods etcd-manager-events",
                "wait_until 300 on_node $A 'grep -q \"/master-'$(volume_of main a)' \""
                        + " /proc/$(pgrep -f cluster-name=etcd-events | head -n 1)/mounts'",
                "stop_etcd $A",
                "stop_etcd $A",
                "write_for_an_hour",
                "start_etcd $A && start_api_servers $A",
                "start_etcd $A",
                "wait_until 300 same_data $NODES",
                "ETCD=events wait_until 300 same_data $NODES");
    }

    /**
     * A restore command names the exact etcd of its day. Where nodes lack it, etcd-manager moves
     * the data of all members away and fails, again and again, whatever the spec says by then.
     */
    @Test
    void a_restore_that_has_begun_and_fails_gives_back_every_write() throws Exception {
        // etcd-manager deletes old backups whenever it takes a new one.
        String backup = Instant.now().truncatedTo(ChronoUnit.SECONDS) + "-000002";
        String said =
                typed(
                        "export BACKUPS=$(backup_store) BACKUP=" + backup + " REPORT=$(mktemp)",
                        "on_node $A etcdctl put /registry/namespaces/shop saved",
                        "on_node $A save_data | gzip | aws s3 cp - $BACKUPS/$BACKUP/etcd.backup.gz",
                        "aws s3 cp $BACKUPS/control/etcd-cluster-spec - | jq '{etcdVersion,"
                                + " timestamp: \"1\", clusterSpec: .}' | aws s3 cp -"
                                + " $BACKUPS/$BACKUP/_etcd_backup.meta",
                        "on_node $A etcdctl put /registry/namespaces/late after-the-backup",
                        "version=$(aws s3 cp $BACKUPS/control/etcd-cluster-spec - | jq -r"
                                + " .etcdVersion)",
                        "ctl() { etcd-manager-ctl --backup-store=$BACKUPS \"$@\"; }",
                        "ctl --etcd-version=3.5.99 configure-cluster && ctl restore-backup $BACKUP",
                        "ctl --etcd-version=$version configure-cluster",
                        "for node in $NODES; do on_node $node end_pods etcd-manager-main; done",
                        "wait_until 300 on_node $A 'grep \"3.5.99.* not supported\""
                                + " /var/log/etcd.log'",
                        "pause_etcd $NODES && on_nodes ': >/var/log/etcd.log' $NODES",
                        "cancel_restore $BACKUP 2>&1 | grep 'DO NOT START ETCD: its data'",
                        "on_nodes noted_volumes $NODES | grep unfinished",
                        "./jbang snapshot-all --quiet --set moved-away",
                        export("moved-away"),
                        RESTORED,
                        "for node in $NODES; do on_node $node pgrep -x kube-apiserver || exit;"
                                + " done",
                        "on_node $A etcdctl get --print-value-only --prefix"
                                + " /registry/namespaces/");
        assertEquals("after-the-backup\nsaved", said);
        typed("wait_until 300 same_data $NODES");
    }

    @Test
    void etcd_events_is_restored_by_itself_and_shows_its_own_keys() throws Exception {
        String shown =
                typed(
                        "export ETCD=events",
                        "on_node $A etcdctl put /registry/events/default/shop.1 started",
                        "for node in $NODES; do on_node $node sync; done",
                        "./jbang snapshot-all --set with-events || [ $? = 21 ]",
                        "write_for_an_hour events",
                        "stop_etcd $NODES",
                        "delete_volume events b; delete_volume events c",
                        "./jbang restore-volume --etcd events --set with-events --inspect --yes",
                        "start_etcd $NODES",
                        "wait_until 300 on_node $A etcdctl get --prefix --keys-only /registry/",
                        "./jbang restore-volume --etcd events --set with-events --inspect --stage rest --yes",
                        "wait_until 300 same_data $NODES",
                        "start_api_servers $NODES",
                        "on_node $A etcdctl get --prefix --keys-only /registry/");
        assertEquals("/registry/events/default/shop.1", shown);
    }

    @Test
    void blank_volumes_form_etcd_events_only_without_the_marker_of_events() throws Exception {
        String log =
                typed(
                        "export ETCD=events",
                        "stop_etcd $NODES",
                        "for member in a b c; do delete_volume events $member && blank_volume"
                                + " $member events; done",
                        "on_node $A ': >/var/log/etcd-events.log'",
                        "start_etcd $NODES",
                        "wait_until 300 on_node $A 'grep \"etcd has 0 members registered\""
                                + " /var/log/etcd-events.log'");
        assertTrue(log.contains("must issue restore-backup command to proceed"), log);
        typed(block("manual-restore.md", "aws s3 rm"), "wait_until 300 same_data $NODES");
    }

    /** Quorum is lost, one volume is left, and what we made of it brings every key back. */
    @Test
    void etcd_manager_restores_every_key_from_the_only_volume_that_is_left() throws Exception {
        String values =
                typed(
                        "export BACKUPS=$(backup_store) REPORT=$(mktemp)",
                        "for n in $(seq " + KEYS + "); do etcdctl put /registry/n/$n v$n; done",
                        "write_for_an_hour",
                        "lose b c",
                        // A member that starts without a quorum answers nobody.
                        "on_node $A end_pods etcd-manager-main",
                        "wait_until 300 on_node $A find_etcd",
                        "save_members $A && tar -tf $EVIDENCE/$A-main.tar | grep member/snap/db",
                        "./jbang snapshot-all --quiet --set left || [ $? = 21 ]",
                        export("left"),
                        "blank_volume b && blank_volume c",
                        RESTORED,
                        "etcdctl get --prefix --print-value-only /registry/n/");
        assertEquals(
                KEYS,
                values.lines().filter(value -> value.matches("v\\d+")).distinct().count(),
                values);
    }

    /**
     * Makes a backup of a set. The trashcans hold older data, and then the command asks what is
     * meant.
     */
    private static String export(String set) {
        return "./jbang inspect-snapshot --set "
                + set
                + " --etcd main --export \"$BACKUPS\" --yes --report \"$REPORT\" || [ $? = 20 ];"
                + " until next=$(jq -r '.next[0]' \"$REPORT\") && echo \"$next\" | grep"
                + " restore_backup; do eval \"$next\" || break; done";
    }
}
