package scripts.recovery.observe;

import scripts.recovery.state.Halt;
import scripts.recovery.state.UnusableCopy;

import java.util.HashMap;
import java.util.Map;

/** Remembers each result or failure, so that the planner gets the same answer throughout a run. */
final class Once<T> {
    interface Reading<T> {
        T read() throws Halt, UnusableCopy;
    }

    private final Map<String, Reading<T>> answers = new HashMap<>();

    T get(String key, Reading<T> reading) throws Halt, UnusableCopy {
        if (!answers.containsKey(key)) {
            answers.put(key, answerOf(reading));
        }
        return answers.get(key).read();
    }

    private Reading<T> answerOf(Reading<T> reading) {
        try {
            T result = reading.read();
            return () -> result;
        } catch (Halt | UnusableCopy failure) {
            return () -> {
                throw failure;
            };
        }
    }

    void forgetAllOf(String keyPrefix) {
        answers.keySet().removeIf(key -> key.startsWith(keyPrefix));
    }
}
