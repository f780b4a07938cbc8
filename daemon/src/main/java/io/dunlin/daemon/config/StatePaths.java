package io.dunlin.daemon.config;

import io.dunlin.daemon.errors.BadInput;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Checks, without creating anything, that a node could create the files that its configuration names. */
public final class StatePaths {
    private StatePaths() {}

    /**
     * Rejects the paths that would make startup fail.
     *
     * @throws BadInput for the first such path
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
