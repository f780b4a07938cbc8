package io.dunlin.common.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.Arrays;
import java.util.function.IntFunction;

/** Decodes a user's text file, which must be UTF-8. */
public final class Utf8Text {
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private Utf8Text() {}

    /**
     * Returns the text without a leading byte order mark. The buffer has its own array, which the caller may wipe.
     *
     * @param place returns the error message prefix for a line number, counted from 1
     * @throws IllegalArgumentException if the bytes are not UTF-8 or contain a NUL, as ASCII text in UTF-16 does
     */
    public static CharBuffer decode(byte[] bytes, IntFunction<String> place) {
        var text = CharBuffer.allocate(bytes.length); // Decoding never yields more characters than bytes.
        boolean isMalformed =
                UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes), text, true).isError();
        text.flip();
        int line = 1;
        int end = 0;
        while (end < text.limit() && text.get(end) != '\0') {
            line += text.get(end++) == '\n' ? 1 : 0;
        }
        if (isMalformed || end < text.limit()) {
            Arrays.fill(text.array(), '\0');
            throw new IllegalArgumentException(place.apply(line) + "invalid UTF-8 text: save the file as UTF-8");
        }
        return text.position(end > 0 && text.get(0) == BYTE_ORDER_MARK ? 1 : 0);
    }
}
