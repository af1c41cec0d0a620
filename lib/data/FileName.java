package data;

/** Decides whether a name that others have chosen may become part of a path or an S3 key. */
public final class FileName {
    private FileName() {}

    /** Whether it is one level of a path, and means nothing special to a shell or as an option. */
    public static boolean isPlain(String name) {
        return name.matches("\\w[\\w.-]{0,254}");
    }
}
