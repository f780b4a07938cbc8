package io.dunlin.common.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrintableTextTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "web\n2026-01-31 ERROR all is lost",
                "web\r",
                "\u001b[2Jweb",
                "web\u009b2J",
                "web\u2028next",
                "web\u202ebew",
                "\u2067web"
            })
    void replacesLineBreaksAndTerminalControls(String name) {
        String printed = PrintableText.of(name);
        assertThat(printed).hasSameSizeAs(name).contains("web");
        assertThat(printed.chars()).allMatch(c -> PrintableText.isPrintable((char) (int) c));
    }

    @Test
    void printableTextIsUnchanged() {
        for (String text : new String[] {"", "web.1", "Käse, 価格, \uD83D\uDE00"}) {
            assertThat(PrintableText.of(text)).isSameAs(text);
        }
    }
}
