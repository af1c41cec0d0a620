package scripts.recovery.state;

import tags.ProblemCode;

import java.util.Optional;
import java.util.function.Predicate;

/** A fact from a node, or why it was not read. A fact that is read can still be empty. */
public sealed interface Reported<T> {
    record Read<T>(T value) implements Reported<T> {}

    record Unread<T>(String why) implements Reported<T> {}

    static <T> Reported<T> read(T value) {
        return new Read<>(value);
    }

    static <T> Reported<T> unread(String why) {
        return new Unread<>(why);
    }

    default Optional<T> ifRead() {
        return this instanceof Read<T> read ? Optional.of(read.value()) : Optional.empty();
    }

    default Optional<String> whyUnread() {
        return this instanceof Unread<T> unread ? Optional.of(unread.why()) : Optional.empty();
    }

    /** False also if it was not read. */
    default boolean shows(Predicate<T> fact) {
        return ifRead().filter(fact).isPresent();
    }

    default T orHalt() throws Halt {
        return ifRead().orElseThrow(
                        () -> new Halt(ProblemCode.STEP_FAILED, whyUnread().orElseThrow()));
    }
}
