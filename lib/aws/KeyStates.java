package aws;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.kms.model.KeyMetadata;
import software.amazon.awssdk.services.kms.model.KeyState;
import software.amazon.awssdk.services.kms.model.NotFoundException;

/** Asks KMS whether keys can be used. EC2 looks at a key only after CreateVolume has answered, and then the volume is gone. */
public final class KeyStates {
    /** A key whose primary region is being changed serves on (KMS Developer Guide, "The Updating key state"). */
    private static final Set<String> USABLE = Set.of(KeyState.ENABLED.toString(), KeyState.UPDATING.toString());

    private final Connection connection;
    private final Map<String, String> untold = new TreeMap<>();

    public KeyStates(Connection connection) {
        this.connection = connection;
    }

    /**
     * Those of the keys that EC2 cannot use, with the state they are in. A key that KMS does not tell of is left out: nobody
     * needs the permission kms:DescribeKey for a restore.
     */
    public Map<String, String> unusable(Collection<String> keys) {
        Map<String, String> unusable = new TreeMap<>();
        Set<String> named = new TreeSet<>(keys);
        named.remove("");
        if (!named.isEmpty()) {
            try (KmsClient kms = connection.forKeys()) {
                for (String key : named) {
                    Optional<String> state = state(kms, key);
                    if (state.isPresent() && !USABLE.contains(state.get())) {
                        unusable.put(key, state.get());
                    }
                }
            }
        }
        return unusable;
    }

    /** The keys that KMS did not tell of when it was asked, each with KMS's error code or the name of the failure. */
    public Map<String, String> untold() {
        return untold;
    }

    private Optional<String> state(KmsClient kms, String id) {
        try {
            KeyMetadata key = Retries.unthrottled(connection.stop(),
                    () -> connection.ask("describing KMS key " + id, () -> kms.describeKey(r -> r.keyId(id)).keyMetadata()));
            Optional<String> state = Optional.ofNullable(key).map(KeyMetadata::keyStateAsString);
            if (state.isEmpty()) {
                untold.put(id, "the response has no key state");
            }
            return state;
        } catch (AwsFailure failure) {
            if (failure.getCause() instanceof NotFoundException) {
                return Optional.of("missing");
            }
            untold.put(id, failure.code());
            return Optional.empty();
        }
    }
}
