package io.dunlin.cli;

import io.dunlin.daemon.api.ControlPath;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
        if (control != null) {
            if (node != null) {
                throw new BadInput(
                        "--node " + node + " and --control " + control + " cannot be combined: use only one");
            }
            return control;
        }
        return node != null ? socketOf(node) : onlySocket(ControlPath.directory(System.getenv()));
    }

    private static Path socketOf(String name) throws IOException {
        Path usual = ControlPath.of(name, System.getenv());
        return Files.exists(usual)
                ? usual
                : ControlPath.existingSpareDirectory()
                        .map(spare -> spare.resolve(name + ".sock"))
                        .filter(Files::exists)
                        .orElse(usual);
    }

    /** Returns the sockets in the directory or, if this user has none there, those of the user's agents. */
    private static List<Path> liveSockets(Path directory) throws IOException {
        Optional<Path> spare = ControlPath.existingSpareDirectory();
        List<Path> agents = spare.isPresent() ? ControlPath.live(spare.get()) : List.of();
        if (!agents.isEmpty() && !Files.isReadable(directory)) {
            return agents;
        }
        List<Path> usual = ControlPath.live(directory);
        return usual.isEmpty() ? agents : usual;
    }

    private static Path onlySocket(Path directory) throws IOException {
        List<Path> found = liveSockets(directory);
        return switch (found.size()) {
            case 1 -> found.getFirst();
            case 0 ->
                throw new BadInput("no node is running: no control socket found in " + directory
                        + " (start a node with \"overlay-node run\", or set its socket with --control). "
                        + ControlPath.OTHER_USERS_HINT);
            default ->
                throw new BadInput("several nodes are running; select one with --node: "
                        + String.join(
                                ", ",
                                found.stream()
                                        .map(path ->
                                                path.getFileName().toString().replaceFirst("\\.sock$", ""))
                                        .sorted()
                                        .toList()));
        };
    }
}
