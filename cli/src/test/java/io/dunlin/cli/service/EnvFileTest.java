package io.dunlin.cli.service;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.overlay.input.BadInput;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EnvFileTest {
    private static final String TEXT = "A=1\n\n  # comment\n\tB=\"grün\" # kept \nEMPTY=\nHOME\nUNSET\nC=x=y";

    private static List<String> parse(byte[] bytes) {
        return EnvFile.parse(bytes, "app.env", Map.of("HOME", "/home/ada"));
    }

    @Test
    void readsTheSameVariablesHoweverTheFileWasSaved() {
        for (String mark : List.of("", "\uFEFF")) {
            for (String end : List.of("\n", "\r\n", "\r")) {
                assertThat(parse((mark + TEXT.replace("\n", end)).getBytes(UTF_8)))
                        .containsExactly("A=1", "B=\"grün\" # kept ", "EMPTY=", "HOME=/home/ada", "C=x=y");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"KEY = hunter2", "export KEY=hunter2", "=hunter2", "KEY:hunter2", "KEY hunter2"})
    void anErrorNamesTheLineWithoutQuotingIt(String line) {
        assertThatThrownBy(() -> parse(("A=1\n" + line).getBytes(UTF_8)))
                .isInstanceOf(BadInput.class)
                .hasMessageStartingWith("app.env:2: invalid variable: expected NAME=VALUE")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void anotherEncodingIsRejected() {
        assertThatThrownBy(() -> parse(TEXT.getBytes(ISO_8859_1)))
                .hasMessage("app.env:4: invalid UTF-8 text: save the file as UTF-8");
    }

    @Test
    void damagedFilesAreReadOrRejected() {
        var random = new Random(1);
        for (int i = 0; i < 5000; i++) {
            byte[] bytes = TEXT.getBytes(UTF_8);
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            try {
                assertThat(parse(bytes)).allMatch(variable -> variable.indexOf('=') > 0);
            } catch (BadInput e) {
                assertThat(e).hasMessageStartingWith("app.env:");
            }
        }
    }
}
