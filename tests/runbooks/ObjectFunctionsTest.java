package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import node.Programs;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import support.Processes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs the functions of restore-objects.md, and pastes what they print, with stubs for kubectl and
 * the AWS CLI. RestoreObjectsTest has the real programs.
 */
@Tag("ci")
class ObjectFunctionsTest {
    private static final String FIXTURES =
            """
            include "objects";
            def object($apiVersion; $kind; $name):
                {$apiVersion, $kind, metadata: {$name, namespace: "shop", uid: "uid-\\($name)", resourceVersion: "1\\($name)"}};
            def database($name): object("example.com/v1"; "Database"; $name);
            def with_status: .status = {phase: "old"};
            def owned_by($owner):
                .metadata.ownerReferences = [$owner | {apiVersion, kind, name: .metadata.name, uid: "former"}];
            def secret: object("v1"; "Secret"; "key");
            def workload: object("apps/v1"; "StatefulSet"; "db");
            def claim: object("v1"; "PersistentVolumeClaim"; "data") + {spec: {volumeName: "pv"}, status: {phase: "Bound"}};
            def volume($volumeHandle): {apiVersion: "v1", kind: "PersistentVolume", metadata: {name: "pv", resourceVersion: "1"},
                spec: {csi: {driver: "ebs.csi.aws.com", $volumeHandle}, nodeAffinity: {required: {nodeSelectorTerms: [
                    {matchExpressions: [{key: "topology.kubernetes.io/zone", operator: "In", values: ["eu-central-1a"]}]}]}}}};
            def ebs($VolumeId; $zone; $State; $cluster):
                {$VolumeId, AvailabilityZone: "eu-central-1\\($zone)", $State, Tags: [{Key: "KubernetesCluster", Value: ($cluster | values)}]};
            def snapshot($SnapshotId; $StartTime; $State): {$SnapshotId, $StartTime, $State, VolumeId: "vol-01d"};
            """;

    /** The claim's original volume is vol-01d, and vol-0a can replace it. */
    private static final String ACCOUNT =
            """
            "k8s.mycompany.tld" as $ours | {
                Volumes: [ebs("vol-0a"; "a"; "available"; $ours), ebs("vol-0b"; "b"; "available"; $ours), ebs("vol-0c"; "a"; "available"; null),
                    ebs("vol-0d"; "a"; "in-use"; $ours), ebs("vol-0e"; "a"; "error"; $ours),
                    ebs("vol-1b"; "b"; "available"; $ours) + {SnapshotId: "snap-01"}, ebs("vol-0f"; "a"; "available"; "$(touch ran)")],
                Snapshots: [snapshot("snap-02"; "2026-02"; "completed"), snapshot("snap-01"; "2026-01"; "completed"),
                    snapshot("snap-03"; "2026-03"; "pending")]
            }
            """;

    private static final String AWS =
            """
            [ -z "${EC2_ERROR:-}" ] || { printf '\\n%s\\n' "$EC2_ERROR" >&2 && exit 254; }
            case $2 in
                describe-*) cat "${0%/*}/account.json" ;;
                *) echo "aws $*" >>"$CALLS" && echo vol-0a ;;
            esac
            """;

    /** It serves cluster.json, and records writes. A write that names $CONFLICT fails. */
    private static final String KUBECTL =
            """
            objects() { filter=$1 && shift && jq -L runbooks "$@" "include \\"objects\\"; .[] | select($filter)" "${0%/*}/cluster.json"; }
            for last; do :; done
            case $* in
                'config current-context') echo "${CONTEXT:-admin}" ;;
                'get namespace kube-system'*) [ -n "${CLUSTER_UID-same}" ] && echo "${CLUSTER_UID-same}" ;;
                get*namespace/*) exit 1 ;;
                'get -f '*) [ -s "$3" ] && objects 'id | IN($wanted[] | id)' --slurpfile wanted "$3" ;;
                get*' -- '*)
                    [ -z "${OWNER_ERROR:-}" ] || { echo "$OWNER_ERROR" >&2 && exit 1; }
                    objects 'id == $id' --arg id "$last"
                    ;;
                get*) echo '{}' ;;
                *"${CONFLICT:-none}"*) echo 'Error from server (Conflict)' >&2 && exit 1 ;;
                *' -' | */dev/stdin) printf '%s\\n' "$* $(jq -c .)" >>"$CALLS" ;;
                *) printf '%s\\n' "$*" >>"$CALLS" ;;
            esac
            """;

