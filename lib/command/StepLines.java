package command;

import report.CommandWords;
import report.Launcher;

import steps.Step;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The lines of steps that are no commands of ours: for nodes, and for a person. */
record StepLines(AwsOptions aws, Map<String, String> env, String cluster) {
    String of(Step step) {
        if (step.isQuestion()) {
            return "# Read "
                    + Launcher.pathOf(step.words().get(0), env)
                    + ", "
                    + String.join(": ", step.words().subList(1, step.words().size()));
        }
        return onNodes(step.words(), step.etcds());
    }

    /**
     * One line that any shell takes, and that says itself which account, cluster and etcd it means.
     */
    String onNodes(List<String> function, List<String> etcds) {
        Map<String, String> variables = new TreeMap<>(aws.asVariables(env));
        variables.put("KOPS_CLUSTER_NAME", cluster);
        if (!etcds.isEmpty() && !etcds.equals(List.of("main"))) {
            variables.put("ETCD", String.join(" ", etcds));
        }
        List<String> words = new ArrayList<>();
        variables.forEach((name, value) -> words.add(name + "=" + CommandWords.quoted(value)));
        words.add("sh " + CommandWords.quoted(Launcher.pathOf("runbooks/commands.sh", env)));
        words.add(CommandWords.quoted(function));
        return String.join(" ", words);
    }
}
