package io.dunlin.runners.containers.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TerminalFramesTest {
    private static final String FIRST = "2026-01-02T03:04:05.000000006Z ";
    private static final String SECOND = "2026-01-02T03:04:06.000000007Z ";

    private static List<String> payloads(String log) throws IOException {
        var frames = new Frames(TerminalFrames.of(new ByteArrayInputStream(log.getBytes(UTF_8))));
        var all = new ArrayList<String>();
        for (Optional<Frames.Frame> next = frames.next(); next.isPresent(); next = frames.next()) {
            all.add(UTF_8.decode(next.get().payload()).toString());
        }
        return all;
    }

    @Test
    void eachLineOfATerminalBecomesAFrame() throws IOException {
        assertThat(payloads(FIRST + "grüß\r\n" + SECOND + "$ ")).containsExactly(FIRST + "grüß\r\n", SECOND + "$ ");
    }

    @Test
    void everyPieceOfALongLineHasATimestamp() throws IOException {
        String piece = "x".repeat(16 * 1024);
        assertThat(payloads(FIRST + piece + SECOND + piece + "y\n"))
                .containsExactly(FIRST + piece, SECOND + piece, SECOND + "y\n");
    }

    @Test
    void aFramedOrEmptyLogIsUnchanged() throws IOException {
        assertThat(payloads("\2\0\0\0\0\0\0\3a\nb")).containsExactly("a\nb");
        assertThat(payloads("")).isEmpty();
    }
}
