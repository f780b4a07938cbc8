package io.dunlin.daemon.config;

import io.dunlin.common.text.Utf8Text;
import io.dunlin.ipsec.SaKey;
import io.dunlin.node.syntax.files.SecretFileReader;
import java.nio.CharBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Reads the key file of one security association: the key followed by the salt (RFC 4106 section 8.1), in hexadecimal,
 * as for {@code ip xfrm}. Only the owner may have access to the file. Its contents are never printed, and are wiped
 * from the heap after use.
 */
final class SaKeyFile {
    private static final int AES_128 = 16 + SaKey.SALT_LENGTH;
    private static final int AES_256 = 32 + SaKey.SALT_LENGTH;
    private static final int MAX_BYTES = 256;

    private static final String GENERATE_HINT =
            "generate a key with (umask 077; head -c 20 /dev/urandom | od -An -v -tx1 | tr -d ' \\n' > FILE)";

    private SaKeyFile() {}

    /**
     * Returns the key in the file.
     *
     * @throws IllegalArgumentException if the file cannot be read, is accessible to other users, or is malformed
     */
    static SaKey read(Path file) {
        byte[] bytes = SecretFileReader.read(file, MAX_BYTES, GENERATE_HINT);
        @Nullable CharBuffer text = null;
        try {
            if (bytes.length > MAX_BYTES) {
                throw new IllegalArgumentException(
                        "key file " + file + " is larger than " + MAX_BYTES + " bytes: expected a key and salt of "
                                + 2 * AES_128 + " or " + 2 * AES_256 + " hexadecimal digits");
            }
            text = Utf8Text.decode(bytes, line -> "key file " + file + ", line " + line + ": ");
            byte[] key = key(file, text);
            try {
                SecretFileReader.checkPermissions(file);
                return new SaKey(key);
            } finally {
                Arrays.fill(key, (byte) 0);
            }
        } finally {
            Arrays.fill(bytes, (byte) 0);
            if (text != null) {
                Arrays.fill(text.array(), '\0');
            }
        }
    }

    private static byte[] key(Path file, CharBuffer text) {
        var key = new byte[text.length() / 2 + 1];
        int digits = 0;
        for (int i = afterPrefix(text); i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isWhitespace(c)) {
                continue;
            }
            if (!HexFormat.isHexDigit(c)) {
                Arrays.fill(key, (byte) 0);
                throw new IllegalArgumentException("key file " + file + ": character " + (i + 1)
                        + " is not a hexadecimal digit: the file must contain only the key and salt");
            }
            int digit = HexFormat.fromHexDigit(c);
            key[digits / 2] |= (byte) (digits % 2 == 0 ? digit << 4 : digit);
            digits++;
        }
        if (digits != 2 * AES_128 && digits != 2 * AES_256) {
            Arrays.fill(key, (byte) 0);
            throw new IllegalArgumentException(
                    "key file " + file + " has " + digits + " hexadecimal digits: expected " + 2 * AES_128
                            + " (AES-128: 16 bytes of key, 4 of salt) or " + 2 * AES_256 + " (AES-256: 32 and 4): "
                            + GENERATE_HINT);
        }
        byte[] exact = Arrays.copyOf(key, digits / 2);
        Arrays.fill(key, (byte) 0);
        if (Arrays.equals(exact, new byte[exact.length])) {
            throw new IllegalArgumentException("key file " + file + " contains only zeros: " + GENERATE_HINT);
        }
        return exact;
    }

    /** Returns the index of the first digit, after any leading white space and an optional 0x prefix. */
    private static int afterPrefix(CharBuffer text) {
        int from = 0;
        while (from < text.length() && Character.isWhitespace(text.charAt(from))) {
            from++;
        }
        boolean isPrefixed = from + 1 < text.length()
                && text.charAt(from) == '0'
                && (text.charAt(from + 1) == 'x' || text.charAt(from + 1) == 'X');
        return isPrefixed ? from + 2 : from;
    }
}
