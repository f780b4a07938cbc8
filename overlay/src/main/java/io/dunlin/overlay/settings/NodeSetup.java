package io.dunlin.overlay.settings;

import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;

/** The complete configuration with which a node starts. */
public record NodeSetup(NodeConfig config, NodeOptions options) {}
