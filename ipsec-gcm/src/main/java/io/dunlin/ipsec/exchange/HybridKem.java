package io.dunlin.ipsec.exchange;

import static io.dunlin.ipsec.exchange.MlKem.CIPHERTEXT_LENGTH;
import static io.dunlin.ipsec.exchange.MlKem.ENCAPSULATION_KEY_LENGTH;

import io.dunlin.ipsec.secret.KeyProviders;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.NamedParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import javax.crypto.DecapsulateException;
import javax.crypto.KeyAgreement;

/**
 * An ephemeral key exchange that combines ML-KEM-768 (FIPS 203) with X25519 (RFC 7748). Its secret stays confidential
 * as long as either algorithm is unbroken. The layout is that of X25519MLKEM768 in TLS:
 * <pre>
 * initiator's share: ML-KEM encapsulation key (1184) │ X25519 public key (32)
 * responder's share: ML-KEM ciphertext (1088)        │ X25519 public key (32)
 * secret:            ML-KEM shared secret (32)       │ X25519 shared secret (32)
 * </pre>
 *
 * <p>The secret is not a key: the caller must pass it through a key derivation function, together with both shares.
 * Thread-safe.
 */
public final class HybridKem {
    static final int X25519_LENGTH = 32;

    public static final int INITIATOR_SHARE_LENGTH = ENCAPSULATION_KEY_LENGTH + X25519_LENGTH;
    public static final int RESPONDER_SHARE_LENGTH = CIPHERTEXT_LENGTH + X25519_LENGTH;

    private static final String X25519 = "X25519";

    // The JDK imports a public key as a SubjectPublicKeyInfo, which is this DER header and the raw key.
    private static final String X25519_HEADER = "302a300506032b656e032100";

    private final SecureRandom random;

    public HybridKem(SecureRandom random) {
        this.random = random;
    }

    /** The initiator's private keys for one exchange. */
    public static final class Initiator implements AutoCloseable {
        private final MlKem.Keys mlKem;
        private final KeyPair x25519;

        private Initiator(MlKem.Keys mlKem, KeyPair x25519) {
            this.mlKem = mlKem;
            this.x25519 = x25519;
        }

        public byte[] share() {
            return concat(mlKem.encapsulationKey(), raw(x25519.getPublic(), X25519_LENGTH));
        }

        /**
         * Computes the secret, which the caller must wipe.
         *
         * @throws InvalidKeyException if the responder's share is invalid
         */
        public byte[] finish(byte[] responderShare) throws InvalidKeyException {
            checkLength(responderShare, RESPONDER_SHARE_LENGTH);
            try {
                byte[] classical = agree(x25519.getPrivate(), responderShare);
                byte[] postQuantum = mlKem.decapsulate(Arrays.copyOf(responderShare, CIPHERTEXT_LENGTH));
                return combine(postQuantum, classical);
            } catch (InvalidKeyException | InvalidKeySpecException | DecapsulateException e) {
                throw new InvalidKeyException("invalid key share", e);
            } catch (GeneralSecurityException e) {
                throw unavailable(e);
            }
        }

        /** Wipes the ML-KEM private key. The JDK cannot wipe an X25519 key, which is left to the garbage collector. */
        @Override
        public void close() {
            mlKem.wipe();
        }
    }

    /**
     * The result of the responder's step.
     *
     * @param secret the secret, which the caller must wipe
     */
    @SuppressWarnings("ArrayRecordComponent") // the arrays are handed over, and never compared
    public record Response(byte[] share, byte[] secret) {}

    /** Generates the initiator's keys. */
    public Initiator initiate() {
        try {
            return new Initiator(MlKem.generate(random), generateX25519());
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        }
    }

    /**
     * Computes the responder's share and the secret.
     *
     * @throws InvalidKeyException if the initiator's share is invalid
     */
    public Response respond(byte[] initiatorShare) throws InvalidKeyException {
        checkLength(initiatorShare, INITIATOR_SHARE_LENGTH);
        try {
            KeyPair own = generateX25519();
            byte[] classical = agree(own.getPrivate(), initiatorShare);
            try {
                MlKem.Encapsulated encapsulated =
                        MlKem.encapsulate(Arrays.copyOf(initiatorShare, ENCAPSULATION_KEY_LENGTH), random);
                return new Response(
                        concat(encapsulated.ciphertext(), raw(own.getPublic(), X25519_LENGTH)),
                        combine(encapsulated.secret(), classical));
            } finally {
                Arrays.fill(classical, (byte) 0);
            }
        } catch (InvalidKeyException | InvalidKeySpecException e) {
            throw new InvalidKeyException("invalid key share", e);
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        }
    }

    /** Generates the key pair with which a node authenticates its messages. */
    public MessageKeys messageKeys() {
        try {
            return new MessageKeys(generateX25519());
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        }
    }

    private KeyPair generateX25519() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(X25519, KeyProviders.of(X25519));
        generator.initialize(NamedParameterSpec.X25519, random);
        return generator.generateKeyPair();
    }

    /** Runs X25519 with the public key at the end of a share. The JDK rejects a point of small order. */
    static byte[] agree(PrivateKey own, byte[] share) throws GeneralSecurityException {
        KeyAgreement agreement = KeyAgreement.getInstance(X25519, KeyProviders.of(X25519));
        agreement.init(own);
        agreement.doPhase(publicKey(X25519, X25519_HEADER, tail(share, X25519_LENGTH)), true);
        return agreement.generateSecret();
    }

    static PublicKey publicKey(String algorithm, String header, byte[] raw) throws GeneralSecurityException {
        return KeyFactory.getInstance(algorithm, KeyProviders.of(algorithm))
                .generatePublic(new X509EncodedKeySpec(concat(HexFormat.of().parseHex(header), raw)));
    }

    static byte[] raw(PublicKey key, int length) {
        return tail(key.getEncoded(), length);
    }

    private static byte[] tail(byte[] bytes, int length) {
        return Arrays.copyOfRange(bytes, bytes.length - length, bytes.length);
    }

    /** Concatenates two secrets, and wipes them. */
    private static byte[] combine(byte[] postQuantum, byte[] classical) {
        byte[] secret = concat(postQuantum, classical);
        Arrays.fill(postQuantum, (byte) 0);
        Arrays.fill(classical, (byte) 0);
        return secret;
    }

    private static byte[] concat(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .array();
    }

    private static void checkLength(byte[] share, int expected) throws InvalidKeyException {
        if (share.length != expected) {
            throw new InvalidKeyException("invalid key share of " + share.length + " bytes: expected " + expected);
        }
    }

    private static IllegalStateException unavailable(GeneralSecurityException cause) {
        return new IllegalStateException("this JDK does not provide X25519 and ML-KEM-768", cause);
    }
}
