package command;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Reads environment variables as leniently as the options that they stand for. An environment file
 * that no shell has read leaves its quotes in the values.
 */
public final class TypedVariables {
    private static final Map<String, Typed.Form> NAMES =
            Map.of(
                    "KOPS_CLUSTER_NAME", new TextForm.ClusterName(),
                    "AWS_REGION", new TextForm.Region(),
                    "AWS_DEFAULT_REGION", new TextForm.Region(),
                    "AWS_PROFILE", new TextForm.Name(),
                    "AWS_DEFAULT_PROFILE", new TextForm.Name());

    private static final Pattern PLACES =
            Pattern.compile("KOPS_STATE_STORE|AWS_ENDPOINT_URL(_\\w+)?|(?i:https?_proxy)");

    private TypedVariables() {}

    /** Variables of other programs stay as they are. */
    public static Map<String, String> meant(Map<String, String> env) {
        Map<String, String> meant = new HashMap<>(env);
        NAMES.forEach((name, form) -> meant.computeIfPresent(name, (n, value) -> one(value, form)));
        meant.replaceAll(
                (name, value) -> PLACES.matcher(name).matches() ? Typed.bare(value) : value);
        return meant;
    }

    /** A variable that is set to nothing, or to quotes around nothing, is as good as unset. */
    private static String one(String value, Typed.Form form) {
        if (Typed.bare(value).isEmpty()) {
            return "";
        }
        List<String> meant = form.meant(value);
        return meant.size() == 1 ? meant.get(0) : value;
    }
}
