package referee;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/** An endpoint of EC2. Requests are sent raw, so that no client hides anything, and are signed by the SDK's own signer. */
public record RefereeEndpoint(Function<String, URI> service, String region, AwsCredentialsIdentity credentials) {
    private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final AwsV4HttpSigner SIGNER = AwsV4HttpSigner.create();

    /** An endpoint on this machine: all services are behind one port, and any credentials will do. */
    public static RefereeEndpoint local(URI endpoint) {
        return new RefereeEndpoint(service -> endpoint, "eu-central-1", AwsCredentialsIdentity.create("AKIAREFEREE", "none"));
    }

    RefereeReply call(List<Map.Entry<String, String>> parameters) throws IOException, InterruptedException {
        String name = RefereeShapes.serviceOf(parameters.stream().filter(p -> p.getKey().equals("Action")).map(Map.Entry::getValue)
                .findFirst().orElse(""));
        String form = parameters.stream().map(p -> encoded(p.getKey()) + "=" + encoded(p.getValue()))
                .collect(Collectors.joining("&"));
        if (parameters.stream().noneMatch(p -> p.getKey().equals("Version"))) {
            form += "&Version=" + Map.of("sts", "2011-06-15", "autoscaling", "2011-01-01", "ec2", "2016-11-15").get(name);
        }
        return send(name, SdkHttpMethod.POST, "/",
                Map.of("Content-Type", "application/x-www-form-urlencoded; charset=utf-8"), form);
    }

    RefereeReply get(String pathAndQuery) throws IOException, InterruptedException {
        return send("ebs", SdkHttpMethod.GET, pathAndQuery, Map.of(), "");
    }

    /** @param line method and path */
    public RefereeReply s3(String line, String signedFor, Map<String, String> headers, String body)
            throws IOException, InterruptedException {
        String[] parts = line.split(" ", 2);
        return new RefereeEndpoint(service, signedFor, credentials).send("s3", SdkHttpMethod.fromValue(parts[0]),
                parts[1], headers, body);
    }

    private RefereeReply send(String name, SdkHttpMethod method, String path, Map<String, String> headers, String body)
            throws IOException, InterruptedException {
        SdkHttpRequest.Builder unsigned = SdkHttpRequest.builder().method(method).uri(service.apply(name).resolve(path));
        headers.forEach(unsigned::putHeader);
        SdkHttpRequest signed = SIGNER.sign(r -> r.identity(credentials).request(unsigned.build())
                .payload(ContentStreamProvider.fromUtf8String(body))
                .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, name)
                .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, !name.equals("s3"))
                .putProperty(AwsV4HttpSigner.REGION_NAME, region)).request();
        HttpRequest.Builder request = HttpRequest.newBuilder(signed.getUri()).method(method.name(), body.isEmpty()
                ? HttpRequest.BodyPublishers.noBody() : HttpRequest.BodyPublishers.ofString(body));
        // The JDK's client sets these two headers itself, to the same values.
        signed.headers().forEach((header, values) -> values.stream()
                .filter(v -> !header.equalsIgnoreCase("Host") && !header.equalsIgnoreCase("Content-Length"))
                .forEach(value -> request.header(header, value)));
        HttpResponse<byte[]> answer = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        Map<String, String> answered = new HashMap<>();
        answer.headers().map().forEach((header, values) ->
                answered.put(header.toLowerCase(Locale.ROOT), values.get(0)));
        return new RefereeReply(answer.statusCode(), answered, answer.body());
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