    private static final String READER =
            """
            COPY=$INCIDENTS/copy
            step() { restore_objects "$@" >"$COPY/printed"; }
            paste_after() { eval "$(grep -F -A 1 "$1" "$COPY/printed" | sed -n '2{s/^#//;p;}')"; }
            """;

    private static final String CREATE_VOLUME =
            "RESTORED_VOLUME=$(aws ec2 create-volume --snapshot-id %s --availability-zone"
                    + " eu-central-1a ";

    @TempDir private Path folder;
    private StubShell shell;

    @BeforeEach
    void prepare() throws Exception {
        assumeTrue(Programs.onPath("jq").isPresent(), "install jq");
        shell = new StubShell(folder);
        Files.createDirectory(folder.resolve("copy"));
        shell.program("aws", AWS);
        shell.program("kubectl", KUBECTL);
        shell.program("copy/kubectl", "echo same");
        Files.writeString(
                folder.resolve("copy/resources"),
                """
                secrets v1 true Secret
                persistentvolumeclaims v1 true PersistentVolumeClaim
                statefulsets apps/v1 true StatefulSet
                """);
        write("account.json", ACCOUNT);
    }

    private void write(String file, String program) throws Exception {
        Files.writeString(folder.resolve("fixture.jq"), FIXTURES + program);
        Processes.Ended ended = run("sh", "jq -L runbooks -nf \"$INCIDENTS/fixture.jq\"");
        assertEquals(0, ended.code(), ended.err());
        Files.writeString(folder.resolve(file), ended.out());
    }

    private void given(String selected, String live) throws Exception {
        write("cluster.json", "[" + live + "]");
        write(
                "copy/objects.json",
                """
                [%s] | selection(false; "Database.example.com databases.example.com {}" | definitions; [volume("vol-01d")] | by_id)
                    + {unread: "", namespace: "shop", named: []}
                """
                        .formatted(selected));
    }

    private Processes.Ended run(String name, String script)
            throws IOException, InterruptedException {
        assumeTrue(Programs.onPath(name).isPresent(), "install " + name);
        return shell.run(name + " -c", READER + script);
    }

    private static void assertEnds(int code, String text, Processes.Ended ended) {
        assertEquals(code, ended.code(), ended.toString());
        assertTrue((ended.out() + ended.err()).contains(text), text + " is not in " + ended);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    unset RESTORED_VOLUME      | is not set                       | --snapshot-id snap-02 --availability-zone eu-central-1a
                    RESTORED_VOLUME=vol-0b     | but must be in eu-central-1a     | --snapshot-id snap-02 --availability-zone eu-central-1a
                    RESTORED_VOLUME=vol-1b     | but must be in eu-central-1a     | --snapshot-id snap-01 --availability-zone eu-central-1a
                    RESTORED_VOLUME=snap-01    | is a snapshot                    | --snapshot-id snap-01 --availability-zone eu-central-1a
                    RESTORED_VOLUME=vol-09     | does not exist                   | create-volume
                    RESTORED_VOLUME='vol-0*'   | is not the id of an EBS volume   | create-volume
                    RESTORED_VOLUME=vol-0c     | lacks the tag                    | create-tags --resources vol-0c
                    RESTORED_VOLUME=vol-0d     | is attached                      | create-volume
                    RESTORED_VOLUME=vol-0e     | is in the state error            | create-volume
                    RESTORED_VOLUME=vol-0f     | to the cluster '$(touch ran)'    | create-volume
                    export EC2_ERROR=Denied RESTORED_VOLUME=vol-09 | could not be checked in EC2: 'Denied' | describe-volumes
                    """)
    void an_unusable_volume_is_refused_with_a_command(String values, String reason, String command)
            throws Exception {
        given("claim", "");

        Processes.Ended ended = run("sh", "step; " + values + "; paste_after 'use a restored'");

        assertEnds(1, reason, ended);
        assertTrue(
                ended.err().lines().anyMatch(l -> l.startsWith("Try: ") && l.contains(command)),
                ended.err());
        assertEquals("", shell.calls());
    }

    @ParameterizedTest
    @ValueSource(strings = {"sh", "bash", "zsh"})
    void the_printed_commands_restore_the_newest_snapshot_in_the_zone_of_the_claim(String name)
            throws Exception {
        given("claim", "");

        Processes.Ended ended =
                run(
                        name,
                        """
                        step; cat "$COPY/printed"; paste_after 'create a volume' && paste_after 'use a restored'
                        """);

        assertEnds(0, CREATE_VOLUME.formatted("snap-02"), ended);
        assertTrue(shell.calls().contains("Value=k8s.mycompany.tld}"), shell.calls());
        assertTrue(shell.calls().contains("\"volumeHandle\":\"vol-0a\""), shell.calls());
    }

    @Test
    void an_original_volume_that_still_exists_is_offered() throws Exception {
        given("claim", "");
        write("account.json", "{Volumes: [ebs(\"vol-01d\"; \"a\"; \"in-use\"; null)]}");

        Processes.Ended ended =
                run("sh", "step; paste_after 'take the original' && paste_after 'use a restored'");

        assertEnds(0, "", ended);
        assertTrue(shell.calls().contains("\"volumeHandle\":\"vol-01d\""), shell.calls());
    }

    @Test
    void snapshots_that_cannot_be_listed_are_not_reported_as_missing() throws Exception {
        given("claim", "");

        Processes.Ended ended = run("sh", "export EC2_ERROR=Denied; restore_objects");

        assertEnds(1, "Its snapshots could not be listed: 'Denied'", ended);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    vol-0a  | ''     | 0 | 1 of 1 objects match
                    vol-0d  | ''     | 0 | 1 of 1 objects match
                    vol-0b  | ''     | 1 | is in eu-central-1b, but must be in eu-central-1a
                    snap-01 | ''     | 1 | is a snapshot
                    vol-01d | ''     | 1 | does not exist
                    vol-0a  | Denied | 1 | could not be checked in EC2
                    """)
    void a_bound_claim_matches_only_if_EC2_confirms_its_volume(
            String handle, String error, int code, String text) throws Exception {
        given("claim", "claim, volume(\"%s\")".formatted(handle));

        Processes.Ended ended = run("sh", "export EC2_ERROR=" + error + "; restore_objects");

        assertEnds(code, text, ended);
        assertEquals(code == 0, ended.out().contains("1 of 1"), ended.out());
    }

