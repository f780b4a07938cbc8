package io.dunlin.docker;

import io.dunlin.common.http.HttpRequest;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.local.LineChannel;
import io.dunlin.node.local.LocalServer;
import io.dunlin.node.local.SocketFile;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** A fake Docker daemon that returns a canned response for each request path. */
final class FakeDaemon implements AutoCloseable {
    /** The JSON response for each request path. */
    final Map<String, String> answers = new ConcurrentHashMap<>();

    /** The paths of the DELETE requests so far. */
    final List<String> deleted = new CopyOnWriteArrayList<>();

    /** The paths of the POST requests so far. */
    final List<String> posted = new CopyOnWriteArrayList<>();

    /** The paths that get the status 400. */
    final List<String> refused = new CopyOnWriteArrayList<>();

    final AtomicInteger pings = new AtomicInteger();

    /** The header lines of each successful response. */
    volatile String headers = "";

    private final LocalServer server;

    /**
     * Starts the daemon.
     *
     * @param run the runtime directory in which docker.sock is created
     */
    FakeDaemon(Path run) throws IOException {
        server = LocalServer.start(
                Supervisor.standalone(),
                "daemon",
                run.resolve("docker.sock"),
                new SocketFile.Purpose("socket", "", ""),
                new Random(1),
                16,
                Duration.ofSeconds(5),
                this::serve);
    }

    private void serve(LocalServer server, SocketChannel connection) throws IOException {
        try (var lines = new LineChannel(connection, 4096)) {
            HttpRequest request = lines.readHttpRequest(lines.read().orElseThrow(() -> new IOException("nothing")));
            var _ = lines.readBody(request);
            if (request.method().equals("DELETE")) {
                deleted.add(request.target());
            } else if (request.method().equals("POST")) {
                posted.add(request.target());
            } else if (request.target().equals("/_ping")) {
                pings.incrementAndGet();
            }
            if (refused.contains(request.target())) {
                lines.write("HTTP/1.0 400 Bad Request\r\n\r\n{\"message\":\"refused\"}");
                return;
            }
            String answer = answers.get(request.target());
            lines.write(
                    answer == null
                            ? "HTTP/1.0 404 Not Found\r\n\r\n{\"message\":\"no such thing\"}"
                            : "HTTP/1.0 200 OK\r\n" + headers + "\r\n" + answer);
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
