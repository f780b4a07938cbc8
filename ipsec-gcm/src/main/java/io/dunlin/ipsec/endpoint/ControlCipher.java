package io.dunlin.ipsec.endpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.common.crypto.Hkdf;
import io.dunlin.ipsec.aead.Aead;
import io.dunlin.ipsec.secret.SecretBytes;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts the messages of the key rotation with the peers' shared secret.
 *
 * <pre>
 * zeros (4) | salt (24) | AES-256-GCM of: name length (1), sender's name, message | tag (16)
 * </pre>
 *
 * <p>No SPI is zero, so these datagrams can share a port with ESP (RFC 3948 section 2.2). Each has its own key, derived
 * from the secret, the random salt and the recipient's name. The secret therefore never wears out, and the nonce is zero.
 */
final class ControlCipher implements AutoCloseable {
    private static final int MIN_SECRET_LENGTH = 16;
    private static final int MAX_NAME_LENGTH = 255;
    private static final int KEY_LENGTH = 32;
    private static final int SALT = 4;
    private static final int TEXT = SALT + 24;
    private static final String CONTEXT = "dunlin endpoint 1 ";

    private final String name;
    private final SecretBytes secret;
    private final SecureRandom random;

    ControlCipher(String name, byte[] secret, SecureRandom random) {
        checkName(name);
        if (secret.length < MIN_SECRET_LENGTH) {
            throw new IllegalArgumentException("the secret has " + secret.length + " bytes: expected at least "
                    + MIN_SECRET_LENGTH + " random bytes");
        }
        this.name = name;
        this.secret = new SecretBytes(secret, secret.length);
        this.random = random;
    }

    static void checkName(String name) {
        int length = name.getBytes(UTF_8).length;
        if (length == 0 || length > MAX_NAME_LENGTH) {
            throw new IllegalArgumentException(
                    "invalid name of " + length + " bytes: expected 1 to " + MAX_NAME_LENGTH + " bytes in UTF-8");
        }
    }

    /** Returns whether a datagram has the form of a control message. */
    static boolean isControl(byte[] datagram) {
        return datagram.length > TEXT + Aead.TAG_LENGTH
                && ByteBuffer.wrap(datagram).getInt() == 0;
    }

    /** Returns the datagram for a message, and wipes the message, which may contain a key. */
    byte[] encrypt(String to, byte[] message) {
        byte[] from = name.getBytes(UTF_8);
        var salt = new byte[TEXT - SALT];
        random.nextBytes(salt);
        int length = 1 + from.length + message.length;
        byte[] datagram = ByteBuffer.allocate(TEXT + length + Aead.TAG_LENGTH)
                .putInt(0)
                .put(salt)
                .put((byte) from.length)
                .put(from)
                .put(message)
                .array();
        Arrays.fill(message, (byte) 0);
        try {
            var _ = cipher(Cipher.ENCRYPT_MODE, salt, to).doFinal(datagram, TEXT, length, datagram, TEXT);
            return datagram;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK failed to encrypt " + length + " bytes", e);
        }
    }

    /** Returns the message in a {@linkplain #isControl control} datagram, or null if it is not authentic. */
    EspEndpoint.@Nullable Message decrypt(byte[] datagram) {
        byte[] text;
        try {
            text = cipher(Cipher.DECRYPT_MODE, Arrays.copyOfRange(datagram, SALT, TEXT), name)
                    .doFinal(datagram, TEXT, datagram.length - TEXT);
        } catch (AEADBadTagException e) {
            return null;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK failed to decrypt " + datagram.length + " bytes", e);
        }
        int nameLength = Byte.toUnsignedInt(text[0]);
        if (nameLength >= text.length) {
            return null;
        }
        var message = new EspEndpoint.Message(
                new String(text, 1, nameLength, UTF_8), Arrays.copyOfRange(text, 1 + nameLength, text.length));
        Arrays.fill(text, (byte) 0);
        return message;
    }

    private Cipher cipher(int mode, byte[] salt, String recipient) throws GeneralSecurityException {
        byte[] bytes = secret.copy();
        byte[] key = Hkdf.derive(salt, (CONTEXT + recipient).getBytes(UTF_8), KEY_LENGTH, bytes);
        var spec = new SecretKeySpec(key, "AES");
        Arrays.fill(bytes, (byte) 0);
        Arrays.fill(key, (byte) 0);
        var cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, spec, new GCMParameterSpec(Byte.SIZE * Aead.TAG_LENGTH, new byte[Aead.NONCE_LENGTH]));
        return cipher;
    }

    @Override
    public void close() {
        secret.close();
    }
}
