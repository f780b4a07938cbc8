package io.dunlin.node.background;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.vxlan.io.internal.FileOwner;
import java.nio.file.Path;

/**
 * Warns at startup if a file that the node trusts is owned by another user. The file is still used, because the node
 * may simply have run as that user before. The next write changes the file's owner to the current user.
 */
public final class FileWarning {
    private static final PrintableLog LOG = PrintableLog.of(FileWarning.class);

    private FileWarning() {}

    /**
     * Logs a warning if the file exists and is owned by another user.
     *
     * @param what a description of the file, for the log
     * @param risk what that user may have done with the file, as a phrase that completes "who may have ..."
     */
    public static void warnIfForeignOwner(String node, String what, Path file, String risk) {
        FileOwner.stranger(file)
                .ifPresent(owner ->
                        LOG.warn("node {}: {} {} belongs to user {}, who may have {}", node, what, file, owner, risk));
    }
}
