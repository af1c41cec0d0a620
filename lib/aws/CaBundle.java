package aws;

import aws.AwsFailure.Kind;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The certificate authorities that AWS_CA_BUNDLE or else a profile's ca_bundle names (botocore
 * 1.43, configprovider.py). The SDK for Java reads neither. Unlike in the AWS CLI, they are trusted
 * in addition to the default ones, so that a Java trust store keeps working.
 *
 * @param kind how to correct the setting
 */
record CaBundle(Kind kind, String setting, String path) {
    private static final String VARIABLE = "AWS_CA_BUNDLE";
    private static final Pattern PEM =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----");

    static Optional<CaBundle> of(Endpoints user) {
        String variable = user.env().getOrDefault(VARIABLE, "").strip();
        if (!variable.isEmpty()) {
            return Optional.of(new CaBundle(Kind.BAD_VARIABLE, VARIABLE, variable));
        }
        String setting = "ca_bundle of profile " + user.profile();
        return user.said()
                .flatMap(profile -> profile.property("ca_bundle"))
                .filter(path -> !path.isEmpty())
                .map(path -> new CaBundle(Kind.BAD_PROFILE, setting, path));
    }

    /**
     * @param home replaces a leading {@code ~}, as in the AWS CLI
     * @throws AwsFailure if the file is not a readable bundle
     */
    SSLSocketFactory sockets(String home) {
        List<Certificate> trusted = new ArrayList<>();
        PEM.matcher(read(home))
                .results()
                .forEach(pem -> parse(pem.group()).ifPresent(trusted::add));
        if (trusted.isEmpty()) {
            throw unusable("contains no PEM certificate");
        }
        try {
            trusted.addAll(List.of(((X509TrustManager) managers(null)[0]).getAcceptedIssuers()));
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            for (Certificate certificate : trusted) {
                store.setCertificateEntry("ca-" + store.size(), certificate);
            }
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, managers(store), null);
            return tls.getSocketFactory();
        } catch (GeneralSecurityException | IOException e) {
            throw unusable("cannot be added to Java's trust store: " + e.getMessage());
        }
    }

    private String read(String home) {
        try {
            Path file = Path.of(path.startsWith("~/") ? home + path.substring(1) : path);
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException | InvalidPathException e) {
            throw unusable("does not exist");
        } catch (IOException e) {
            throw unusable("cannot be read as a file");
        }
    }

    /** Java rejects some certificates that OpenSSL accepts. They must not spoil the others. */
    private static Optional<Certificate> parse(String pem) {
        try {
            return Optional.of(
                    CertificateFactory.getInstance("X.509")
                            .generateCertificate(
                                    new ByteArrayInputStream(
                                            pem.getBytes(StandardCharsets.ISO_8859_1))));
        } catch (CertificateException e) {
            return Optional.empty();
        }
    }

    /**
     * @param store null for Java's own trust store
     */
    private static TrustManager[] managers(KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    private AwsFailure unusable(String why) {
        return AwsFailure.badSetting(kind, setting, AwsSettings.shown(path) + " " + why);
    }
}
