package io.dunlin.daemon.config;

import io.dunlin.node.syntax.files.SecretFileReader;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Resolves the paths in a configuration file. Relative paths are resolved against the directory of that file, so they
 * do not depend on where the node is started.
 *
 * <p>A state file in the working directory is also found, with a warning that says where to move it, so that a node
 * never loses stored data.
 */
final class PathResolver {
    private final String nodeFile;
    private final Path configDirectory;
    private final Path workingDirectory;
    private final List<String> warnings = new ArrayList<>();

    PathResolver(String nodeFile, Path configDirectory, Path workingDirectory) {
        this.nodeFile = nodeFile;
        this.configDirectory = configDirectory;
        this.workingDirectory = workingDirectory;
    }

    static PathResolver of(String nodeFile) {
        Path workingDirectory = Path.of("").toAbsolutePath();
        Path file = workingDirectory.resolve(nodeFile).normalize();
        Path directory = file.getParent();
        // If the configuration comes from a pipe, as in --config <(make-config), it has no directory, so use the
        // working directory.
        boolean isPiped = file.startsWith("/dev") || file.startsWith("/proc");
        return new PathResolver(
                nodeFile, directory == null || isPiped ? workingDirectory : directory, workingDirectory);
    }

    /** Resolves the path of a file that the node recreates on every startup. */
    Path generatedFile(String path) {
        return configDirectory.resolve(path);
    }

    /** Resolves the path of a key file, and records a warning if an unexpected user owns it. */
    Path secret(String path) {
        Path file = configDirectory.resolve(path);
        SecretFileReader.warning(file).ifPresent(warnings::add);
        return file;
    }

    /**
     * Resolves the path of a state file. If the file exists in both the configuration directory and the working
     * directory, the more recently modified file is used.
     */
    Path stateFile(String path) {
        Path preferred = configDirectory.resolve(path);
        Path legacy = workingDirectory.resolve(path);
        try {
            boolean useLegacy = !preferred.equals(legacy)
                    && Files.exists(legacy)
                    && (!Files.exists(preferred)
                            || Files.getLastModifiedTime(legacy).compareTo(Files.getLastModifiedTime(preferred)) > 0);
            return useLegacy ? useLegacyPath(path, legacy, preferred) : preferred;
        } catch (IOException e) {
            throw new BadInput("cannot access " + path + ": " + OneLine.reason(e), e);
        }
    }

    private Path useLegacyPath(String path, Path legacy, Path preferred) {
        warnings.add(nodeFile + ": \"" + path + "\" resolved to " + legacy + ", in the working directory. Move it to "
                + preferred + ": relative paths are resolved against the directory of the configuration file");
        return legacy;
    }

    /** Returns a warning for each file that was found in the working directory or is owned by an unexpected user. */
    List<String> warnings() {
        return List.copyOf(warnings);
    }
}
