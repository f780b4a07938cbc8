package io.dunlin.daemon.config;

import io.dunlin.overlay.input.BadInput;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Verifies that a node would be able to create the files specified in its configuration. Nothing is created. */
public final class StatePaths {
    private StatePaths() {}

    /**
     * Checks the control socket path and the state file paths, and rejects any that would make startup fail.
     *
     * @throws BadInput for the first invalid path
     */
    public static void check(NodePlan plan, Path control) {
        if (Files.isDirectory(control) || Files.isRegularFile(control)) {
            throw new BadInput(plan.location() + "control socket path " + control + " is an existing "
                    + (Files.isDirectory(control) ? "directory" : "file") + ": remove it, or choose another path");
        }
        checkFile(plan, "keys.ringFile", plan.node().keys().ringFile());
        checkFile(plan, "pools.stateFile", plan.node().pools().stateFile());
    }

    private static void checkFile(NodePlan plan, String key, @Nullable Path file) {
        if (file == null) {
            return;
        }
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new BadInput(plan.location() + key + " " + file + " is not a regular file");
        }
        Path directory = file.toAbsolutePath().getParent();
        if (directory != null && Files.notExists(directory)) {
            throw new BadInput(
                    plan.location() + key + " " + file + ": directory " + directory + " does not exist: create it");
        }
    }
}
