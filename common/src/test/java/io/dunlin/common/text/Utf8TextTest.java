package io.dunlin.common.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class Utf8TextTest {
    private static String decode(byte[] bytes) {
        return Utf8Text.decode(bytes, line -> "file:" + line + ": ").toString();
    }

    private static void assertRefused(byte[] bytes, int line) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> decode(bytes))
                .withMessage("file:%d: invalid UTF-8 text: save the file as UTF-8", line);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "Büro 🐦\r\n\uFEFFb\n"})
    void onlyALeadingByteOrderMarkIsIgnored(String text) {
        assertThat(decode(text.getBytes(UTF_8))).isEqualTo(text);
        assertThat(decode(("\uFEFF" + text).getBytes(UTF_8))).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void aWideEncodingIsRefusedWithOrWithoutItsMark(String charset) {
        for (String mark : List.of("", "\uFEFF")) {
            assertRefused((mark + "a: 1\nb: 2\n").getBytes(Charset.forName(charset)), 1);
        }
    }

    @Test
    void theErrorNamesTheLineOfTheFirstInvalidByte() {
        assertRefused("a\r\nb\nBüro\nü".getBytes(ISO_8859_1), 3);
        assertRefused(Arrays.copyOf("a\nü".getBytes(UTF_8), 3), 2);
    }
}
