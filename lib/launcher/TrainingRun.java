package launcher;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

import aws.Connection;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import output.Console;
import command.ReportingCommand;

/**
 * A run of a command that {@code ./jbang} watches to make the class-data archive, which halves the start of each command. The
 * command meets a made-up EC2 on loopback that can only be read; nothing else is spoken to, and nothing is changed.
 */
final class TrainingRun {
    /** A run takes some 5 seconds, or minutes on a busy machine. One that ends here is tried again after a day. */
    private static final int LONGEST_MS = 180_000;
    /** Exit codes of a run that got as far as a verdict, whichever. */
    private static final Set<Integer> JUDGED = Set.of(0, 20, 21);

    private static final Map<String, String> REPLIES = Map.of(
            "DescribeVolumes", reply("DescribeVolumes", "<volumeSet>"
                    + volume("0", "main", "snap-0123456789abcdef0") + volume("1", "events", "") + "</volumeSet>"),
            "DescribeVolumeStatus", reply("DescribeVolumeStatus", "<volumeStatusSet/>"),
            "DescribeLockedSnapshots", reply("DescribeLockedSnapshots", "<snapshotSet/>"),
            "DescribeAvailabilityZones", reply("DescribeAvailabilityZones", "<availabilityZoneInfo/>"),
            "DescribeInstances", reply("DescribeInstances", """
                    <reservationSet><item>
                      <reservationId>r-0123456789abcdef0</reservationId><ownerId>123456789012</ownerId>
                      <instancesSet><item>
                        <instanceId>i-0123456789abcdef0</instanceId>
                        <instanceState><code>16</code><name>running</name></instanceState>
                        <placement><availabilityZone>eu-central-1a</availabilityZone></placement>
                        <rootDeviceName>/dev/xvda</rootDeviceName>
                        <blockDeviceMapping><item>
                          <deviceName>/dev/xvdu</deviceName>
                          <ebs><volumeId>vol-0123456789abcdef0</volumeId><status>attached</status>
                            <deleteOnTermination>false</deleteOnTermination></ebs>
                        </item></blockDeviceMapping>
                        <tagSet>
                          <item><key>KubernetesCluster</key><value>rehearsal.example.com</value></item>
                          <item><key>k8s.io/role/control-plane</key><value>1</value></item>
                        </tagSet>
                      </item></instancesSet>
                    </item></reservationSet>"""),
            "DescribeSnapshots", reply("DescribeSnapshots", "<snapshotSet>"
                    + snapshot("0", "main") + snapshot("1", "cilium") + "</snapshotSet>"));

    /** JSON comes from KMS, which tells the state of a key, and from EBS, which lists the blocks of a snapshot. */
    private static final String KEY = "{\"KeyMetadata\":{\"KeyId\":\"key\",\"KeyState\":\"Enabled\"}}";
    private static final String BLOCKS = "{\"Blocks\":[],\"VolumeSize\":20,\"BlockSize\":524288}";

    private static final String REFUSAL = """
            <Response><Errors><Error><Code>UnsupportedOperation</Code><Message>only a rehearsal</Message></Error></Errors>
            <RequestID>00000000-0000-0000-0000-000000000000</RequestID></Response>""";

    private TrainingRun() {
    }

    public static void main(String[] args) throws Exception {
        Executors.newSingleThreadScheduledExecutor().schedule(() -> Runtime.getRuntime().halt(1), LONGEST_MS, TimeUnit.MILLISECONDS);
        boolean judged = false;
        try {
            judged = rehearse(Class.forName(args[0]));
        } finally {
            System.exit(judged ? 0 : 1); // The server's thread would keep a failed run alive.
        }
    }

