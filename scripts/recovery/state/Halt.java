package scripts.recovery.state;

import cluster.ProblemCode;

/** Why the recovery cannot continue by itself. */
public final class Halt extends Exception {
    private static final long serialVersionUID = 1L;

    private final ProblemCode code;

    public Halt(ProblemCode code, String message) {
        super(message);
        this.code = code;
    }

    public ProblemCode code() {
        return code;
    }
}