    @Test
    void a_wrong_volume_holds_back_the_workload_and_is_retained_when_it_is_discarded()
            throws Exception {
        given("claim, workload", "claim, volume(\"vol-0b\")");

        assertEnds(0, "", run("sh", "step --yes; paste_after 'DELETE the claim'"));

        List<String> calls = shell.calls().lines().toList();
        assertEquals(4, calls.size(), calls.toString());
        assertTrue(calls.get(0).contains("\"Retain\""), calls.toString());
        assertTrue(calls.get(3).startsWith("delete persistentvolume/pv"), calls.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"claim", "secret"})
    void an_object_is_linked_to_an_owner_that_is_not_selected(String object) throws Exception {
        given(
                object + " | owned_by(database(\"pg\"))",
                object + ", database(\"pg\"), volume(\"vol-0a\")");

        assertEnds(0, "", run("sh", "! step && paste_after 'Run these commands'"));

        assertTrue(shell.calls().contains("\"name\":\"pg\",\"uid\":\"uid-pg\""), shell.calls());
    }

    @Test
    void a_Secret_is_created_with_the_link_to_its_live_owner() throws Exception {
        given("secret | owned_by(database(\"pg\"))", "database(\"pg\")");

        run("sh", "step --yes");

        assertTrue(shell.calls().matches("(?s)create .*\"uid\":\"uid-pg\".*"), shell.calls());
    }

    @Test
    void a_claim_is_not_linked_before_its_owner_has_its_status() throws Exception {
        given(
                "(claim | owned_by(database(\"pg\"))), (database(\"pg\") | with_status)",
                "claim, database(\"pg\"), volume(\"vol-0a\")");

        Processes.Ended ended = run("sh", "restore_objects");

        assertEnds(1, "which needs its status first", ended);
        assertFalse(ended.out().contains("ownerReferences"), ended.out());
    }

