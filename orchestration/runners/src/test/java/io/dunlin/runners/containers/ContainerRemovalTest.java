package io.dunlin.runners.containers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.docker.engine.EngineClient;
import io.dunlin.runners.containers.engine.TaskEngine;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which containers are removed. Uses a fake engine that fails to remove the container with the ID {@code c0}. */
class ContainerRemovalTest {
    private final List<String> containers = new CopyOnWriteArrayList<>();
    private final List<String> removed = new CopyOnWriteArrayList<>();

    /** The labels of the image {@code i1}, or null if it has been removed. */
    private volatile @Nullable String imageLabels = "{}";

    private ServerSocketChannel server;
    private Path socket;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        socket = directory.resolve("docker.sock");
        server = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
        Thread.ofVirtual().start(this::serve);
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    private void serve() {
        while (true) {
            try (SocketChannel connection = server.accept()) {
                List<String> head = new BufferedReader(Channels.newReader(connection, UTF_8))
                        .lines()
                        .takeWhile(line -> !line.isEmpty())
                        .toList();
                connection.write(ByteBuffer.wrap(respond(head.getFirst()).getBytes(UTF_8)));
            } catch (ClosedChannelException _) {
                return;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private String respond(String request) {
        if (request.startsWith("DELETE /containers/c0?")) {
            return "HTTP/1.0 500 Error\r\n\r\n{\"message\": \"device busy\"}";
        }
        if (request.startsWith("GET /images/i1/")) {
            return imageLabels == null
                    ? "HTTP/1.0 404 Not Found\r\n\r\n{\"message\": \"no such image\"}"
                    : "HTTP/1.0 200 OK\r\n\r\n{\"Config\": {\"Labels\": " + imageLabels + "}}";
        }
        if (request.startsWith("DELETE")) {
            removed.add(request.split("[/?]", -1)[2]);
        }
        return "HTTP/1.0 200 OK\r\n\r\n" + (request.startsWith("GET /containers/json") ? containers : "{}");
    }

    private void addRuns(int count, boolean areRetired) {
        for (int run = 0; run < count; run++) {
            containers.add("""
                    {"Id": "c%d", "Names": ["/web.1.fake%s"], "Labels": {"dunlin.task": "fake", "dunlin.run": "%d"}}
                    """.formatted(run, areRetired ? "-run" + run : "", run));
        }
    }

    /** Turns {@code task/run/image} into labels. Earlier releases set only the first one or two. */
    private static String labels(String values) {
        String[] parts = values.split("/", -1);
        List<String> keys = List.of("dunlin.task", "dunlin.run", "dunlin.image");
        return IntStream.range(0, values.isEmpty() ? 0 : parts.length)
                .mapToObj(i -> "\"" + keys.get(i) + "\": \"" + parts[i] + "\"")
                .collect(Collectors.joining(", ", "{", "}"));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a task                                    | web.1.abc      | abcd/0/x | ''       | true
            a task of 0.8.0                           | web.1.abc      | abcd/0   | ''       | true
            a task of 0.2.0                           | web.1.abc      | abcd     | ''       | true
            a renamed task                            | kept           | abcd/0   | ''       | true
            a task from the image of another task     | web.1.abc      | abcd/0   | efgh/0   | true
            a task from the image of its earlier run  | web.1.abc      | abcd/1   | abcd/0   | true
            the same after that run has been removed  | web.1.abc      | abcd/0/y | abcd/0/x | true
            a task whose image has been removed       | web.1.abc-run0 | abcd/0   |          | true
            a container from the image of a task      | rescue         | abcd/0/x | abcd/0/x | false
            the same from a task of 0.2.0             | rescue         | abcd     | abcd     | false
            the same with the name of the task        | web.1.abc      | abcd/0   | abcd/0   | false
            the same after the image has been removed | rescue.1       | abcd/0   |          | false
            """)
    void onlyTheContainersOfTasksAreRemoved(
            String what, String name, String ofContainer, @Nullable String ofImage, boolean isRemoved)
            throws IOException {
        imageLabels = ofImage == null ? null : labels(ofImage);
        containers.add("""
                {"Id": "c1", "Names": ["/%s"], "ImageID": "i1", "Labels": %s}""".formatted(name, labels(ofContainer)));

        ContainerTasks.ofSocket(socket).forget("abcd");
        ContainerTasks.ofSocket(socket).sweep(Set.of());

        assertThat(removed).as(what).isEqualTo(isRemoved ? List.of("c1", "c1") : List.of());
    }

    @Test
    void anOldContainerThatStaysDoesNotFailTheEndOfARun() throws IOException {
        addRuns(FinishedRuns.MAX_PER_TASK + 2, true);
        var engine = new TaskEngine(new EngineClient(socket), false);
        var log = new ArrayList<String>();
        var finished = new FinishedRuns(engine, log::add);

        finished.retire(engine.all().getLast(), Duration.ZERO);
        finished.retire(engine.all().getLast(), Duration.ZERO);

        assertThat(removed).containsOnly("c1");
        assertThat(log).singleElement().asString().contains("web.1.fake-run0", "device busy");
    }

    @Test
    void aSweepContinuesPastAFinishedContainerThatStays() throws IOException {
        addRuns(2, true);

        ContainerTasks.ofSocket(socket).sweep(Set.of());

        assertThat(removed).containsExactly("c1");
    }

    @Test
    void aSweepContinuesButFailsIfAContainerMayStillBeRunning() {
        addRuns(2, false);

        assertThatThrownBy(() -> ContainerTasks.ofSocket(socket).sweep(Set.of()))
                .hasMessageContaining("device busy");
        assertThat(removed).containsExactly("c1");
    }
}
