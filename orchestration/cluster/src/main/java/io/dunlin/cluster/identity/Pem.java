package io.dunlin.cluster.identity;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/** Encodes and parses keys and certificates in PEM format (RFC 7468). */
final class Pem {
    private static final String CERTIFICATE = "CERTIFICATE";
    private static final String KEY = "PRIVATE KEY";

    private static final String BEGIN = "-----BEGIN ";
    private static final String DASHES = "-----";

    private Pem() {}

    /**
     * The private keys and certificates parsed from a PEM string.
     *
     * @param keys the elliptic-curve private keys
     * @param encodedKeys their bytes in the text, which a security provider may encode differently
     */
    record Content(List<PrivateKey> keys, List<byte[]> encodedKeys, List<X509Certificate> certificates) {}

    static String of(X509Certificate certificate) {
        try {
            return encode(new PemObject(CERTIFICATE, certificate.getEncoded()));
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("cannot re-encode a parsed certificate", e);
        }
    }

    static String of(PrivateKey key) {
        return ofKey(key.getEncoded());
    }

    static String ofKey(byte[] pkcs8) {
        return encode(new PemObject(KEY, pkcs8));
    }

    private static String encode(PemObject object) {
        var encode = new StringWriter();
        try (var writer = new PemWriter(encode)) {
            writer.writeObject(object);
        } catch (IOException e) {
            throw new IllegalStateException("writing to a string cannot fail", e);
        }
        return encode.toString();
    }

    /**
     * Parses a PEM string.
     *
     * @throws IOException if a PEM block is neither a key nor a certificate. The message does not include the input
     */
    static Content read(String encode) throws IOException {
        var keys = new ArrayList<PrivateKey>();
        var encodedKeys = new ArrayList<byte[]>();
        var certificates = new ArrayList<X509Certificate>();
        try {
            for (PemObject object : blocks(encode)) {
                if (object.getType().equals(KEY)) {
                    keys.add(
                            KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(object.getContent())));
                    encodedKeys.add(object.getContent());
                } else {
                    certificates.add(certificate(object.getContent()));
                }
            }
        } catch (GeneralSecurityException | RuntimeException e) {
            throw new IOException("invalid PEM: expected certificates and private keys");
        }
        return new Content(List.copyOf(keys), List.copyOf(encodedKeys), List.copyOf(certificates));
    }

    /**
     * Splits text into its blocks, and ignores what is between them. Bouncy Castle's reader is not used, because it
     * initializes {@code java.util.logging} before an application that runs with the Java agent has configured it.
     */
    private static List<PemObject> blocks(String text) throws IOException {
        var blocks = new ArrayList<PemObject>();
        for (int begin = text.indexOf(BEGIN); begin >= 0; ) {
            int labelEnd = text.indexOf(DASHES, begin + BEGIN.length());
            String label = text.substring(begin + BEGIN.length(), labelEnd < 0 ? text.length() : labelEnd);
            int end = labelEnd < 0 ? -1 : text.indexOf("-----END " + label + DASHES, labelEnd + DASHES.length());
            if (end < 0) {
                throw new IOException("invalid PEM: a block has no end");
            }
            String base64 = text.substring(labelEnd + DASHES.length(), end).replaceAll("\\s", "");
            blocks.add(new PemObject(label, Base64.getDecoder().decode(base64)));
            begin = text.indexOf(BEGIN, end);
        }
        return blocks;
    }

    /** Prefers the JDK's parser, because Conscrypt's reads the validity in the calendar of the default locale. */
    static X509Certificate certificate(byte[] bytes) throws GeneralSecurityException {
        Provider own = Security.getProvider("SUN");
        CertificateFactory factory =
                own == null ? CertificateFactory.getInstance("X.509") : CertificateFactory.getInstance("X.509", own);
        return (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(bytes));
    }
}
