package io.dunlin.node.background;

import io.dunlin.common.log.PrintableLog;
import java.io.Closeable;
import java.io.IOException;

/**
 * Closes a node completely, whichever thread asks for it.
 *
 * <ul>
 *   <li>Programs often close a node because their thread has been interrupted. That status must not cut short the waits
 *       with which the node leaves its cluster, or its peers would consider it failed.
 *   <li>A service watcher holds a node's lock, and may run on one of the node's threads, so it cannot wait for them to stop.
 * </ul>
 */
public final class NodeClosing {
    private static final PrintableLog LOG = PrintableLog.of(NodeClosing.class);
    private static final ThreadLocal<Boolean> IS_IN_WATCHER = new ThreadLocal<>();

    private NodeClosing() {}

    /** Runs a watcher on this thread, and lets {@link #close} recognize its calls. */
    public static void runWatcher(Runnable watcher) {
        boolean isOutermost = IS_IN_WATCHER.get() == null;
        IS_IN_WATCHER.set(true);
        try {
            watcher.run();
        } finally {
            if (isOutermost) {
                IS_IN_WATCHER.remove();
            }
        }
    }

    /** Closes a node and keeps the interrupt status. If the caller is a watcher, only starts a thread that closes it. */
    public static void close(String name, Closeable node) throws IOException {
        if (IS_IN_WATCHER.get() != null) {
            Thread.ofPlatform().name("dunlin-close-" + name).daemon(false).start(() -> closeOrLog(name, node));
            return;
        }
        boolean wasInterrupted = Thread.interrupted();
        try {
            node.close();
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static void closeOrLog(String name, Closeable node) {
        try {
            node.close();
        } catch (IOException | RuntimeException e) {
            LOG.error("{}: cannot close the node as a watcher has requested", name, e);
        }
    }
}
