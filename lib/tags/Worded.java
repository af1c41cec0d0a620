package tags;

import java.util.Locale;

/** An enum whose constants stand in lower case in reports and on the command line. */
public interface Worded {
    String name();

    default String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
