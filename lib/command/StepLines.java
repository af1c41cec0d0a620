package command;

import report.CommandWords;
import report.Launcher;

import steps.NodeStep;
import steps.QuestionStep;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The lines of steps that are no commands of ours: for nodes, and for a person. */
record StepLines(AwsOptions aws, Map<String, String> env, String cluster) {
    String of(QuestionStep step) {
        String runbook = Launcher.pathOf(step.question().runbook(), env);
        return "# Read " + runbook + ", " + step.question().heading() + ": " + step.does();
    }

    String of(NodeStep step) {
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
