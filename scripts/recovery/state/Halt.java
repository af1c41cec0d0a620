package scripts.recovery.state;

import cluster.ProblemCode;

/** Why the recovery cannot continue by itself. */
public final class Halt extends Exception {
    private static final long serialVersionUID = 1L;

    private final ProblemCode code;
    private final String culprit;

    public Halt(ProblemCode code, String message) {
        this(code, message, "");
    }

    /**
     * @param culprit the process that the operator must end; empty if there is none
     */
    public Halt(ProblemCode code, String message, String culprit) {
        super(message);
        this.code = code;
        this.culprit = culprit;
    }

    public String culprit() {
        return culprit;
    }

    public ProblemCode code() {
        return code;
    }
}
