package tags;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads our tags on a copied snapshot. Any job can copy them along, so they may describe another
 * snapshot, in another region.
 */
public final class CopiedTags {
    private static final Pattern TIME_IN_NAME = Pattern.compile("\\d{8}T\\d{6}Z");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssX");

    private CopiedTags() {}

    /** What copy-snapshots has always called its copies. */
    public static String description(String region, String source) {
        return "copy of " + source + " of " + region;
    }

    /**
     * The tags of a copy, without what EC2 contradicts. A zone of another region becomes the one
     * with the same letter, which is as much of a guess as on our own copies.
     */
    public static Map<String, String> corrected(
            Map<String, String> tags, String description, String region) {
        Map<String, String> corrected = new HashMap<>(tags);
        String zone = tags.getOrDefault(OwnTags.ZONE, "");
        boolean isOfOtherRegion = !zone.isEmpty() && !zone.startsWith(region);
        if (isOfOtherRegion) {
            corrected.put(OwnTags.ZONE, region + zone.charAt(zone.length() - 1));
        }
        String[] source = tags.getOrDefault(OwnTags.COPY_OF, "").split("/", 2);
        boolean isOurText = description.equals(description(source[0], source[source.length - 1]));
        if (isOfOtherRegion || !description.isEmpty() && !isOurText) {
            corrected.remove(OwnTags.COPY_OF);
        }
        return corrected;
    }

    /**
     * When the run that took the original began, if the name of its set says so, as a run ID and a
     * schedule's name do.
     */
    public static Optional<Instant> runTime(Map<String, String> tags) {
        Matcher time = TIME_IN_NAME.matcher(tags.getOrDefault(OwnTags.SET, ""));
        try {
            return time.find()
                    ? Optional.of(OffsetDateTime.parse(time.group(), TIME).toInstant())
                    : Optional.empty();
        } catch (DateTimeParseException noTime) {
            return Optional.empty();
        }
    }
}
