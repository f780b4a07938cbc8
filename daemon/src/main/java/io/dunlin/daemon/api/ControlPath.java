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

/** Where a node's control socket is. */
public final class ControlPath {
    /** sockaddr_un's sun_path less its final zero (unix(7)), and less what the socket's first, hidden place takes more than its last. */
    private static final int LONGEST = 107 - SocketFile.HIDDEN_PLACE_LENGTH;

    private ControlPath() {}

    /** The socket of the node {@code name} unless its file says otherwise: {@code ${XDG_RUNTIME_DIR:-/run}/dunlin/NAME.sock}. */
    public static Path of(String name, Map<String, String> environment) {
        return directory(environment).resolve(name + ".sock");
    }

    /** Where the control sockets are that no file moved elsewhere. */
    public static Path directory(Map<String, String> environment) {
        String runtime = environment.getOrDefault("XDG_RUNTIME_DIR", "");
        return Path.of(runtime.isBlank() ? "/run" : runtime, "dunlin");
    }

    /**
     * The control sockets in a directory at which nodes listen. Those that killed nodes left are removed.
     *
     * @param directory of control sockets alone: {@link #directory}
     */
    public static List<Path> live(Path directory) throws IOException {
        var live = new ArrayList<Path>();
        try (var sockets = Files.newDirectoryStream(directory, "*.sock")) {
            for (Path socket : sockets) {
                if (SocketFile.isDead(socket)) {
                    Files.deleteIfExists(socket);
                } else {
                    live.add(socket);
                }
            }
        } catch (NoSuchFileException e) {
            // no node has run here yet
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return live;
    }

    /**
     * The path made absolute.
     *
     * @throws BadInput it is longer than the kernel takes
     */
    public static Path checked(Path path) {
        int bytes = path.toAbsolutePath().toString().getBytes(StandardCharsets.UTF_8).length;
        if (bytes > LONGEST) {
            throw new BadInput("control socket path " + path + " has " + bytes + " bytes: allowed are " + LONGEST
                    + ": name a shorter one (\"control\" in the node's file)");
        }
        return path.toAbsolutePath();
    }
}
