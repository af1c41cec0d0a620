package s3;

import java.util.Map;

/** An error that S3 answers with (API reference, "Error responses"). */
public final class S3Error extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final int status;
    private final String code;
    private final transient Map<String, String> headers;

    public S3Error(int status, String code, String message) {
        this(status, code, message, Map.of());
    }

    S3Error(int status, String code, String message, Map<String, String> headers) {
        super(message, null, false, false);
        this.status = status;
        this.code = code;
        this.headers = headers;
    }

    static S3Error noSuchKey() {
        return new S3Error(404, "NoSuchKey", "The specified key does not exist.");
    }

    static S3Error notImplemented(String what) {
        return new S3Error(501, "NotImplemented", "The simulator's S3 does not support " + what + ".");
    }

    public String code() {
        return code;
    }

    /** The answer to a HEAD has no body, so a caller sees the status only. */
    S3Answer answer(String resource, boolean isHead) {
        XmlText error = new XmlText().element("Code", code).element("Message", getMessage()).element("Resource", resource)
                .element("RequestId", "PRACTICE");
        return isHead ? new S3Answer(status, headers, new byte[0]) : S3Answer.xml(status, headers, "Error", error);
    }
}
