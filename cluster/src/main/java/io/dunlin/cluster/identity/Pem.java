package io.dunlin.cluster.identity;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;
import org.bouncycastle.util.io.pem.PemWriter;

/** Keys and certificates as text (RFC 7468). */
final class Pem {
    private static final String CERTIFICATE = "CERTIFICATE";
    private static final String KEY = "PRIVATE KEY";

    private Pem() {}

    /**
     * What a text has.
     *
     * @param keys those that sign with elliptic curves
     */
    record Content(List<PrivateKey> keys, List<X509Certificate> certificates) {}

    static String of(X509Certificate certificate) {
        try {
            return text(new PemObject(CERTIFICATE, certificate.getEncoded()));
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("every certificate here was parsed from its encoding", e);
        }
    }

    static String of(PrivateKey key) {
        return text(new PemObject(KEY, key.getEncoded()));
    }

    private static String text(PemObject object) {
        var text = new StringWriter();
        try (var writer = new PemWriter(text)) {
            writer.writeObject(object);
        } catch (IOException e) {
            throw new IllegalStateException("a string takes everything", e);
        }
        return text.toString();
    }

    /** @throws IOException if something in it is neither. The message repeats nothing of it */
    static Content read(String text) throws IOException {
        var keys = new ArrayList<PrivateKey>();
        var certificates = new ArrayList<X509Certificate>();
        try (var reader = new PemReader(new StringReader(text))) {
            for (PemObject object = reader.readPemObject(); object != null; object = reader.readPemObject()) {
                if (object.getType().equals(KEY)) {
                    keys.add(
                            KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(object.getContent())));
                } else {
                    certificates.add(certificate(object.getContent()));
                }
            }
        } catch (GeneralSecurityException | RuntimeException e) {
            throw new IOException("it holds no certificates and keys as PEM has them");
        }
        return new Content(List.copyOf(keys), List.copyOf(certificates));
    }

    static X509Certificate certificate(byte[] bytes) throws GeneralSecurityException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(bytes));
    }
}
