package scripts.recovery.state;

import tags.ProblemCode;

import java.util.Optional;

/** Why the recovery cannot continue by itself. */
public final class Halt extends Exception {
    private static final long serialVersionUID = 1L;

    private final ProblemCode code;
    private final transient Optional<VolumeUsers> culprit;
    private final transient Optional<String> workaround;

    public Halt(ProblemCode code, String message) {
        this(code, message, Optional.empty());
    }

    /**
     * @param culprit what the operator must end
     */
    public Halt(ProblemCode code, String message, Optional<VolumeUsers> culprit) {
        this(code, message, culprit, Optional.empty());
    }

    private Halt(
            ProblemCode code,
            String message,
            Optional<VolumeUsers> culprit,
            Optional<String> workaround) {
        super(message);
        this.workaround = workaround;
        this.code = code;
        this.culprit = culprit;
    }

    /**
     * @param workaround a command that does the step in another way
     */
    public static Halt stepFailed(String message, Optional<String> workaround) {
        return new Halt(ProblemCode.STEP_FAILED, message, Optional.empty(), workaround);
    }

    public Halt withMessage(String message) {
        return new Halt(code, message, culprit, workaround);
    }

    public Optional<String> workaround() {
        return workaround;
    }

    public Optional<VolumeUsers> culprit() {
        return culprit;
    }

    public ProblemCode code() {
        return code;
    }
}
