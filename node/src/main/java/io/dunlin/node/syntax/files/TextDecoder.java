package io.dunlin.node.syntax.files;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.IntFunction;

/**
 * Decodes a text file in UTF-8 or UTF-16, with or without a byte order mark. The encoding is detected from the first
 * bytes (YAML 1.2, section 5.2), which works because configuration and key files start with an ASCII character. Other
 * encodings cannot be detected and are rejected.
 */
public final class TextDecoder {
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private TextDecoder() {}

    /**
     * Returns the decoded text without the byte order mark. The buffer has its own array, which the caller may wipe.
     *
     * @param place returns the error message prefix for a line number, counted from 1
     * @throws IllegalArgumentException if the bytes are neither UTF-8 nor UTF-16
     */
    public static CharBuffer decode(byte[] bytes, IntFunction<String> place) {
        Charset charset = charset(bytes);
        var in = ByteBuffer.wrap(bytes);
        var text = CharBuffer.allocate(bytes.length); // decoding never yields more characters than bytes
        boolean isBad = charset.newDecoder().decode(in, text, true).isError();
        text.flip();
        if (isBad) {
            int line = 1 + (int) text.chars().filter(c -> c == '\n').count();
            Arrays.fill(text.array(), '\0');
            throw new IllegalArgumentException(
                    place.apply(line) + "invalid " + charset + " text: save the file as UTF-8");
        }
        if (!text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK) {
            text.get();
        }
        return text;
    }

    private static Charset charset(byte[] bytes) {
        if (bytes.length < 2) {
            return StandardCharsets.UTF_8;
        }
        int first = Byte.toUnsignedInt(bytes[0]);
        int second = Byte.toUnsignedInt(bytes[1]);
        if (first == 0xff && second == 0xfe || first != 0 && second == 0) {
            return StandardCharsets.UTF_16LE;
        }
        if (first == 0xfe && second == 0xff || first == 0 && second != 0) {
            return StandardCharsets.UTF_16BE;
        }
        return StandardCharsets.UTF_8;
    }
}
