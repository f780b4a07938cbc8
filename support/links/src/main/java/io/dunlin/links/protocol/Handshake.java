package io.dunlin.links.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.common.crypto.Hkdf;
import io.dunlin.common.crypto.Sha256;
import io.dunlin.gossip.wire.Keys;
import io.dunlin.links.streams.ByteStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Provider;
import java.security.SecureRandom;
import java.security.Security;
import java.security.spec.NamedParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import javax.crypto.KeyAgreement;
import org.jspecify.annotations.Nullable;

/**
 * The handshake of a link, in which both ends prove a gossip key and agree on session keys. It follows the
 * {@link Preamble}:
 * <pre>
 *   1. server:  nonce, 32 bytes
 *   2. client:  X25519 public key, 32 | count, 1 | a proof for each of its gossip keys, 32 each
 *   3. server:  {@link Status} | index of the accepted proof, 1 | X25519 public key, 32 | hello
 *   4. client:  hello
 *
 *   hello:      length, 2 | encrypted with the session key: kind of connection, 1 | name in UTF-8
 * </pre>
 * A proof is the HMAC-SHA256, under a gossip key, of a hash of the label, the nonce and the client's public key. The
 * session keys come from HKDF-SHA256 over the accepted gossip key, the X25519 secret, that hash and the server's public
 * key, so a hello that decrypts proves the gossip key. Each end contributes a fresh value, which defeats replays, and
 * each direction has its own key, which defeats reflection. The server does no public-key operation and reveals nothing
 * until it has seen a valid proof. A former member cannot read a link, even if it knows the key that opened it.
 *
 * <p>A cluster without a key runs the same steps with a fixed, public key. Thread-safe.
 */
public final class Handshake {
    private static final int NONCE_LENGTH = 32;
    private static final int PUBLIC_KEY_LENGTH = 32;
    private static final int MAX_HELLO_LENGTH = 2048;

    /** The ASN.1 header that turns a raw X25519 public key into the JDK's encoding (RFC 8410). */
    private static final byte[] X25519_HEADER = HexFormat.of().parseHex("302a300506032b656e032100");

    private final String name;
    private final byte[] label;
    private final @Nullable Keys keys;
    private final SecureRandom random;
    private final LongSupplier vmGeneration;

    /**
     * The result of a handshake.
     *
     * @param kind the client's code for how it connected
     */
    public record Session(String peer, int kind, SessionCipher sending, SessionCipher receiving, KeyProofs proofs) {}

    /**
     * Creates the handshake of a member, whose keys are null if its cluster has none.
     *
     * @param vmGeneration a number that changes when this virtual machine is restored from a snapshot
     */
    public Handshake(String name, String label, @Nullable Keys keys, SecureRandom random, LongSupplier vmGeneration) {
        this.name = name;
        this.label = label.getBytes(UTF_8);
        this.keys = keys;
        this.random = random;
        this.vmGeneration = vmGeneration;
    }

    /** Must precede a handshake's first random value, because a snapshot that contains it can yield the same keys again. */
    private BooleanSupplier watchForRestore() {
        long generation = vmGeneration.getAsLong();
        return () -> vmGeneration.getAsLong() != generation;
    }

    /** Performs the client's part up to step 3. The server opens the link only after {@link #confirm}. */
    public Session dial(ByteStream stream, int kind) throws IOException {
        BooleanSupplier isRestored = watchForRestore();
        List<byte[]> secrets = KeyProofs.secrets(keys);
        try {
            KeyPair own = generateKeyPair();
            byte[] transcript = transcript(stream.readFully(NONCE_LENGTH), publicKey(own));
            stream.writeFully(publicKey(own), new byte[] {(byte) secrets.size()}, KeyProofs.prove(secrets, transcript));
            Status.expectOk(stream);
            int index = stream.readByte();
            if (index >= secrets.size()) {
                throw new ProtocolException("the peer chose key " + index + " of " + secrets.size());
            }
            byte[] serverKey = stream.readFully(PUBLIC_KEY_LENGTH);
            Derivation derived = new Derivation(secrets.get(index), agree(own, serverKey), transcript, serverKey);
            SessionCipher receiving = derived.cipher("server", isRestored);
            byte[] hello = readHello(stream, receiving);
            return new Session(
                    nameIn(hello), kind, derived.cipher("client", isRestored), receiving, derived.proofs(keys, true));
        } catch (GeneralSecurityException e) {
            throw failure(e);
        } finally {
            KeyProofs.wipe(secrets);
        }
    }

    /** Performs step 4, once the client has decided to keep the link. */
    public void confirm(ByteStream stream, Session session) throws IOException {
        stream.writeFully(hello(session.sending(), session.kind()));
    }

    /**
     * Performs the server's part.
     *
     * @param hasRoom asked after the client has proven a key; if it returns false, the client is refused as busy
     */
    public Session accept(ByteStream stream, BooleanSupplier hasRoom) throws IOException {
        BooleanSupplier isRestored = watchForRestore();
        byte[] nonce = new byte[NONCE_LENGTH];
        random.nextBytes(nonce);
        stream.writeFully(nonce);
        byte[] clientKey = stream.readFully(PUBLIC_KEY_LENGTH);
        int count = stream.readByte();
        if (count > KeyProofs.MAX_PROOFS) {
            throw new ProtocolException("the peer sent " + count + " proofs: the maximum is " + KeyProofs.MAX_PROOFS);
        }
        byte[] proofs = stream.readFully(count * KeyProofs.PROOF_LENGTH);
        List<byte[]> secrets = KeyProofs.secrets(keys);
        try {
            byte[] transcript = transcript(nonce, clientKey);
            for (byte[] secret : secrets) {
                int index = KeyProofs.indexOf(proofs, secret, transcript);
                if (index >= 0) {
                    if (!hasRoom.getAsBoolean()) {
                        throw refuse(stream, Status.BUSY);
                    }
                    KeyPair own = generateKeyPair();
                    return finish(
                            stream,
                            index,
                            new Derivation(secret, agree(own, clientKey), transcript, publicKey(own)),
                            isRestored);
                }
            }
            throw refuse(stream, Status.WRONG_KEY);
        } catch (GeneralSecurityException e) {
            throw failure(e);
        } finally {
            KeyProofs.wipe(secrets);
        }
    }

