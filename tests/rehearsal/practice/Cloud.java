package practice;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import disk.Disks;
import iam.Policy;
import iam.Question;
import s3.S3;
import s3.S3Answer;
import s3.S3Error;
import s3.S3Request;

/** A running practice cloud: an HTTP endpoint on loopback that starts from a world and answers one request at a time. */
public final class Cloud implements AutoCloseable {

    static {
        // Without this, the JDK's server sends head and body as two packets, and Nagle's algorithm delays the second by 40 ms.
        System.setProperty("sun.net.httpserver.nodelay", "true");
    }

    /** The access key of a caller whom no policy and no rule of the account restricts. */
    public static final String ADMINISTRATOR = "administrator";

    /** The actions of the EBS direct APIs. */
    private static final Set<String> READS = Set.of("ListSnapshotBlocks", "ListChangedBlocks", "GetSnapshotBlock");
    private static final String LOST = "lost";
    private static final String CUT = "cut";
    /** The HTTP server copies what it sends, a whole block more slowly than its parts. */
    private static final int PART = 64 << 10;

    private final Settings settings;
    private final Account account;
    private final Actions actions;
    private final Map<Account, Actions> elsewhere = new HashMap<>();
    private final EbsDirect ebsDirect;
    private final NodeRole nodeRole;
    private final S3 buckets;
    private final Throttle throttle = new Throttle();
    private final EmptyPages emptyPages;
    private final Faults faults = new Faults();
    private final Journal journal;
    private Runnable observer = () -> { };
    private boolean isClosed;
    private final HttpServer server;
    // A connection that never sends its whole request keeps a thread. With a fixed number of threads, a few would block all.
    private final ExecutorService workers = Executors.newCachedThreadPool(work -> {
        Thread thread = new Thread(work, "practice-cloud");
        thread.setDaemon(true);
        return thread;
    });

    /**
     * One request with its answer.
     *
     * @param outcome {@code ok}, an error code, {@code lost} (no reply was sent) or {@code cut} (half a reply was sent)
     * @param caller  the access key id; empty when the request had none
     * @param took    in real time, not on the practice clock
     * @param reply   the body of the answer; for a block of data only its length
     */
    public record Request(String action, Map<String, String> parameters, String outcome, Instant at, int status,
                          String caller, Duration took, String reply) {
    }

