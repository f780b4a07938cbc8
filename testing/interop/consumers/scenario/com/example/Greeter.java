package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogQuery;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskRunner;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Runs tasks that answer each connection to port 80 with their command. */
final class Greeter implements TaskRunner {
    @Override
    public String kind() {
        return "greeter";
    }

    @Override
    public RunningTask start(TaskOrder task) throws IOException {
        Endpoint endpoint = task.network().attach(EndpointSpec.named(task.name()).sockets());
        CompletableFuture<Integer> exitCode = serve(endpoint, task.spec().command().getFirst());
        return new RunningTask() {
            @Override
            public String endpoint() {
                return task.name();
            }

            @Override
            public CompletableFuture<Integer> ended() {
                return exitCode;
            }

            @Override
            public void end(Duration grace) throws IOException {
                endpoint.close();
            }
        };
    }

    @Override
    public Optional<LogPage> logs(String task, LogQuery query) {
        var line = new LogPage.Line(Instant.EPOCH, false, "last " + query.tail().orElseThrow() + " lines");
        return Optional.of(new LogPage(List.of(line), "end", false));
    }

    /** Answers connections until the endpoint is closed, and then completes the result. */
    static CompletableFuture<Integer> serve(Endpoint endpoint, String greeting) throws IOException {
        ServerSocket listener = endpoint.serverSocketFactory().createServerSocket(80);
        var exitCode = new CompletableFuture<Integer>();
        Thread.startVirtualThread(() -> {
            while (!exitCode.isDone()) {
                try (Socket socket = listener.accept()) {
                    socket.getOutputStream().write(greeting.getBytes(UTF_8));
                } catch (IOException e) {
                    exitCode.complete(listener.isClosed() ? 0 : 1);
                }
            }
        });
        return exitCode;
    }
}
