package scripts.recovery.state;

import output.TimeText;

import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;

/** A certificate on a node that etcd or its clients need. */
public record Certificate(String path, Instant expiresAt) {
    /** Empty if the file is damaged. The log then says so. */
    public static Optional<Certificate> parse(String path, String base64) {
        try {
            ByteArrayInputStream der = new ByteArrayInputStream(Base64.getDecoder().decode(base64));
            X509Certificate parsed =
                    (X509Certificate)
                            CertificateFactory.getInstance("X.509").generateCertificate(der);
            return Optional.of(new Certificate(path, parsed.getNotAfter().toInstant()));
        } catch (CertificateException | IllegalArgumentException damaged) {
            return Optional.empty();
        }
    }

    String describe(Instant now) {
        String verb = expiresAt.isAfter(now) ? " expires on " : " expired on ";
        return path.substring(path.lastIndexOf('/') + 1)
                + verb
                + TimeText.minute(expiresAt)
                + " UTC";
    }
}
