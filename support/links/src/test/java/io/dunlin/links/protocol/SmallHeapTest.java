package io.dunlin.links.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a {@link FrameReader} in a JVM of its own, whose heap is smaller than the largest message. */
@Tag("slow")
@Timeout(120)
class SmallHeapTest {
    @Test
    void aMessageThatDoesNotFitIsDroppedAndItsReservationIsReturned(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx24m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Scenario.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            int status = process.waitFor();
            assertThat(status).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    static final class Scenario {
        private Scenario() {}

        public static void main(String[] arguments) {
            byte[] start = ByteBuffer.allocate(1 + Integer.BYTES)
                    .put(Frames.FIRST_FRAGMENT)
                    .putInt(Frames.MAX_MESSAGE)
                    .array();
            byte[] stream = FrameLog.encrypted(List.of(start, new byte[] {Frames.PING}));
            var memory = new LinkMemory(4L * Frames.MAX_MESSAGE, 0);

            assertThat(FrameLog.of(stream, stream.length, memory, true)).containsExactly("dropped", "ping");
            assertThat(memory.messageBytes()).isZero();
        }
    }
}
