package io.dunlin.interop.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dunlin.node.Problem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Reads a member's problems as {@code status --json} does, without starting a JVM each time. */
final class Status {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int TIMEOUT_SECONDS = 3;

    private Status() {}

    /** Sends a request to a Unix socket. Returns empty if no status comes back in time. */
    static Optional<List<Problem>> ask(Path socket, String request) {
        var reply = new FutureTask<>(() -> {
            try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
                channel.write(UTF_8.encode(request));
                return new String(Channels.newInputStream(channel).readAllBytes(), UTF_8);
            }
        });
        Thread.startVirtualThread(reply);
        try {
            return parse(reply.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        } catch (ExecutionException | TimeoutException _) {
            return Optional.empty();
        } catch (InterruptedException e) {
            throw new AssertionError("interrupted while asking " + socket, e);
        } finally {
            reply.cancel(true);
        }
    }

    /** Returns the problems in the JSON object with which a reply ends, or empty if it has no such list. */
    static Optional<List<Problem>> parse(String reply) {
        try {
            JsonNode status = JSON.readTree(reply.substring(Math.max(0, reply.indexOf('{'))));
            JsonNode problems = status.has("problemDetails") ? status.get("problemDetails") : status.get("problems");
            return problems == null
                    ? Optional.empty()
                    : Optional.of(List.of(JSON.treeToValue(problems, Problem[].class)));
        } catch (IOException e) {
            throw new UncheckedIOException(reply, e);
        }
    }
}
