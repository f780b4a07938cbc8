package io.dunlin.interop.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Lab;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks each way in which an end of a stream can go, while most of the data is still in the writer's buffer. The reader gets
 * every byte and an end, or an error. Except after a kill, it gets every byte. These programs have their node in their own
 * JVM, so killing one kills its node, and only a program that uses the library can detach its endpoint.
 */
@Tag("slow")
class StreamEndsTest {
    enum Kind {
        LIBRARY,
        AGENT
    }

    @RegisterExtension
    final Lab lab = new Lab();

    private record Ends(Child reader, Child writer) {}

    private Ends connect(Kind kind) {
        Host first = lab.loopbackHost();
        Child reader = start(kind, "reader", first, first);
        reader.awaitLine("listening");
        Child writer = start(kind, "writer", lab.loopbackHost(), first);
        writer.awaitLine("written");
        reader.awaitLine("accepted"); // A writer that is killed earlier may not have completed the handshake.
        return new Ends(reader, writer);
    }

    private static Child start(Kind kind, String role, Host host, Host seed) {
        return switch (kind) {
            case LIBRARY ->
                host.javaWithDunlin(LibraryStreamEnd.class, role, host.address(), seed.address())
                        .start();
            case AGENT ->
                host.java(StreamEnd.class, role)
                        .agent("name=" + role + ",network=backend,join=" + seed.address())
                        .start();
        };
    }

    private static void perform(Child writer, String steps) {
        for (String step : steps.split(" ", -1)) {
            switch (step) {
                case "SIGTERM" -> assertThat(process(writer).destroy()).isTrue();
                case "SIGKILL" -> writer.kill();
                default -> writer.send(step);
            }
            if (step.equals("close-socket")) {
                writer.awaitLine("done: close-socket");
            }
        }
    }

    private static ProcessHandle process(Child child) {
        return ProcessHandle.of(child.pid()).orElseThrow();
    }

    /**
     * A socket that is open at the exit of a program with the library gets no FIN, because other shutdown hooks may still use
     * it. Closing an overlay resets its open sockets.
     */
    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            # kind  | the writer's steps                | stall | data     | end
            LIBRARY | close-socket close-overlay return | PT7S  | complete | normal
            LIBRARY | close-socket detach return        | PT1S  | complete | normal
            LIBRARY | close-socket return               | PT1S  | complete | normal
            LIBRARY | close-socket SIGTERM              | PT1S  | complete | normal
            LIBRARY | exit                              | PT1S  | complete | error
            LIBRARY | return                            | PT1S  | complete | error
            LIBRARY | close-overlay return              | PT0S  | failed   | error
            LIBRARY | close-socket SIGKILL              | PT0S  | failed   | error
            AGENT   | close-socket return               | PT1S  | complete | normal
            AGENT   | exit                              | PT1S  | complete | normal
            AGENT   | SIGTERM                           | PT1S  | complete | normal
            AGENT   | close-socket SIGKILL              | PT0S  | failed   | error
            """)
    void theWriterGoes(Kind kind, String steps, Duration stall, String data, String end) {
        Ends ends = connect(kind);

        perform(ends.writer, steps);
        if (stall.isZero()) {
            ends.writer.awaitExit();
        } else {
            assertThatThrownBy(() -> process(ends.writer).onExit().get(stall.toMillis(), TimeUnit.MILLISECONDS))
                    .as("the writer waits for the reader")
                    .isInstanceOf(TimeoutException.class);
        }
        ends.reader.send("read");

        assertThat(ends.reader.awaitValue("data: ")).isEqualTo(data);
        assertThat(ends.reader.awaitValue("end: ")).isEqualTo(end);
        ends.writer.awaitExit();
        assertThat(ends.writer.output()).doesNotContain("Exception", "gave up");
    }

    /** The writer must notice that its peer is gone, for which the node's timers must keep running during the exit. */
    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            LIBRARY | close-socket close-overlay return
            LIBRARY | close-socket return
            AGENT   | close-socket return
            """)
    void theReaderIsKilled(Kind kind, String steps) {
        Ends ends = connect(kind);

        ends.reader.kill();
        perform(ends.writer, steps);

        assertThat(ends.writer.awaitSuccess()).doesNotContain("Exception", "gave up", "read nothing");
    }
}
