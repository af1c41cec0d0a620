package output;

import report.Problem;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Problems that differ only in the member, and are therefore shown as one. */
record Finding(List<Problem> problems) {
    /** How a sentence about a member begins. */
    private static final Pattern MEMBER = Pattern.compile("(\\S+/\\S+) of ([^ :]+): (.*)");

    /** In the order of their first problems. */
    static List<Finding> group(List<Problem> problems) {
        Map<Problem, List<Problem>> alike = new LinkedHashMap<>();
        for (Problem problem : problems) {
            alike.computeIfAbsent(withoutMember(problem), any -> new ArrayList<>()).add(problem);
        }
        return alike.values().stream().map(Finding::new).toList();
    }

    Problem first() {
        return problems.get(0);
    }

    boolean isSingle() {
        return problems.size() == 1;
    }

    /** What its problems have in common. */
    Problem common() {
        return isSingle() ? first() : withoutMember(first());
    }

    /** Such as main/a. Empty if the problem is not about a member. */
    static String memberOf(Problem problem) {
        Matcher ofMember = MEMBER.matcher(problem.summary());
        return ofMember.matches() ? ofMember.group(1) : "";
    }

    private static Problem withoutMember(Problem problem) {
        Matcher ofMember = MEMBER.matcher(problem.summary());
        if (!ofMember.matches()) {
            return problem;
        }
        String cluster = ofMember.group(2);
        String fault = ofMember.group(3);
        return new Problem(problem.code(), problem.severity(), cluster, fault, problem.hint());
    }
}
