package store;

/** A file in the state store cannot be used. The message completes "The file ...". */
final class DamagedFile extends RuntimeException {
    private static final long serialVersionUID = 1L;

    DamagedFile(String defect) {
        super(defect);
    }
}
