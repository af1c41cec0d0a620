package practice;

import com.sun.net.httpserver.Headers;

import disk.Disks;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The part of the EBS direct APIs that writes snapshots (ebs/2019-11-02), as far as
 * runbooks/first-trial.md needs it. Only {@link EbsDirect} sees the blocks: a copy or a volume of
 * such a snapshot is blank.
 */
record EbsWrites(Account account, EbsDirect reader, Instant now) {
    private static final Pattern BLOCK = Pattern.compile("/snapshots/([^/]+)/blocks/(\\d{1,9})");
    private static final String COMPLETION = "/snapshots/completion/";
    private static final Pattern SIZE = Pattern.compile("\"VolumeSize\": *(\\d{1,5})");
    private static final Pattern TAG =
            Pattern.compile("\"Key\": *\"([^\"]*)\", *\"Value\": *\"([^\"]*)\"");

    /** Empty if the request is for another API. */
    static Optional<String> action(String method, String path) {
        if (method.equals("PUT") && BLOCK.matcher(path).matches()) {
            return Optional.of("PutSnapshotBlock");
        }
        if (method.equals("POST") && path.startsWith(COMPLETION)) {
            return Optional.of("CompleteSnapshot");
        }
        boolean isStart = method.equals("POST") && path.equals("/snapshots");
        return isStart ? Optional.of("StartSnapshot") : Optional.empty();
    }

    EbsDirect.Answer answer(String action, String path, Headers headers, byte[] body) {
        account.access.checkBlockWrite(action);
        Matcher block = BLOCK.matcher(path);
        if (block.matches()) {
            return put(pending(block.group(1)), Integer.parseInt(block.group(2)), headers, body);
        }
        if (path.startsWith(COMPLETION)) {
            return complete(pending(path.substring(COMPLETION.length())));
        }
        return start(new String(body, StandardCharsets.UTF_8));
    }

    private EbsDirect.Answer start(String request) {
        Matcher size = SIZE.matcher(request);
        if (!size.find()) {
            throw EbsDirect.invalid("INVALID_VOLUME_SIZE", "VolumeSize is required.");
        }
        int gib = Integer.parseInt(size.group(1));
        Map<String, String> tags = new TreeMap<>();
        TAG.matcher(request).results().forEach(tag -> tags.put(tag.group(1), tag.group(2)));
        String id = account.newId(Kind.SNAPSHOT);
        World.Volume none = World.Volume.gp3(Snapshots.COPIED, "", gib, now);
        World.Snapshot begun = World.Snapshot.of(id, none, now).tags(tags).state("pending", "0%");
        account.disks(disks -> disks.blank(id, gib));
        account.snapshots.put(id, new Snapshots.Taken(begun, now.plusSeconds(3600), true), now);
        return json(201, "{\"SnapshotId\":\"" + id + "\",\"Status\":\"pending\"}");
    }

    private String pending(String id) {
        if (account.snapshots.find(id).filter(taken -> taken.isPending(now)).isEmpty()) {
            throw EbsDirect.invalid("INVALID_SNAPSHOT_ID", "No pending snapshot has the id " + id);
        }
        return id;
    }

    private EbsDirect.Answer put(String snapshot, int index, Headers headers, byte[] data) {
        boolean isIntact =
                data.length == Disks.BLOCK_BYTES
                        && EbsDirect.sha256(data).equals(headers.getFirst("x-amz-Checksum"));
        if (!isIntact) {
            throw EbsDirect.invalid("INVALID_BLOCK", "The block's length or checksum is wrong.");
        }
        reader.put(new EbsDirect.Block(snapshot, index), data);
        return json(201, "{}");
    }

    private EbsDirect.Answer complete(String snapshot) {
        account.snapshots.change(snapshot, taken -> new Snapshots.Taken(taken.first(), now, false));
        return json(202, "{\"Status\":\"completed\"}");
    }

    private static EbsDirect.Answer json(int status, String body) {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        return new EbsDirect.Answer(status, "application/json", Map.of(), bytes);
    }
}