    private static boolean rehearse(Class<?> script) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", TrainingRun::answer);
        server.start();
        Map.of("http.nonProxyHosts", "127.0.0.1", "aws.accessKeyId", "rehearsal", "aws.secretAccessKey", "rehearsal",
                "aws.region", "eu-central-1", "aws.disableEc2Metadata", "true", "aws.configFile", "/dev/null",
                "aws.sharedCredentialsFile", "/dev/null").forEach(System::setProperty);
        openTls();
        Connection.warmUp(Optional.empty());
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
        Map<String, String> env = Map.of("KOPS_CLUSTER_NAME", "rehearsal.example.com", "AWS_ENDPOINT_URL", endpoint);
        Console console = new Console(nowhere, nowhere, false, false, env, InstantSource.system());
        List<String> words = new ArrayList<>();
        words.addAll(List.of("--output", "json", "--endpoint-url", endpoint));
        boolean judged = JUDGED.contains(run(script, words, console));
        // Once more, with the endpoint from AWS_ENDPOINT_URL.
        words.subList(words.size() - 2, words.size()).clear();
        words.set(words.size() - 1, "table");
        judged &= JUDGED.contains(run(script, words, console));
        // And without credentials, so that the SDK asks everywhere it looks for them; nothing is found and nobody is called.
        System.clearProperty("aws.accessKeyId");
        run(script, words, console);
        return judged;
    }

    private static int run(Class<?> script, List<String> words, Console console) throws Exception {
        return ((ReportingCommand) script.getConstructor().newInstance()).run(words.toArray(String[]::new), console);
    }

    /** AWS itself speaks TLS: an opening message that is sent to nobody loads much of what a handshake needs. */
    private static void openTls() throws GeneralSecurityException, SSLException {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine("ec2.eu-central-1.amazonaws.com", 443);
        engine.setUseClientMode(true);
        engine.wrap(ByteBuffer.allocate(0), ByteBuffer.allocate(engine.getSession().getPacketBufferSize()));
    }

    private static void answer(HttpExchange exchange) throws IOException {
        String form = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        String action = form.replaceFirst("^(.*&)?Action=([A-Za-z]+)(&.*)?$", "$2");
        String json = exchange.getRequestHeaders().containsKey("X-Amz-Target") ? KEY
                : exchange.getRequestURI().getPath().endsWith("/blocks") ? BLOCKS : null;
        byte[] body = (json != null ? json : REPLIES.getOrDefault(action, REFUSAL)).getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", json != null ? "application/json" : "text/xml;charset=UTF-8");
        exchange.sendResponseHeaders(json != null || REPLIES.containsKey(action) ? 200 : 400, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    /** A volume from a snapshot, or one that kops made: other facts are asked for. */
    private static String volume(String digit, String etcd, String snapshot) {
        return """
                <item>
                  <volumeId>vol-0123456789abcdef%1$s</volumeId><size>20</size><iops>3000</iops><throughput>125</throughput>
                  <snapshotId>%3$s</snapshotId><availabilityZone>eu-central-1a</availabilityZone>
                  <status>in-use</status><createTime>2026-01-01T00:00:00.000Z</createTime>
                  <volumeType>gp3</volumeType><encrypted>true</encrypted><kmsKeyId>arn:aws:kms:key</kmsKeyId>
                  <attachmentSet><item>
                    <volumeId>vol-0123456789abcdef%1$s</volumeId><instanceId>i-0123456789abcdef0</instanceId>
                    <device>/dev/xvd%1$s</device><status>attached</status>
                    <attachTime>2026-01-01T00:00:00.000Z</attachTime><deleteOnTermination>false</deleteOnTermination>
                  </item></attachmentSet>
                  <tagSet>
                    <item><key>KubernetesCluster</key><value>rehearsal.example.com</value></item>
                    <item><key>Name</key><value>a.etcd-%2$s.rehearsal.example.com</value></item>
                    <item><key>k8s.io/etcd/%2$s</key><value>a/a</value></item>
                    <item><key>k8s.io/role/control-plane</key><value>1</value></item>
                    <item><key>k8s.io/role/master</key><value>1</value></item>
                    <item><key>kubernetes.io/cluster/rehearsal.example.com</key><value>owned</value></item>
                  </tagSet>
                </item>""".formatted(digit, etcd, snapshot);
    }

    private static String snapshot(String digit, String etcd) {
        return """
                <item>
                  <snapshotId>snap-0123456789abcdef%1$s</snapshotId><volumeId>vol-0123456789abcdef%1$s</volumeId>
                  <status>completed</status><startTime>2026-01-01T00:00:00.000Z</startTime><progress>100%%</progress>
                  <ownerId>123456789012</ownerId><volumeSize>20</volumeSize><encrypted>true</encrypted>
                  <tagSet>
                    <item><key>etcd-ops/set</key><value>rehearsal</value></item>
                    <item><key>etcd-ops/cluster</key><value>rehearsal.example.com</value></item>
                    <item><key>etcd-ops/etcd</key><value>%2$s</value></item>
                    <item><key>etcd-ops/member</key><value>a</value></item>
                    <item><key>etcd-ops/members</key><value>a</value></item>
                    <item><key>etcd-ops/zone</key><value>eu-central-1a</value></item>
                    <item><key>etcd-ops/source-volume</key><value>vol-0123456789abcdef%1$s</value></item>
                    <item><key>etcd-ops/volume-type</key><value>gp3</value></item>
                    <item><key>etcd-ops/size-gib</key><value>20</value></item>
                  </tagSet>
                </item>""".formatted(digit, etcd);
    }

    private static String reply(String action, String content) {
        return "<" + action + "Response xmlns=\"http://ec2.amazonaws.com/doc/2016-11-15/\">"
                + "<requestId>00000000-0000-0000-0000-000000000000</requestId>" + content + "</" + action + "Response>";
    }
}
