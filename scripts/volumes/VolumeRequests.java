package scripts.volumes;

import account.VolumeSpec;

import aws.AwsFailure;
import aws.Retries;

import ec2.Ec2Writer;
import ec2.LabelFallback;

import report.Problem;

import restore.Restore;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Calls CreateVolume with one token, and leaves out a KMS key or labels that EC2 refuses. */
final class VolumeRequests {
    private final Ec2Writer writer;
    private final Restore restore;
    private final KeyFallback keys;
    private final int rate;
    private final LabelFallback labels = new LabelFallback();

    /** The volumes that were requested with a key that has an alternative. */
    private final Set<String> withPreferredKey = new HashSet<>();

    /** The tokens of requests whose result is unknown. */
    private final Set<String> unanswered = new HashSet<>();

    /** By volume, the request that created it. */
    private final Map<String, Supplier<String>> sent = new HashMap<>();

    /**
     * @param rate in MiB/s, at which EC2 initializes the volumes; 0 leaves it to EC2
     */
    VolumeRequests(Ec2Writer writer, Restore restore, KeyFallback keys, int rate) {
        this.writer = writer;
        this.restore = restore;
        this.keys = keys;
        this.rate = rate;
    }

    /** Returns the volume's id. */
    String send(String target, String token) {
        Restore.NewVolume volume = restore.newVolumes().get(target);
        return keys.canFallBack(volume)
                ? requestPreferred(target, token)
                : request(target, volume.spec(), token);
    }

    /**
     * Whether EC2 has dropped a volume that it does not list. It answers the same request with the
     * same id while the volume exists, and refuses it afterwards (aws-ebs-csi-driver#3010).
     */
    boolean isDropped(String id) {
        try {
            // An earlier run's volume has no request here. If it exists, its token finds it again.
            return !sent.containsKey(id) || !sent.get(id).get().equals(id);
        } catch (AwsFailure failure) {
            return failure.code().equals(VolumeTokens.TOKEN_USED);
        }
    }

    boolean usedPreferredKey(String id) {
        return withPreferredKey.contains(id);
    }

    void giveUpPreferredKey(String target, String reason) {
        keys.giveUp(restore.newVolumes().get(target), reason);
    }

    List<Problem> refusedLabels() {
        return labels.warnings();
    }

    /**
     * If EC2 refuses the preferred key, the same token is sent without it. That never creates a
     * second volume, and it finds one that an earlier run created without the key.
     */
    private String requestPreferred(String target, String token) {
        Restore.NewVolume volume = restore.newVolumes().get(target);
        try {
            String id = request(target, volume.preferred(), token);
            withPreferredKey.add(id);
            return id;
        } catch (AwsFailure refusal) {
            if (refusal.isPassing() || refusal.isOfCredentials()) {
                throw refusal;
            }
            String id = requestAfter(refusal, target, token);
            if (!refusal.code().equals(VolumeTokens.TOKEN_USED)) {
                giveUpPreferredKey(target, "EC2 refused it with " + refusal.code());
            }
            return id;
        }
    }

    private String requestAfter(AwsFailure refusal, String target, String token) {
        try {
            return request(target, restore.newVolumes().get(target).spec(), token);
        } catch (AwsFailure failure) {
            // If an attempt before the refusal may have used the token, the next token would create
            // a second volume.
            throw failure.code().equals(VolumeTokens.TOKEN_USED) && unanswered.contains(token)
                    ? refusal
                    : failure;
        }
    }

    private String request(String target, VolumeSpec spec, String token) {
        Restore.NewVolume volume = restore.newVolumes().get(target);
        return Retries.asked(
                writer.stop(),
                () -> {
                    try {
                        return labels.send(
                                List.of(target),
                                volume.tags(),
                                volume.doubtfulLabels(),
                                tags -> create(spec, tags, token));
                    } catch (AwsFailure failure) {
                        if (failure.mayHaveHadEffect()) {
                            unanswered.add(token);
                        }
                        throw failure;
                    }
                });
    }

    private String create(VolumeSpec spec, Map<String, String> tags, String token) {
        Supplier<String> request = () -> writer.createVolume(spec, rate, tags, token);
        String id = request.get();
        sent.put(id, request);
        return id;
    }
}