    private Cloud(World world, Settings settings) throws IOException {
        this.settings = settings;
        this.account = new Account(world, settings);
        this.actions = new Actions(account);
        this.ebsDirect = new EbsDirect(settings.disks());
        this.nodeRole = new NodeRole(account);
        this.emptyPages = new EmptyPages(settings.emptyPages());
        this.buckets = new S3(world.region(), () -> emptyPages.isNext("ListObjectsV2"));
        world.objects().forEach(o -> buckets.put(o.bucket(), o.key(), o.bytes(), o.at()));
        this.journal = new Journal(settings.journal());
        try {
            this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), settings.port()), 0);
        } catch (IOException taken) {
            journal.close();
            throw new IOException("cannot listen on loopback port " + settings.port() + ": " + taken.getMessage(), taken);
        }
        server.setExecutor(workers);
        server.createContext("/", this::handle);
        server.start();
    }

    public static Cloud start(World world) {
        return start(world, Settings.defaults());
    }

    /** @throws UncheckedIOException when the port is taken, or the disks or the journal cannot be made */
    public static Cloud start(World world, Settings settings) {
        try {
            return new Cloud(world, settings);
        } catch (IOException cannot) {
            throw new UncheckedIOException("cannot start the local AWS simulator", cannot);
        }
    }

    public URI endpoint() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    public PracticeClock clock() {
        return settings.clock();
    }

    /** Stores an object in S3 as a node would, whatever the caller's policy allows. */
    public synchronized void put(World.StoredObject object) {
        buckets.put(object.bucket(), object.key(), object.bytes(), object.at());
    }

    /** Adds a snapshot of what its volume holds now, with any tags, as a service of AWS would. */
    public synchronized void put(World.Snapshot snapshot) {
        account.disks(disks -> disks.cut(Map.of(snapshot.volumeId(), snapshot.id())));
        account.snapshots.put(snapshot.id(), Snapshots.Taken.from(snapshot, clock().now(), settings), clock().now());
    }

    /** Adds a snapshot that the region has had for some time. */
    public synchronized void put(String region, World.Snapshot snapshot) {
        account.in(region).snapshots.put(snapshot.id(), Snapshots.Taken.from(snapshot, clock().now(), settings), clock().now());
    }

    /** Adds a snapshot that was deleted at this time to the region's Recycle Bin, if there is one. */
    public synchronized void recycle(String region, World.Snapshot snapshot, Instant deletedAt) {
        account.in(region).recycleBin.keeps(Snapshots.Taken.from(snapshot, deletedAt, settings), deletedAt);
    }

    public synchronized void recycle(World.Volume volume, Instant deletedAt) {
        account.recycleBin.keeps(volume, deletedAt);
    }

    /** Gives the world's region exactly the world's instances and volumes, as kops would. Its snapshots stay. */
    public synchronized void replaceResources(World world) {
        account.in(world.region()).replaceResources(world, clock().now());
    }

    /** Every reply stays in memory, which a long simulation cannot afford. */
    public synchronized void clearJournal() {
        journal.clear();
    }

    /** From now on, this overrides the settings and the failures of volumes. */
    public synchronized void newSnapshots(NewSnapshots behaviour) {
        account.newSnapshots = Optional.of(behaviour);
    }

    public synchronized boolean deniesReading(String snapshot) {
        return account.deniedSnapshots.contains(snapshot);
    }

    public synchronized Map<String, byte[]> objects() {
        return buckets.currentObjects();
    }

    public synchronized void fault(Fault fault) {
        if (!fault.action().equals(Fault.ANY) && !actions.has(fault.action()) && !READS.contains(fault.action())
                && !fault.action().equals(KeyService.ACTION) && !S3.has(fault.action())) {
            throw new IllegalArgumentException("unknown action: " + fault.action());
        }
        faults.add(fault);
    }

    /**
     * From now on, callers may only do what this IAM policy allows; an empty text lifts the policy. Instances keep their role.
     *
     * @throws IllegalArgumentException for a policy that is not understood as a whole
     */
    public synchronized void policy(String json) {
        account.access.follow(json.isEmpty() ? Optional.empty() : Optional.of(Policy.of(json)));
    }

    /** From now on, Auto Scaling can launch no instance in exactly these availability zones. */
    public synchronized void failLaunchesIn(Set<String> zones) {
        actions.autoScaling.failLaunchesIn(zones);
    }

    /** From now on, the zone has no capacity for new volumes of this type. */
    public synchronized void exhaust(String zone, String volumeType) {
        account.withoutCapacity.add(zone + " " + volumeType);
    }

    public synchronized boolean isReplacedIfStopped(World.Instance node) {
        return actions.autoScaling.replacesUnhealthy(AutoScaling.groupOf(node));
    }

    /** From now on, these instances fail their status checks. */
    public synchronized void impair(Set<String> instances) {
        account.impaired = instances;
    }

    public synchronized void fail(String volume, VolumeFailure failure) {
        fail(account.region, volume, failure);
    }

    public synchronized void fail(String region, String volume, VolumeFailure failure) {
        account.in(region).failures.begin(volume, failure, clock().now());
    }

    public synchronized void deleteSnapshot(String region, String snapshot) {
        account.in(region).snapshots.remove(snapshot);
    }

    /** By volume, the failures that have not ended. */
    public synchronized Map<String, VolumeFailure> failures() {
        volumes();
        return account.failures.all();
    }

    /** A node has given up its last mount of this volume, which ends most failures. */
    public synchronized void unmounted(String volume) {
        account.failures.unmounted(volume);
    }

    /** From now on, the account has this rule. Instances keep their role. */
    public synchronized void refuse(Refusal refusal) {
        account.access.refusals().add(refusal);
    }

    /** From now on, the KMS key has this state, whatever the settings say. */
    public synchronized void keyState(String arn, String state) {
        account.keyStates.put(arn, state);
    }

    /** Ends the failures that this object's methods began, and lets hanging snapshots complete. What has failed stays. */
    public synchronized void repair() {
        faults.clear();
        policy("");
        account.access.refusals().clear();
        account.keyStates.clear();
        account.withoutCapacity.clear();
        account.impaired = Set.of();
        account.failures.clear();
        account.newSnapshots = Optional.empty();
        account.deniedSnapshots.clear();
        Instant now = clock().now();
        account.snapshots.all().stream().filter(taken -> taken.isPending(now)).forEach(taken ->
                account.snapshots.change(taken.first().id(), old -> new Snapshots.Taken(old.first(), now, old.fails())));
    }

    /** Tells the observer of each call to EC2, before the caller gets its reply. */
    public synchronized void afterEachCall(Runnable newObserver) {
        observer = newObserver;
    }

    /** What the policy was asked since it was given. */
    public synchronized Set<Question> asked() {
        return account.access.asked();
    }

    /** What runs on the instances from now on. Nobody tells these workloads about instances that are running already. */
    public synchronized void workloads(Workloads workloads) {
        account.workloads = workloads;
    }

    public synchronized List<Request> journal() {
        return journal.entries();
    }

    public synchronized List<World.Volume> volumes() {
        account.advanceTo(clock().now());
        return account.volumes.all();
    }

    public synchronized List<World.Volume> volumes(String region) {
        account.advanceTo(clock().now());
        return account.in(region).volumes.all();
    }

    public synchronized List<World.Instance> instances() {
        account.advanceTo(clock().now());
        return account.instances.all();
    }

    /** The address of an instance in its VPC. */
    public synchronized String privateAddress(String instance) {
        return account.addresses.address(account.instances.get(instance));
    }

    /** The DNS name of that address. */
    public synchronized String privateName(String instance) {
        return account.addresses.name(account.instances.get(instance));
    }

    public synchronized List<World.Snapshot> snapshots() {
        return snapshots(account.region);
    }

    public synchronized List<World.Snapshot> snapshots(String region) {
        account.advanceTo(clock().now());
        return account.in(region).snapshots.all().stream().map(taken -> taken.at(clock().now())).toList();
    }

    /** What calls made since the start and nothing uses now: a line each, with the id. */
    public synchronized List<String> leftBehind() {
        account.advanceTo(clock().now());
        return account.leftBehind(clock().now());
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        server.stop(0);
        workers.shutdownNow();
        try {
            journal.close();
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot close the simulator's journal", failed);
        }
    }

    private record Reply(EbsDirect.Answer answer, String outcome) {
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] sent = exchange.getRequestBody().readAllBytes();
            String body = new String(sent, StandardCharsets.UTF_8);
            String target = exchange.getRequestHeaders().getFirst("X-Amz-Target");
            String authorization = exchange.getRequestHeaders().getFirst("Authorization");
            Optional<String> write = EbsWrites.action(exchange.getRequestMethod(), exchange.getRequestURI().getPath());
            Reply reply = S3Request.isFor(authorization, exchange.getRequestURI()) ? bucketReply(exchange, sent, authorization)
                    : write.isPresent() ? writeReply(exchange, write.get(), sent, authorization)
                    : KeyService.isFor(target) ? keyReply(exchange.getRequestHeaders(), target, body, authorization)
                    : reply(exchange, body, authorization);
            if (reply.outcome.equals(LOST)) {
                return;
            }
            EbsDirect.Answer answer = ebsDirect.whole(reply.answer);
            byte[] bytes = answer.body();
            exchange.getResponseHeaders().set("Content-Type", answer.contentType());
            if (!answer.contentType().startsWith("text/xml")) { // EC2 and STS have the request id in the body
                exchange.getResponseHeaders().set("x-amzn-RequestId", UUID.randomUUID().toString());
            }
            answer.headers().forEach(exchange.getResponseHeaders()::set);
            if (exchange.getRequestMethod().equals("HEAD")) {
                exchange.getResponseHeaders().set("Content-Length", Integer.toString(bytes.length));
                exchange.sendResponseHeaders(answer.status(), -1);
                return;
            }
            exchange.sendResponseHeaders(answer.status(), bytes.length == 0 ? -1 : bytes.length);
            int length = reply.outcome.equals(CUT) ? bytes.length / 2 : bytes.length;
            for (int at = 0; at < length; at += PART) {
                exchange.getResponseBody().write(bytes, at, Math.min(PART, length - at));
            }
        }
    }

    private synchronized Reply writeReply(HttpExchange exchange, String action, byte[] sent, String authorization) {
        long began = System.nanoTime();
        Instant now = clock().now();
        String path = exchange.getRequestURI().getPath();
        String caller = QueryProtocol.caller(authorization, Map.of());
        Reply reply;
        try {
            WebPages.refuse(exchange.getRequestHeaders());
            WebPages.refuseUnsigned(action, caller);
            checkRegion(authorization, "ebs");
            EbsWrites writes = new EbsWrites(there(authorization), ebsDirect, now);
            reply = new Reply(writes.answer(action, path, exchange.getRequestHeaders(), sent), "ok");
        } catch (Ec2Error error) {
            reply = new Reply(EbsDirectErrors.answer(error), EbsDirectErrors.code(error));
        }
        journal.add(new Request(action, Map.of("Path", path), reply.outcome, now, reply.answer.status(), caller,
                Duration.ofNanos(System.nanoTime() - began), new String(reply.answer.body(), StandardCharsets.UTF_8)));
        return reply;
    }

    private synchronized Reply keyReply(Headers headers, String target, String body, String authorization) {
        long began = System.nanoTime();
        Instant now = clock().now();
        Reply reply;
        try {
            WebPages.refuse(headers);
            throwError(faults.hitting(KeyService.ACTION));
            checkRegion(authorization, "kms");
            reply = new Reply(new KeyService(there(authorization)).answer(target, body), "ok");
        } catch (Ec2Error error) {
            reply = new Reply(KeyService.answer(error), error.code());
        }
        journal.add(new Request(KeyService.ACTION, Map.of("KeyId", KeyService.key(body).orElse("")), reply.outcome, now,
                reply.answer.status(), QueryProtocol.caller(authorization, Map.of()), Duration.ofNanos(System.nanoTime() - began),
                new String(reply.answer.body(), StandardCharsets.UTF_8)));
        return reply;
    }

    /** S3 names the errors of faults in its own words (API reference, "List of error codes"). */
    private static S3Error ofS3(Ec2Error fault) {
        return switch (fault.code()) {
            case "RequestLimitExceeded" -> new S3Error(503, "SlowDown", "Please reduce your request rate.");
            case "UnauthorizedOperation" -> new S3Error(403, "AccessDenied",
                    fault.getMessage().startsWith("User:") ? fault.getMessage() : "Access Denied");
            case "InvalidAccessKeyId" -> new S3Error(fault.status(), fault.code(), fault.getMessage());
            case "RequestExpired" -> new S3Error(403, "RequestTimeTooSkewed", "The difference between the request time and the "
                    + "server's time is too large.");
            default -> new S3Error(500, "InternalError", "We encountered an internal error. Please try again.");
        };
    }

    private synchronized Reply bucketReply(HttpExchange exchange, byte[] sent, String authorization) {
        long began = System.nanoTime();
        S3Request request = S3Request.of(exchange.getRequestMethod(), exchange.getRequestURI(), exchange.getRequestHeaders(),
                sent, clock().now());
        String action = buckets.action(request);
        S3Answer answer;
        String outcome;
        try {
            WebPages.refuse(exchange.getRequestHeaders());
            Optional<Fault> fault = faults.hitting(action);
            throwError(fault);
            checkRegion(authorization, "s3");
            account.access.checkBucket(QueryProtocol.caller(authorization, request.query()), action, request.bucket(),
                    request.key(), Optional.ofNullable(exchange.getRequestHeaders().getFirst("x-amz-acl")));
            answer = buckets.answer(request);
            outcome = outcome(fault);
        } catch (Ec2Error | S3Error error) {
            S3Error refused = error instanceof Ec2Error fault ? ofS3(fault) : (S3Error) error;
            answer = S3.refusal(request, refused);
            outcome = refused.code();
        }
        Map<String, String> recorded = Journal.withoutSecrets(request.query());
        recorded.putAll(Map.of("Bucket", request.bucket(), "Key", request.key()));
        String type = answer.headers().getOrDefault("Content-Type", "application/xml");
        // The type does not tell, because an object has the one that its writer chose.
        boolean isObject = List.of("GetObject", "HeadObject").contains(action) && answer.status() < 300;
        journal.add(new Request(action, recorded, outcome, clock().now(), answer.status(),
                QueryProtocol.caller(authorization, request.query()), Duration.ofNanos(System.nanoTime() - began),
                isObject ? answer.body().length + " bytes" : new String(answer.body(), StandardCharsets.UTF_8)));
        return new Reply(new EbsDirect.Answer(answer.status(), type, answer.headers(), answer.body()), outcome);
    }

    private static String outcome(Optional<Fault> fault) {
        return fault.map(Fault::kind).map(kind -> switch (kind) {
            case REPLY_LOST -> LOST;
            case REPLY_CUT -> CUT;
            default -> "ok";
        }).orElse("ok");
    }

    private synchronized Reply reply(HttpExchange exchange, String body, String authorization) {
        if (isClosed) { // the disks may be closed by now as well
            return new Reply(xml(503, ""), LOST);
        }
        long began = System.nanoTime();
        Instant now = clock().now();
        String requestId = UUID.randomUUID().toString();
        String method = exchange.getRequestMethod();
        URI uri = exchange.getRequestURI();
        Optional<String> read = EbsDirect.action(method, uri.getPath());
        Map<String, String> parameters = new TreeMap<>();
        Reply reply;
        try {
            WebPages.refuse(exchange.getRequestHeaders());
            account.advanceTo(now);
            parameters.putAll(QueryProtocol.form(body.isEmpty() && uri.getRawQuery() != null ? uri.getRawQuery() : body));
            Optional<Fault> fault = faults.hitting(read.orElse(parameters.getOrDefault("Action", "")));
            throwError(fault);
            boolean isSts = QueryProtocol.STS_VERSION.equals(parameters.get("Version"));
            checkRegion(authorization, read.isPresent() ? "ebs" : isSts ? "sts" : "ec2");
            String caller = QueryProtocol.caller(authorization, parameters);
            read.ifPresent(action -> nodeRole.check(caller, action, new Call(parameters, now, fault)));
            if (settings.throttling() && read.filter("GetSnapshotBlock"::equals).isPresent()) {
                throttle.take(read.get(), parameters, now);
            }
            Account there = there(authorization);
            EbsDirect.Answer answer = read.isPresent()
                    ? ebsDirect.answer(there, read.get(), uri.getPath(), QueryProtocol.unsigned(parameters), now,
                            emptyPages.isNext(read.get()))
                    : answer(there, parameters, method, caller, now, fault, requestId);
            if (fault.filter(f -> f.kind() == Fault.Kind.SERVER_ERROR_AFTER_EFFECT).isPresent()) {
                throw internalError();
            }
            reply = new Reply(answer, outcome(fault));
        } catch (Ec2Error error) {
            reply = errorReply(error, read.isPresent(), parameters, requestId);
        } catch (RuntimeException bug) {
            reply = errorReply(Ec2Error.of(500, "InternalError", "Bug in the local AWS simulator: " + bug), read.isPresent(),
                    parameters, requestId);
        }
        Map<String, String> recorded = Journal.withoutSecrets(parameters);
        read.ifPresent(action -> recorded.put("Path", uri.getPath()));
        journal.add(new Request(read.orElse(parameters.getOrDefault("Action", "")), recorded,
                reply.outcome, now, reply.answer.status(), QueryProtocol.caller(authorization, parameters),
                Duration.ofNanos(System.nanoTime() - began), reply.answer.later().isEmpty()
                        ? new String(reply.answer.body(), StandardCharsets.UTF_8) : Disks.BLOCK_BYTES + " bytes"));
        observer.run();
        return reply;
    }

    private void checkRegion(String authorization, String service) {
        account.access.refusals().checkRegion(QueryProtocol.region(authorization).orElse(account.region), service);
    }

    /** One endpoint serves every account and region, as it does in other emulators. */
    private Account there(String authorization) {
        return account.of(QueryProtocol.caller(authorization, Map.of()))
                .in(QueryProtocol.region(authorization).orElse(account.region));
    }

    private Actions actionsIn(Account there) {
        return there == account ? actions : elsewhere.computeIfAbsent(there, Actions::new);
    }

    private EbsDirect.Answer answer(Account there, Map<String, String> parameters, String method, String caller, Instant now,
                                    Optional<Fault> fault, String requestId) {
        Map<String, String> form = QueryProtocol.unsigned(parameters);
        Actions.Handler handler = actionsIn(there).handlerFor(form);
        String action = form.get("Action");
        if (!Actions.isRead(action)) {
            WebPages.refuseChange(action, method, caller);
        }
        if (settings.throttling() && form.get("Version").equals(QueryProtocol.EC2_VERSION)) {
            throttle.take(action, form, now);
        }
        Call call = new Call(form, now, fault, emptyPages.isNext(action), settings.answer());
        nodeRole.check(caller, action, call);
        there.access.check(caller, action, call);
        if (call.flag("DryRun")) {
            throw Ec2Error.of(412, "DryRunOperation", "Request would have succeeded, but DryRun flag is set.");
        }
        Xml out = new Xml();
        handler.write(call, out);
        return xml(200, QueryProtocol.reply(action, form.get("Version"), requestId, out));
    }

    private static void throwError(Optional<Fault> fault) {
        switch (fault.map(Fault::kind).orElse(Fault.Kind.STALE_READS)) {
            case THROTTLED -> throw Ec2Error.of(503, "RequestLimitExceeded", "Request limit exceeded.");
            case SERVER_ERROR -> throw internalError();
            case IN_USE -> throw Ec2Error.of("InvalidSnapshot.InUse", "The snapshot is in use by ami-0123456789abcdef0");
            case QUOTA -> throw Ec2Error.of(fault.get().action().contains("Volume") ? "VolumeLimitExceeded" : "SnapshotLimitExceeded",
                    "You have reached the limit.");
            case DENIED -> throw Ec2Error.of(403, "UnauthorizedOperation",
                    "You are not authorized to perform this operation.");
            case CLOCK_SKEW -> throw Ec2Error.of("RequestExpired", "Request has expired.");
            default -> { }
        }
    }

    private static Reply errorReply(Ec2Error error, boolean isRead, Map<String, String> parameters, String requestId) {
        return isRead ? new Reply(EbsDirectErrors.answer(error), EbsDirectErrors.code(error))
                : new Reply(xml(error.status(),
                        QueryProtocol.error(error, parameters.getOrDefault("Version", ""), requestId)),
                        error.code());
    }

    private static Ec2Error internalError() {
        return Ec2Error.of(500, "InternalError", "An internal error has occurred");
    }

    private static EbsDirect.Answer xml(int status, String xml) {
        return new EbsDirect.Answer(status, "text/xml;charset=UTF-8", Map.of(),
                ("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n" + xml).getBytes(StandardCharsets.UTF_8));
    }
}
