package scripts.recovery.observe;

import scripts.recovery.state.Halt;

import java.util.HashMap;
import java.util.Map;

/** Remembers each result or failure, so that the planner gets the same answer throughout a run. */
final class Once<T> {
    interface Reading<T> {
        T read() throws Halt;
    }

    private final Map<String, T> results = new HashMap<>();
    private final Map<String, Halt> failures = new HashMap<>();

    T get(String key, Reading<T> reading) throws Halt {
        if (failures.containsKey(key)) {
            throw failures.get(key);
        }
        try {
            if (!results.containsKey(key)) {
                results.put(key, reading.read());
            }
            return results.get(key);
        } catch (Halt failure) {
            failures.put(key, failure);
            throw failure;
        }
    }
}
