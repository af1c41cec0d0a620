package scripts.recovery.copies;

import report.Problem;

import scripts.recovery.state.Halt;

import tags.ProblemCode;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Why the data of an etcd cluster is not accepted, although its members may serve it.
 *
 * @param resetAt when etcd-manager replaced the data; empty for other doubts
 * @param olderCopies those that show a reset without a trashcan
 * @param notes what else the plan must say
 */
public record Doubt(
        ProblemCode code,
        String etcd,
        String sentence,
        String evidence,
        Optional<Instant> resetAt,
        List<String> olderCopies,
        List<Problem> notes) {
    Doubt(ProblemCode code, String etcd, String sentence, String evidence) {
        this(code, etcd, sentence, evidence, Optional.empty(), List.of(), List.of());
    }

    public String summary() {
        return sentence + ". " + evidence;
    }

    public Problem problem() {
        return Problem.error(code, etcd, summary());
    }

    public Halt toHalt() {
        return new Halt(code, summary());
    }
}
