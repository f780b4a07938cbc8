package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.ControlServer;
import io.dunlin.daemon.swarm.SwarmControl;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import io.dunlin.swarm.MemorySwarm;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmNode;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.spec.ShellWords;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Runs commands against the control socket of an in-memory manager. Its image tasks are endpoints without a process.
 * The image {@code exit:N} exits at once with code N, and any other image keeps running.
 */
final class MemoryCommands implements AutoCloseable {
    /** The tasks that have been started, in order. */
    final List<TaskOrder> started = new CopyOnWriteArrayList<>();

    /** The digest of each tagged image that a registry has. */
    final Map<String, String> digests = new ConcurrentHashMap<>();

    private final MemorySwarm memory = MemorySwarm.start().runs(new Images());
    private final ReconcileLoop loop = new ReconcileLoop(Supervisor.standalone());
    private final SwarmNode manager;
    private final Path socket;
    private final ControlServer server;

    record Result(int code, String out, String err) {}

    MemoryCommands(Path directory) throws IOException {
        manager = memory.manager("m1");
        socket = directory.resolve("s");
        var control =
                new SwarmControl(manager.swarm(), () -> true, (image, _) -> Optional.ofNullable(digests.get(image)));
        server = StandaloneControl.serve(manager.overlay(), loop, false, Optional.of(control), socket);
    }

    Swarm swarm() {
        return manager.swarm();
    }

    SwarmNode manager() {
        return manager;
    }

    Path socket() {
        return socket;
    }

    /** Returns the words of a command line, with {@code --control} after the first two. */
    String[] arguments(String line) {
        var words = new ArrayList<>(ShellWords.split(line));
        words.addAll(2, List.of("--control", socket.toString()));
        return words.toArray(String[]::new);
    }

    Result run(String line) {
        var out = new StringWriter();
        var err = new StringWriter();
        int code = Main.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments(line));
        return new Result(code, out.toString(), err.toString());
    }

    /** Runs a command that must succeed, and returns its standard output. */
    String ok(String line) {
        Result result = run(line);
        assertThat(result.code()).as("%s: %s", line, result).isZero();
        return result.out();
    }

    TaskSpec spec(String service) throws IOException {
        return swarm().service(null, service).tasks().orElseThrow();
    }

    private final class Images implements TaskRunner {
        @Override
        public String kind() {
            return TaskSpec.IMAGE;
        }

        @Override
        public RunningTask start(TaskOrder task) throws IOException {
            var endpoints = new ArrayList<Endpoint>();
            for (var network : task.networks()) {
                endpoints.add(network.attach(EndpointSpec.named(task.name()).inMemory()));
            }
            started.add(task);
            String image = task.spec().command().getFirst();
            var ended = new CompletableFuture<Integer>();
            if (image.startsWith("exit:")) {
                ended.complete(Integer.valueOf(image.substring("exit:".length())));
            }
            return new RunningTask() {
                @Override
                public String endpoint() {
                    return task.name();
                }

                @Override
                public CompletableFuture<Integer> ended() {
                    return ended;
                }

                @Override
                public void end(Duration grace) throws IOException {
                    for (var endpoint : endpoints) {
                        endpoint.close();
                    }
                    ended.complete(0);
                }
            };
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        loop.close();
        memory.close();
    }
}
