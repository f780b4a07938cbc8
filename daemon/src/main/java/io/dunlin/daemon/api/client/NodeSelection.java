package io.dunlin.daemon.api.client;

import io.dunlin.daemon.api.ControlPath;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Selects the running node that a command connects to. If only one is running, it is the default. */
public final class NodeSelection {
    private NodeSelection() {}

    /**
     * Returns the control socket that the values of {@code --node} and {@code --control} select.
     *
     * @param advice what to do if no node is running
     */
    public static Path socket(Optional<String> node, Optional<Path> control, String advice) throws IOException {
        if (control.isPresent()) {
            if (node.isPresent()) {
                throw new BadInput("--node " + node.get() + " and --control " + control.get()
                        + " cannot be combined: use only one");
            }
            return control.get();
        }
        return node.isPresent() ? socketOf(node.get()) : onlySocket(ControlPath.directory(System.getenv()), advice);
    }

    private static Path socketOf(String name) throws IOException {
        Path usual = ControlPath.of(name, System.getenv());
        return Files.exists(usual)
                ? usual
                : ControlPath.existingSpareDirectories().stream()
                        .map(spare -> spare.resolve(name + ".sock"))
                        .filter(Files::exists)
                        .findFirst()
                        .orElse(usual);
    }

    /** Returns the sockets in the directory or, if this user has none there, those of the user's agents. */
    private static List<Path> liveSockets(Path directory) throws IOException {
        var agents = new ArrayList<Path>();
        for (Path spare : ControlPath.existingSpareDirectories()) {
            agents.addAll(ControlPath.live(spare));
        }
        if (!agents.isEmpty() && !Files.isReadable(directory)) {
            return agents;
        }
        List<Path> usual = ControlPath.live(directory);
        return usual.isEmpty() ? agents : usual;
    }

    private static Path onlySocket(Path directory, String advice) throws IOException {
        List<Path> found = liveSockets(directory);
        return switch (found.size()) {
            case 1 -> found.getFirst();
            case 0 ->
                throw new BadInput("no node is running: no control socket found in " + directory
                        + " (" + advice + ", or set its socket with --control). "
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
