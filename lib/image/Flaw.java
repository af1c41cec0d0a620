package image;

/** Why an image cannot be read as what it should be. Whatever an image holds, reading it ends in a value or in this. */
public final class Flaw extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public enum Kind {
        /** Nothing that any program would take for a file system. */
        NO_FILE_SYSTEM,
        /** A file system without any etcd. */
        NO_ETCD,
        /** The bytes contradict themselves. */
        DAMAGED,
        /** The same, in the file system and not in one of its files. */
        RUINED,
        /** The bytes may be sound, and this reader does not know their form. */
        UNREADABLE
    }

    private final Kind kind;

    private Flaw(Kind kind, String sentence) {
        super(sentence, null, false, false);
        this.kind = kind;
    }

    public static Flaw damaged(String sentence) {
        return new Flaw(Kind.DAMAGED, sentence);
    }

    static Flaw ruined(String sentence) {
        return new Flaw(Kind.RUINED, sentence);
    }

    public static Flaw unreadable(String sentence) {
        return new Flaw(Kind.UNREADABLE, sentence);
    }

    public static Flaw noFileSystem(String sentence) {
        return new Flaw(Kind.NO_FILE_SYSTEM, sentence);
    }

    public static Flaw noEtcd(String sentence) {
        return new Flaw(Kind.NO_ETCD, sentence);
    }

    public Kind kind() {
        return kind;
    }
}
