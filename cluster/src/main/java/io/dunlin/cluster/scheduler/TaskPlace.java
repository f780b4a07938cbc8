package io.dunlin.cluster.scheduler;

import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.TaskMeans;

/**
 * A node that tasks can run on.
 *
 * @param isLost whether gossip and the managers both hold it for dead. A node that is only slow keeps its tasks
 * @param isDeaf whether it does not do what managers tell it
 * @param means what it offers to its tasks
 */
record TaskPlace(NodeEntry node, boolean isLost, boolean isDeaf, TaskMeans means) {}
