package io.dunlin.daemon.config;

import io.dunlin.daemon.errors.BadInput;
import io.dunlin.ipsec.SaKey;
import java.nio.CharBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A file with the key of one security association: hexadecimal digits of the key, and of the salt behind it (RFC 4106 section 8.1), as
 * {@code ip xfrm} takes them. Nobody but its owner may read or write it. What is in it is never printed, nor kept on the heap.
 */
final class SaKeyFile {
    private static final int AES_128 = 16 + SaKey.SALT_LENGTH;
    private static final int AES_256 = 32 + SaKey.SALT_LENGTH;
    private static final int MOST_BYTES = 256;

    private static final String HOW =
            "(umask 077; head -c 20 /dev/urandom | od -An -v -tx1 | tr -d ' \\n' > FILE) makes one";

    private SaKeyFile() {}

    /**
     * The key in it.
     *
     * @throws BadInput if it cannot be read, others may read it, or it is not as it should be
     */
    static SaKey read(Path file) {
        byte[] bytes = SecretFile.read(file, MOST_BYTES, HOW);
        @Nullable CharBuffer text = null;
        try {
            if (bytes.length > MOST_BYTES) {
                throw new BadInput("key file " + file + " has more than " + MOST_BYTES
                        + " bytes: a key with its salt has " + 2 * AES_128 + " or " + 2 * AES_256 + " digits");
            }
            text = PlainText.decode(bytes, line -> "key file " + file + ", line " + line + ": ");
            byte[] key = key(file, text);
            try {
                SecretFile.checkRights(file);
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
                throw new BadInput("key file " + file + ": character " + (i + 1)
                        + " is no hexadecimal digit: it holds the digits of key and salt, and nothing else");
            }
            int digit = HexFormat.fromHexDigit(c);
            key[digits / 2] |= (byte) (digits % 2 == 0 ? digit << 4 : digit);
            digits++;
        }
        if (digits != 2 * AES_128 && digits != 2 * AES_256) {
            Arrays.fill(key, (byte) 0);
            throw new BadInput("key file " + file + " has " + digits + " hexadecimal digits: allowed are " + 2 * AES_128
                    + " (AES-128: 16 bytes of key, 4 of salt) and " + 2 * AES_256 + " (AES-256: 32 and 4): " + HOW);
        }
        byte[] exact = Arrays.copyOf(key, digits / 2);
        Arrays.fill(key, (byte) 0);
        return exact;
    }

    /** Returns where the digits begin: behind blanks, and behind 0x where that is written. */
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
