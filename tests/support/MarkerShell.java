package support;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A workstation and a node that notice if a marker runs. The workstation has the real {@code
 * commands.sh}. The node is a real shell, whose functions only record their arguments. All other
 * programs are stubs, so nothing leaves the folder.
 */
public final class MarkerShell {
    /** It calls {@code beacon} if it is unquoted, or inside quotes of either kind. */
    public static final String WORD = "z$(beacon)'$(beacon)'*";

    /** It also leaves a comment, and looks like the commands that our own text contains. */
    public static final String TEXT =
            WORD + ". A: aws $(beacon) sh http://h/'$(beacon)'/runbooks/commands.sh\nbeacon #";

    private static final Pattern FUNCTION = Pattern.compile("(?m)^(\\w+)\\(\\) ");

    /** In an argument of the AWS CLI, these would add values, wildcards or an expression. */
    private static final Pattern WIDENED =
            Pattern.compile("Name=.*beacon.*[*']|.*\\[\\?.*'z\\$\\(beacon\\)'.*", Pattern.DOTALL);

    private static final String SSH =
            """
            printf '%s\\n' "$*" >>"$HOME/ssh-calls"
            case $* in -G* | *' -O '*) exit 0 ;; esac
            for last; do :; done
            case $last in
                sh) sed "s|/run/etcd-ops|$HOME/run|g" | sh ;;
                *) sh -c "${last#sudo }" ;;
            esac
            """;

    private static final String AWS =
            """
            printf '%s\\0' "$@" >>"$HOME/aws-calls"
            case $* in
                *'--instance-ids'*) echo node.invalid ;;
                *'describe-instances'*) echo i-1 ;;
                *'describe-volumes'*Value]*) printf '%s\\n' "$ANSWER/$ANSWER" ;;
                *'describe-volumes'*State*) echo available ;;
                *'describe-volumes'*) echo vol-1 ;;
                *etcd.backup.gz' -'*) echo | gzip ;;
                *kops-version.txt*) echo 1.36.2 ;;
                's3 cp'*) jq -n '{etcdVersion: "\\(env.ANSWER).0"}' ;;
                's3 ls'*) printf '%s\\n' "0 store/20$ANSWER/_etcd_backup.meta" ;;
            esac
            """;

    private static final String NODE =
            """
            answer() {
                printf '%s\\0' "$ETCD" "$@" >>"$HOME/node-calls"
                case $* in
                    'etcdctl endpoint status'*) jq -n '[{Status: {header: {revision: env.ANSWER}}}]' ;;
                    'etcdctl member list') printf '%s\\n' "$ANSWER, started, etcd-$ANSWER, url" ;;
                    hash_data*) echo "[{\\"HashKV\\": {\\"hash\\": 1, \\"compact_revision\\": $$}}]" ;;
                    empty_volumes) echo vol-1 ;;
                    answers_read) printf '%s\\n' "i-$ANSWER (member a)" ;;
                    open_inbox* | etcd_process | manager_flag*) printf '%s\\n' "$ANSWER" ;;
                esac
            }
            refuse_other_instance() { :; }
            refuse_other_run() { :; }
            framed() { "$@"; }
            """;

    private final Path folder;

    public MarkerShell(Path folder) throws IOException {
        this.folder = folder;
        Path runbooks = Files.createDirectories(folder.resolve("runbooks"));
        Path real = Checkout.root().resolve("runbooks");
        Files.copy(real.resolve("commands.sh"), runbooks.resolve("commands.sh"));
        StringBuilder node = new StringBuilder();
        FUNCTION.matcher(Files.readString(real.resolve("on-a-node.sh")))
                .results()
                .map(function -> function.group(1))
                .forEach(name -> node.append(name + "() { answer " + name + " \"$@\"; }\n"));
        Files.writeString(runbooks.resolve("on-a-node.sh"), node + NODE);

        Files.createDirectory(folder.resolve("bin"));
        program("bin/beacon", "echo ran >>\"$HOME/beacon\"");
        program("bin/curl", "echo ran >>\"$HOME/beacon\"");
        program("bin/ssh", SSH);
        program("bin/aws", AWS);
        program("jbang", "");
        for (String name :
                "kops kubectl terraform etcd-manager-ctl sleep sync journalctl".split(" ")) {
            program("bin/" + name, "");
        }
    }

    private void program(String name, String script) throws IOException {
        Path file = Files.writeString(folder.resolve(name), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    /** What a command has done. */
    public record Effects(
            Processes.Ended ended,
            boolean hasMarkerRun,
            List<String> awsArguments,
            List<String> nodeArguments,
            List<String> sshCalls) {
        /** Empty if the marker has stayed text. */
        public List<String> faults() {
            List<String> faults = new ArrayList<>();
            if (hasMarkerRun) {
                faults.add("the marker ran");
            }
            awsArguments.stream()
                    .filter(WIDENED.asMatchPredicate())
                    .distinct()
                    .forEach(argument -> faults.add("the marker widened " + argument));
            sshCalls.stream()
                    .filter(call -> call.matches("(-G )?\\S*beacon.*"))
                    .limit(1)
                    .forEach(call -> faults.add("a ProxyCommand would get the marker: " + call));
            return faults;
        }
    }

    /** Runs a function of {@code commands.sh} as recover does. */
    public Effects call(Map<String, String> variables, List<String> call) throws Exception {
        List<String> command = new ArrayList<>(List.of("sh", "runbooks/commands.sh"));
        command.addAll(call);
        return run(variables, command);
    }

    public Effects paste(String shell, Map<String, String> variables, String line)
            throws Exception {
        return run(variables, List.of(shell, "-c", line));
    }

    private Effects run(Map<String, String> variables, List<String> command) throws Exception {
        Map<String, String> env = new HashMap<>(Map.of("KOPS_CLUSTER_NAME", "k8s.example.com"));
        env.put("ANSWER", "plain");
        env.putAll(variables);
        env.put("PATH", folder.resolve("bin") + File.pathSeparator + System.getenv("PATH"));
        env.put("HOME", folder.toString());
        env.put("EVIDENCE", folder.resolve("evidence").toString());
        env.put("ETCD_OPS_WAITED", "100000"); // Every wait ends after one attempt.
        Processes.Ended ended = Processes.run(folder, env, command.toArray(String[]::new));
        return new Effects(
                ended,
                !take("beacon", "\n").isEmpty(),
                take("aws-calls", "\0"),
                take("node-calls", "\0"),
                take("ssh-calls", "\n"));
    }

    private List<String> take(String name, String separator) throws IOException {
        Path file = folder.resolve(name);
        if (!Files.exists(file)) {
            return List.of();
        }
        List<String> entries = List.of(Files.readString(file).split(separator));
        Files.delete(file);
        return entries;
    }
}
