package store;

import cluster.CommandWords;

import java.util.Map;
import java.util.Optional;

/**
 * The canned ACL of writes to the state store. kops trims the variable, and sends it unchecked with
 * every PutObject (v1.36.2, util/pkg/vfs/s3fs.go, getRequestACL).
 */
public record StoreAcl(Optional<String> name) {
    private static final String VARIABLE = "KOPS_STATE_S3_ACL";

    public static StoreAcl of(Map<String, String> env) {
        return new StoreAcl(
                Optional.of(env.getOrDefault(VARIABLE, "").strip()).filter(acl -> !acl.isEmpty()));
    }

    /** For the end of a printed {@code aws s3 cp}. */
    public String option() {
        return name.map(acl -> CommandWords.option("--acl", acl)).orElse("");
    }

    /** What to check if S3 denies a write. */
    public String hint() {
        return name.isPresent()
                ? VARIABLE + " is set, so the write also needs s3:PutObjectAcl"
                : "If the bucket belongs to another account, try: export "
                        + VARIABLE
                        + "=bucket-owner-full-control";
    }
}
