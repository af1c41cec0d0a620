package etcd;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces the peer URLs in copied data that would bypass {@link PeerNames}.
 *
 * <p>Even with --force-new-cluster, etcd first connects to every member that its data lists
 * (3.6.11, etcdserver/server.go, NewServer). A live leader then sends it Raft messages.
 */
public final class PeerUrls {
    /**
     * Go uses no proxy for a Unix socket, for localhost or for a loopback address
     * (golang.org/x/net/http/httpproxy, useProxy). kops uses no IPv6 address in a peer URL.
     */
    private static final Pattern PROXIED =
            Pattern.compile("(?i)https?://(?!localhost:|127\\.)[\\w.-]+:\\d+");

    /** A member in the database, or in a WAL entry that adds it (api/membership/member.go). */
    private static final Pattern MEMBER =
            Pattern.compile("\\{\"id\":(\\d{1,20}),\"peerURLs\":\\[([^]]{1,4000})]");

    private static final Pattern URL = Pattern.compile("\\w+://[^\"]{3,}");
    private static final String SIGN = "\"peerURLs\"";
    private static final int PART = 1 << 20;
    private static final int OVERLAP = 4096;

    private PeerUrls() {}

    public static boolean bypassesProxy(String url) {
        return !PROXIED.matcher(url).matches();
    }

    /**
     * The same text, with names that the proxy refuses. Each keeps its length, so that files can be
     * edited in place. They differ, because etcd adds no member with the URL of another.
     */
    public static String harmless(String urls) {
        return URL.matcher(urls).replaceAll(url -> replacement(url.group()));
    }

    private static String replacement(String url) {
        if (!bypassesProxy(url)) {
            return Matcher.quoteReplacement(url);
        }
        String name = "http://x" + Integer.toHexString(url.hashCode()) + "x".repeat(url.length());
        return name.substring(0, url.length() - 2) + ":1";
    }

    /** For the WAL entry of a configuration change. */
    public static byte[] harmless(byte[] entry) {
        StringBuilder text = new StringBuilder(new String(entry, StandardCharsets.ISO_8859_1));
        for (MatchResult member : MEMBER.matcher(text).results().toList()) {
            text.replace(member.start(2), member.end(2), harmless(member.group(2)));
        }
        return text.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    /** etcd 3.6 reads its members from the database, whose pages have no checksums. */
    static void makeHarmless(Path database) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(database.toFile(), "rw")) {
            for (long at = 0; at < file.length(); at += PART) {
                byte[] part = new byte[(int) Math.min(PART + OVERLAP, file.length() - at)];
                file.seek(at);
                file.readFully(part);
                String text = new String(part, StandardCharsets.ISO_8859_1);
                Matcher member = MEMBER.matcher(text.contains(SIGN) ? text : "");
                while (member.find()) {
                    String urls = harmless(member.group(2));
                    if (!urls.equals(member.group(2)) && followsItsKey(member, text)) {
                        file.seek(at + member.start(2));
                        file.writeBytes(urls);
                    }
                }
            }
        }
    }

    /** Otherwise it is a part of a client's value. The key of a member is its id. */
    private static boolean followsItsKey(MatchResult member, String text) {
        String key = new BigInteger(member.group(1)).toString(16);
        return text.startsWith(key, member.start() - key.length());
    }
}
