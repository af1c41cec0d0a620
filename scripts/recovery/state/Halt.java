package scripts.recovery.state;

import cluster.ProblemCode;

import java.util.Optional;

/** Why the recovery cannot continue by itself. */
public final class Halt extends Exception {
    private static final long serialVersionUID = 1L;

    private final ProblemCode code;
    private final transient Optional<VolumeUsers> culprit;

    public Halt(ProblemCode code, String message) {
        this(code, message, Optional.empty());
    }

    /**
     * @param culprit what the operator must end
     */
    public Halt(ProblemCode code, String message, Optional<VolumeUsers> culprit) {
        super(message);
        this.code = code;
        this.culprit = culprit;
    }

    public Optional<VolumeUsers> culprit() {
        return culprit;
    }

    public ProblemCode code() {
        return code;
    }
}
