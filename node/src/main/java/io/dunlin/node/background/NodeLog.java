package io.dunlin.node.background;

import io.dunlin.gossip.log.PrintableLog;

/** The loggers of a node. */
public final class NodeLog {
    /**
     * The logger for all components of a node. Its name is the fully qualified class name of {@code OverlayNode}, which
     * applications use to configure it.
     */
    public static final PrintableLog LOG = PrintableLog.of("io.dunlin.node.OverlayNode");

    /**
     * The logger for cluster membership changes. It is a separate logger, so that these changes can be shown even when
     * the main log level is set to warning.
     */
    public static final PrintableLog PEERS = PrintableLog.of("io.dunlin.node.peers");

    private NodeLog() {}
}
