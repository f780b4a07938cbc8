package io.dunlin.node.background;

import io.dunlin.gossip.log.PrintableLog;

/** The loggers of a node. */
public final class NodeLog {
    /** The logger for all components of a node. Applications configure it under the name of {@code OverlayNode}. */
    public static final PrintableLog LOG = PrintableLog.of("io.dunlin.node.OverlayNode");

    /**
     * The logger for membership changes. It is separate so that they can be shown even when the rest of the log is
     * limited to warnings.
     */
    public static final PrintableLog PEERS = PrintableLog.of("io.dunlin.node.peers");

    private NodeLog() {}
}