    @ParameterizedTest
    @ValueSource(strings = {"workload", "object(\"v1\"; \"Pod\"; \"db-0\")"})
    void a_claim_is_not_linked_to_a_StatefulSet_or_a_Pod(String owner) throws Exception {
        given("claim | owned_by(%s)".formatted(owner), "claim, volume(\"vol-0a\"), " + owner);

        assertEnds(0, "1 of 1", run("sh", "restore_objects"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    Forbidden                                | 1 | its owner, which could not be read
                    the server doesn't have a resource type  | 0 | 1 of 1
                    """)
    void an_owner_that_cannot_be_read_is_not_taken_for_gone(String error, int code, String text)
            throws Exception {
        given("secret | owned_by(database(\"pg\"))", "secret");

        assertEnds(code, text, run("sh", "export OWNER_ERROR=\"" + error + "\"; restore_objects"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    secret + {data: {a: "old"}}            ; secret                       ; OVERWRITE
                    secret                                 ; secret + {immutable: true}   ; DELETE
                    secret | owned_by(database("pg"))      ; secret, database("pg")       ; Run these
                    claim                                  ; claim | .spec.volumeName = "x" ; DELETE
                    database("pg") | with_status           ; database("pg")               ; restore its status
                    """)
    void a_conflict_ends_with_a_command(String selected, String live, String choice)
            throws Exception {
        given(selected, live);

        Processes.Ended ended =
                run("sh", "export CONFLICT=patch; step; paste_after '" + choice + "'");

        assertEnds(1, "(Conflict)\nTry: restore_objects\n", ended);
        assertEquals("", shell.calls());
    }

    @Test
    void keeping_the_only_selected_object_ends_the_procedure() throws Exception {
        given("secret + {data: {a: \"old\"}}", "secret");

        Processes.Ended ended = run("sh", "step; paste_after 'keep the'; restore_objects --yes");

        assertEnds(0, "Nothing is left to restore", ended);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sh", "bash", "zsh"})
    void one_choice_restores_every_missing_status_of_a_kind_even_after_a_conflict(String name)
            throws Exception {
        given(
                "database(\"busy\", \"one\", \"rewritten\", \"two\") | with_status",
                "database(\"busy\", \"one\", \"two\"), database(\"rewritten\") + {status: {a: 1}}");

        Processes.Ended ended =
                run(name, "export CONFLICT=busy; step; step; paste_after 'restore its status'");

        assertEnds(1, "Try: restore_objects", ended);
        String patch =
                """
                patch database.example.com %1$s -n shop --subresource status --type merge --patch-file /dev/stdin \
                {"status":{"phase":"old"},"metadata":{"resourceVersion":"1%1$s"}}
                """;
        assertEquals(patch.formatted("one") + patch.formatted("two"), shell.calls());
    }

    @Test
    void one_choice_keeps_every_object_of_a_kind_without_its_status() throws Exception {
        given("database(\"one\", \"two\") | with_status", "database(\"one\", \"two\")");

        assertEnds(0, "2 of 2", run("sh", "step; paste_after ': keep'; restore_objects"));
    }

    @Test
    void nothing_is_created_in_another_cluster_until_the_reader_chooses_that() throws Exception {
        given("secret", "");

        Processes.Ended ended = run("sh", "export CLUSTER_UID=other; restore_objects --yes");

        assertEnds(1, "Try: kubectl config use-context k8s.mycompany.tld", ended);
        assertEquals("", shell.calls());
        String accept =
                "export CLUSTER_UID=other; restore_objects >\"$COPY/printed\" 2>&1; paste_after anyway";
        assertEnds(1, "secret/key created", run("sh", accept + "; restore_objects --yes"));
    }

    @ParameterizedTest
    @CsvSource({
        "CLUSTER_UID=reset CONTEXT=k8s.mycompany.tld, 1 of 1",
        "CLUSTER_UID=, it is unknown whether kubectl reaches"
    })
    void a_reset_cluster_or_a_user_of_one_namespace_is_not_refused(String values, String text)
            throws Exception {
        given("secret", "secret");

        assertEnds(0, text, run("sh", "export " + values + "; restore_objects --yes"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"''", "night-1 no-such-file"})
    void a_wrong_value_leaves_the_earlier_copy_open(String arguments) throws Exception {
        String script =
                """
                export TMPDIR=$INCIDENTS; COPY=$(mktemp -d "$TMPDIR/etcd-ops-1-copy.XXXXXX") && : >"$COPY/open"
                ! open_copy %s && [ -e "$COPY/open" ]
                """;

        assertEnds(0, "still open", run("sh", script.formatted(arguments)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"sh", "bash", "zsh"})
    void without_kops_a_backup_is_kept_without_an_error_of_the_shell(String name) throws Exception {
        String script =
                "(KOPS_STATE_STORE=s3://b PATH=$INCIDENTS && keep_backup '' 2026-12-30T09:15:00Z-1)";

        Processes.Ended ended = run(name, script);

        assertEnds(0, "kept as", ended);
        assertFalse(ended.err().contains("not found"), ended.err());
    }
}
