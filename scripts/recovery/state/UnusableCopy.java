package scripts.recovery.state;

import image.Flaw;

import tags.ProblemCode;

/**
 * Why a copy of the data cannot be restored, however often it is tried. Only this lets a plan use
 * an older copy. A failure of this machine, the network or a node says nothing about the data, and
 * is a {@link Halt}.
 */
public final class UnusableCopy extends Exception {
    private static final long serialVersionUID = 1L;

    public UnusableCopy(String message) {
        super(message);
    }

    public UnusableCopy(String message, Flaw damage) {
        super(message, damage);
    }

    /** For a copy that has no alternative, because it was named or confirmed. */
    public Halt toHalt() {
        return new Halt(ProblemCode.CHECK_FAILED, getMessage());
    }
}
