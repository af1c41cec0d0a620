package nodes;

import scripts.recovery.nodes.NodeCommands.Exit;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What a test adds to some calls. It applies to every matching call, unless it is limited first:
 *
 * <pre>
 * nodes.on("switch_member").nth(2).fail();
 * nodes.on("start_etcd").nth(1).before(call -> nodes.terminate(call.nodes().get(0)));
 * </pre>
 */
public final class Hook {
    private final Predicate<Call> matches;
    private int first = 1;
    private int last = Integer.MAX_VALUE;
    private int seen;
    Consumer<Call> before = call -> {};
    Optional<Function<Call, Exit>> instead = Optional.empty();
    Consumer<Call> after = call -> {};

    Hook(Predicate<Call> matches) {
        this.matches = matches;
    }

    /** Only this one of the matching calls, counted from 1. */
    public Hook nth(int number) {
        first = number;
        last = number;
        return this;
    }

    /** Only the next few. */
    public Hook times(int count) {
        last = count;
        return this;
    }

    public Hook before(Consumer<Call> event) {
        before = event;
        return this;
    }

    /** Also if the function has failed. */
    public Hook after(Consumer<Call> event) {
        after = event;
        return this;
    }

    /** The function has no effect, and prints this. */
    public Hook answer(String... lines) {
        return instead(call -> call.succeed(lines));
    }

    /** The function has no effect, and fails as it does if the connection drops. */
    public Hook fail() {
        return fail("client_loop: send disconnect: Broken pipe");
    }

    public Hook fail(String reason) {
        return instead(call -> call.fail(reason));
    }

    public Hook instead(Function<Call, Exit> function) {
        instead = Optional.of(function);
        return this;
    }

    public boolean hasApplied() {
        return seen >= first;
    }

    public void remove() {
        last = 0;
    }

    boolean appliesTo(Call call) {
        return last > 0 && matches.test(call) && ++seen >= first && seen <= last;
    }
}
