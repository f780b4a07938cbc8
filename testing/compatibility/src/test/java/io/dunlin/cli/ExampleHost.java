package io.dunlin.cli;

import io.dunlin.daemon.lifecycle.NodeHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Runs what {@code overlay-node run} runs without a configuration file, for tests in other packages. The host is
 * initially in no swarm.
 */
public final class ExampleHost implements AutoCloseable {
    private final NodeHost process;
    private final Path socket;

    private ExampleHost(NodeHost process, Path socket) {
        this.process = process;
        this.socket = socket;
    }

    public static ExampleHost start(Path directory) throws IOException {
        Path socket = directory.resolve("control.sock");
        var process = new NodeHost(
                "host9",
                Optional.empty(),
                UnaryOperator.identity(),
                directory.resolve("state"),
                socket,
                false,
                _ -> {});
        var _ = process.start(Optional.empty());
        return new ExampleHost(process, socket);
    }

    public Path socket() {
        return socket;
    }

    @Override
    public void close() throws IOException {
        process.close();
    }
}
