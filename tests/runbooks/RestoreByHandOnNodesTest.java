package runbooks;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.StateStore;

import runbooks.RunbookPage.Block;

import support.EtcdManagers;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Follows kops' page on backups with the real etcd-manager, and then what the scripts print. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("nodes")
class RestoreByHandOnNodesTest {
    /** Does what each report names next: a command, or the commands of a runbook section. */
    private static final String FOLLOW =
            """
            follow() {
              line=$1 check='./jbang verify-quorum-volumes'
              for _ in $(seq 40); do
                echo "> $line"
                ETCDS=$(echo "$line" | grep -owE 'main|events' | sort -u | xargs)
                case $line in
                  *'Read the volumes:'*)
                    ./jbang snapshot-all --keep-for 30d >/dev/null
                    line="$check --inspect" && continue ;;
                  *'A spare volume is attached:'*)
                    volume=$(echo "$line" | grep -oE 'vol-[0-9a-f]+')
                    line="./jbang fix-tags --retire --volume $volume --inspect"
                    eval "$(eval "$line" | jq -r '.next[] | select(test("stop_etcd"))')" && continue ;;
                  *'4. Start the quorum:'*) each_etcd start_quorum $(running_nodes) ;;
                  *'6. Start all members:'*) each_etcd start_all $(running_nodes) ;;
                  '' | '# '*) echo "Ended: $(echo "$report" | jq -r .outcome) $line" && return ;;
                  *commands.sh*) eval "$line" ;;
                  *)
                    report=$(eval "$line")
                    line=$(echo "$report" | jq -r '.next[0] // empty') && continue ;;
                esac </dev/null
                line=$check
              done
              return 1
            }\
            """;

    private static final String RECOVER =
            "./jbang recover -o table --yes --plan \"$(./jbang recover | jq -r .plan_id)\"";

    @TempDir private Path folder;
    private final List<Block> blocks = new ArrayList<>();

    private void type(String command, String... expected) {
        List<RunbookPage.Command> commands = List.of(new RunbookPage.Command(0, command));
        blocks.add(new Block(commands, 0, List.of(), List.of(expected)));
    }

    /** fix-tags completes the operator's restore. The others keep an old volume's later writes. */
    @ParameterizedTest(name = "{0}, {1} values, old volumes {2}, {3}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    a     | page  | deleted  | verify-quorum-volumes | false | false
                    a     | today | stripped | fix-tags              | true  | false
                    a,b,c | page  | stripped | fix-tags              | true  | false
                    a,b,c | today | stripped | verify-quorum-volumes | true  | true
                    a,b,c | page  | deleted  | recover               | true  | false
                    """)
    void the_cluster_ends_with_every_key(
            String members,
            String values,
            String oldVolumes,
            String command,
            boolean hasStateStore,
            boolean keepsLaterWrites)
            throws Exception {
        EtcdManagers.needs(EtcdManagers.NEWEST);
        type(". runbooks/commands.sh");
        if (hasStateStore) {
            type("export KOPS_STATE_STORE=" + StateStore.URL);
        }
        if (command.equals("recover")) {
            type(RECOVER);
        } else {
            type(FOLLOW);
            type("follow './jbang " + command + "'", "Ended: healthy ...");
        }
        type("wait_until 300 same_data $(nodes) && ETCD=events wait_until 300 same_data $(nodes)");
        type("etcdctl get /registry/namespaces/shop --print-value-only", "before the snapshots");
        type(
                "echo $(etcdctl get /registry/pods/ --prefix --keys-only | grep -c .) pods",
                "100 pods");
        if (keepsLaterWrites) {
            type(
                    "etcdctl get /registry/namespaces/too-late --print-value-only",
                    "after the snapshots");
        }
        type("./jbang verify-quorum-volumes -o table", "HEALTHY ...");
        String world = members.equals("a") ? "single-master" : "three-masters";
        String incident =
                String.join(
                        " ",
                        "tests/rehearsal/incidents/restored-by-hand.sh",
                        members,
                        values,
                        oldVolumes);
        String name = String.join("-", "by-hand", world, values, command);
        RunbookTest.follow(
                new RunbookPage.Part(name, 0, world, "etcd-manager", "3.5", incident, blocks),
                Site.SAMPLE,
                folder);
    }
}
