package node;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import practice.StateStore;

/** The folder of an etcd cluster in the backup store: what an operator does to it with the AWS CLI. */
public final class BackupStore {

    private static final Pattern KEY = Pattern.compile("<Key>([^<]+)</Key>");
    private static final Pattern NEXT_TOKEN = Pattern.compile("<NextContinuationToken>([^<]+)</NextContinuationToken>");

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(30)).build();
    private final URI endpoint;
    private final String region;
    private final String bucket;
    private final String folder;

    public BackupStore(URI endpoint, String region, String cluster, String etcd) {
        URI store = URI.create(StateStore.backups(cluster, etcd));
        this.endpoint = endpoint;
        this.region = region;
        this.bucket = store.getHost();
        this.folder = store.getPath().substring(1) + "/";
    }

    /** The names of all files in the folder. */
    public List<String> names() throws IOException {
        List<String> names = new ArrayList<>();
        String continuation = "";
        do {
            String reply = ask("GET", "?list-type=2&prefix=" + folder + continuation, "");
            KEY.matcher(reply).results().forEach(key -> names.add(key.group(1).substring(folder.length())));
            Matcher next = NEXT_TOKEN.matcher(reply);
            continuation = next.find() ? "&continuation-token=" + URLEncoder.encode(next.group(1), StandardCharsets.UTF_8) : "";
        } while (!continuation.isEmpty());
        return names;
    }

    public String read(String name) throws IOException {
        return ask("GET", "/" + folder + name, "");
    }

    public void write(String name, String text) throws IOException {
        ask("PUT", "/" + folder + name, text);
    }

    public void delete(String name) throws IOException {
        ask("DELETE", "/" + folder + name, "");
    }

    private String ask(String method, String target, String body) throws IOException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(endpoint + "/" + bucket + target)).timeout(Duration.ofMinutes(1))
                .header("Authorization", "AWS4-HMAC-SHA256 Credential=practice/20260101/" + region
                        + "/s3/aws4_request, SignedHeaders=host, Signature=none")
                .method(method, HttpRequest.BodyPublishers.ofString(body)).build();
        try {
            HttpResponse<String> reply = http.send(request, HttpResponse.BodyHandlers.ofString());
            if (reply.statusCode() >= 300) {
                throw new IOException(method + " " + target + ": " + reply.statusCode() + " " + reply.body());
            }
            return reply.body();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(target);
        }
    }
}
