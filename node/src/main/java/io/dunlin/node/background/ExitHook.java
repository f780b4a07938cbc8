package io.dunlin.node.background;

import io.dunlin.common.log.PrintableLog;

/** Runs a task if the JVM exits while a node is open. Thread-safe. */
public final class ExitHook {
    private static final PrintableLog LOG = PrintableLog.of(ExitHook.class);

    private final Thread thread;

    public ExitHook(String node, Runnable task) {
        this.thread = new Thread(null, task, "dunlin-exit-" + node, 0, false);
    }

    public void register() {
        try {
            Runtime.getRuntime().addShutdownHook(thread);
        } catch (IllegalStateException e) {
            LOG.debug("{} will not run, because a shutdown hook has started the node", thread.getName(), e);
        }
    }

    /** Lets the JVM forget the task, and with it the node. Idempotent. */
    public void remove() {
        try {
            var _ = Runtime.getRuntime().removeShutdownHook(thread);
        } catch (IllegalStateException e) {
            LOG.debug("{} cannot be removed, because the JVM is exiting", thread.getName(), e);
        }
    }
}
