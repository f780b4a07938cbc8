package io.dunlin.cli;

import io.dunlin.daemon.api.client.NodeSelection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options that select which running node a command connects to, by name or by control socket path. If only one node
 * is running on this host, it is the default.
 */
final class ControlOptions {
    @Option(
            names = "--node",
            paramLabel = "NAME",
            description = "Select the local node by name. Optional if only one node is running.")
    private @Nullable String node;

    @Option(
            names = "--control",
            paramLabel = "PATH",
            description =
                    "Select the local node by its control socket. Default: $${XDG_RUNTIME_DIR:-/run}/dunlin/NAME.sock.")
    private @Nullable Path control;

    /** Returns whether {@code --node} or {@code --control} is present. */
    boolean isPresent() {
        return node != null || control != null;
    }

    Path socket() throws IOException {
        return NodeSelection.socket(
                Optional.ofNullable(node), Optional.ofNullable(control), "start a node with \"overlay-node run\"");
    }
}
