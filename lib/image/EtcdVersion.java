package image;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A version of etcd, as far as the form of its files depends on it.
 *
 * @param text as it was written down, such as 3.5.35; empty where nobody did
 */
public record EtcdVersion(String text) {
    private static final Pattern FORM = Pattern.compile("v?(\\d{1,4})\\.(\\d{1,4})(\\.[\\w.+-]*)?");

    /** Its files were compared with what this reader knows, up to here. */
    private static final int NEWEST = 8;

    private static final int BY_THE_LOG = 7;

    boolean isKnown() {
        return !text.isEmpty();
    }

    /** Such as 3.5; data of one minor version is not used by an etcd of another. */
    public String minor() {
        Matcher parts = FORM.matcher(text);
        return parts.matches() ? parts.group(1) + "." + parts.group(2) : "";
    }

    /** Whether this is of the same minor version as the other one, or of the one before it. */
    public boolean upgradesInPlaceTo(EtcdVersion other) {
        int distance = other.number() - number();
        return !minor().isEmpty() && (distance == 0 || distance == 1);
    }

    private int number() {
        Matcher parts = FORM.matcher(text);
        return parts.matches() && parts.group(1).equals("3")
                ? Integer.parseInt(parts.group(2))
                : Integer.MAX_VALUE;
    }

    /**
     * Since 3.7, etcd begins at the last snapshot that its log records, and reads no snap file
     * (server/etcdserver/bootstrap.go, recoverSnapshot). Since 3.8 it writes none.
     */
    boolean beginsByLog() {
        return isKnown() && number() >= BY_THE_LOG;
    }

    /**
     * @throws Flaw where the files may have a form that this reader takes for another
     */
    void mustBeKnown() {
        if (isKnown() && number() > NEWEST) {
            throw Flaw.unreadable(
                    "the data was written by etcd "
                            + text
                            + ", which is newer than etcd-ops supports");
        }
    }
}
