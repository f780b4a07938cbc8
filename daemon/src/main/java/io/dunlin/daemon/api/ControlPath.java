package io.dunlin.daemon.api;

import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.local.SocketFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Locates the control sockets of nodes. */
public final class ControlPath {
    /**
     * The maximum length of a control socket path, in bytes. It is the size of {@code sun_path} (unix(7)) without the
     * terminating NUL, minus some headroom. The headroom is needed because the socket is first bound to a longer,
     * temporary path.
     */
    private static final int MAX_PATH_BYTES = 107 - SocketFile.TEMPORARY_PATH_OVERHEAD;

    private ControlPath() {}

    /** Returns the default path of a node's socket: {@code ${XDG_RUNTIME_DIR:-/run}/dunlin/NAME.sock}. */
    public static Path of(String name, Map<String, String> environment) {
        return directory(environment).resolve(name + ".sock");
    }

    /** Returns the default directory of control sockets. */
    public static Path directory(Map<String, String> environment) {
        String runtime = environment.getOrDefault("XDG_RUNTIME_DIR", "");
        return Path.of(runtime.isBlank() ? "/run" : runtime, "dunlin");
    }

    /**
     * Returns the control sockets on which a node is listening, and deletes stale sockets left behind by killed nodes.
     *
     * @param directory a directory that contains only control sockets, such as {@link #directory}
     */
    public static List<Path> live(Path directory) throws IOException {
        var live = new ArrayList<Path>();
        try (var sockets = Files.newDirectoryStream(directory, "*.sock")) {
            for (Path socket : sockets) {
                if (SocketFile.isStale(socket)) {
                    Files.deleteIfExists(socket);
                } else {
                    live.add(socket);
                }
            }
        } catch (NoSuchFileException e) {
            // No node has run on this host yet.
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return live;
    }

    /**
     * Returns the path in absolute form.
     *
     * @throws BadInput if the path is too long for a Unix domain socket
     */
    public static Path checked(Path path) {
        int bytes = path.toAbsolutePath().toString().getBytes(StandardCharsets.UTF_8).length;
        if (bytes > MAX_PATH_BYTES) {
            throw new BadInput(
                    "control socket path " + path + " is too long: it has " + bytes + " bytes, and the maximum is "
                            + MAX_PATH_BYTES + " (set a shorter one with \"control\" in the configuration file)");
        }
        return path.toAbsolutePath();
    }
}