    private Session finish(ByteStream stream, int index, Derivation derived, BooleanSupplier isRestored)
            throws IOException, GeneralSecurityException {
        SessionCipher sending = derived.cipher("server", isRestored);
        SessionCipher receiving = derived.cipher("client", isRestored);
        stream.writeFully(Status.OK.encode(), new byte[] {(byte) index}, derived.serverKey, hello(sending, 0));
        byte[] hello = readHello(stream, receiving);
        return new Session(nameIn(hello), hello[0] & 0xff, sending, receiving, derived.proofs(keys, false));
    }

    private static RefusedException refuse(ByteStream stream, Status status) throws IOException {
        stream.writeFully(status.encode());
        return new RefusedException(status);
    }

    private static IOException failure(GeneralSecurityException cause) {
        return new IOException("the key exchange failed: " + cause.getMessage(), cause);
    }

    private byte[] hello(SessionCipher cipher, int kind) throws IOException {
        byte[] text = name.getBytes(UTF_8);
        byte[] sealed = cipher.encrypt(
                ByteBuffer.allocate(1 + text.length).put((byte) kind).put(text).array());
        return ByteBuffer.allocate(Short.BYTES + sealed.length)
                .putShort((short) sealed.length)
                .put(sealed)
                .array();
    }

    private static byte[] readHello(ByteStream stream, SessionCipher cipher) throws IOException {
        int length = ByteBuffer.wrap(stream.readFully(Short.BYTES)).getChar();
        if (length < SessionCipher.TAG_LENGTH + 2 || length > MAX_HELLO_LENGTH) {
            throw new ProtocolException("the peer sent a hello of " + length + " bytes");
        }
        return cipher.decrypt(stream.readFully(length));
    }

    private static String nameIn(byte[] hello) {
        return new String(hello, 1, hello.length - 1, UTF_8);
    }

    private byte[] transcript(byte[] nonce, byte[] clientKey) {
        var digest = Sha256.newDigest();
        digest.update((keys == null ? "dunlin link 1 open " : "dunlin link 1 keyed").getBytes(UTF_8));
        digest.update(nonce);
        digest.update(clientKey);
        return digest.digest(label);
    }

    private KeyPair generateKeyPair() throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("X25519", keyProvider());
        generator.initialize(NamedParameterSpec.X25519, random);
        return generator.generateKeyPair();
    }

    private static byte[] publicKey(KeyPair pair) {
        byte[] encoded = pair.getPublic().getEncoded();
        return Arrays.copyOfRange(encoded, encoded.length - PUBLIC_KEY_LENGTH, encoded.length);
    }

    /** Returns the X25519 secret. The JDK rejects a point of small order with an {@link InvalidKeyException}. */
    private static byte[] agree(KeyPair own, byte[] peerKey) throws GeneralSecurityException {
        byte[] encoded = Arrays.copyOf(X25519_HEADER, X25519_HEADER.length + PUBLIC_KEY_LENGTH);
        System.arraycopy(peerKey, 0, encoded, X25519_HEADER.length, PUBLIC_KEY_LENGTH);
        var agreement = KeyAgreement.getInstance("X25519", keyProvider());
        agreement.init(own.getPrivate());
        agreement.doPhase(
                KeyFactory.getInstance("X25519", keyProvider()).generatePublic(new X509EncodedKeySpec(encoded)), true);
        return agreement.generateSecret();
    }

    /** Derives the secrets of one session with HKDF (RFC 5869). */
    static final class Derivation {
        private static final int SECRET_LENGTH = 32;

        private final byte[] gossipKey;
        private final byte[] serverKey;
        private final byte[] pseudorandomKey;

        Derivation(byte[] gossipKey, byte[] sharedSecret, byte[] transcript, byte[] serverKey) {
            this.gossipKey = gossipKey;
            this.serverKey = serverKey;
            byte[] salt = ByteBuffer.allocate(transcript.length + serverKey.length)
                    .put(transcript)
                    .put(serverKey)
                    .array();
            this.pseudorandomKey = Hkdf.extract(salt, sharedSecret, gossipKey);
            Arrays.fill(sharedSecret, (byte) 0);
        }

        SessionCipher cipher(String sender, BooleanSupplier isRestored) throws GeneralSecurityException {
            return new SessionCipher(derive(sender + " key"), isRestored);
        }

        KeyProofs proofs(@Nullable Keys keys, boolean isClient) throws GeneralSecurityException {
            byte[] client = derive("client challenge");
            byte[] server = derive("server challenge");
            return new KeyProofs(keys, gossipKey, isClient ? client : server, isClient ? server : client);
        }

        byte[] derive(String purpose) {
            return Hkdf.expand(pseudorandomKey, purpose.getBytes(UTF_8), SECRET_LENGTH);
        }
    }

    /** Prefers the JDK's X25519 to one that the application has installed, which may refuse the JDK's parameters. */
    private static Provider keyProvider() throws GeneralSecurityException {
        Provider own = Security.getProvider("SunEC");
        return own != null && own.getService("KeyPairGenerator", "X25519") != null
                ? own
                : KeyPairGenerator.getInstance("X25519").getProvider();
    }
}
