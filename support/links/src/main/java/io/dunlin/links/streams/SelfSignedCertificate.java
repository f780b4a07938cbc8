package io.dunlin.links.streams;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import javax.security.auth.x500.X500Principal;

/** Encodes a minimal X.509 certificate (RFC 5280, section 4.1), for which the JDK has no public API. */
final class SelfSignedCertificate {
    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    private static final String VERSION_3 = "a003020102";
    private static final String ECDSA_WITH_SHA256 = "300a06082a8648ce3d040302";
    private static final int SERIAL_BITS = 64;

    private SelfSignedCertificate() {}

    /** Returns a certificate for an EC key pair. It does not expire, and reveals nothing about the node. */
    static X509Certificate create(KeyPair pair, SecureRandom random) throws GeneralSecurityException {
        byte[] name = new X500Principal("CN=dunlin").getEncoded();
        byte[] algorithm = HexFormat.of().parseHex(ECDSA_WITH_SHA256);
        byte[] content = der(
                SEQUENCE,
                HexFormat.of().parseHex(VERSION_3),
                der(
                        INTEGER,
                        new BigInteger(SERIAL_BITS, random).setBit(SERIAL_BITS).toByteArray()),
                algorithm,
                name,
                der(
                        SEQUENCE,
                        der(UTC_TIME, "250101000000Z".getBytes(US_ASCII)),
                        der(GENERALIZED_TIME, "99991231235959Z".getBytes(US_ASCII))),
                name,
                pair.getPublic().getEncoded());
        var signer = Signature.getInstance("SHA256withECDSA");
        signer.initSign(pair.getPrivate(), random);
        signer.update(content);
        byte[] noUnusedBits = {0};
        byte[] encoded = der(SEQUENCE, content, algorithm, der(BIT_STRING, noUnusedBits, signer.sign()));
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
    }

    /** Encodes a value of less than 64 KiB. */
    private static byte[] der(int tag, byte[]... parts) {
        var content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        var out = new ByteArrayOutputStream();
        out.write(tag);
        if (content.size() > 0xff) {
            out.write(0x82);
            out.write(content.size() >> 8);
        } else if (content.size() > 0x7f) {
            out.write(0x81);
        }
        out.write(content.size());
        out.writeBytes(content.toByteArray());
        return out.toByteArray();
    }
}
