package io.dunlin.cluster.scheduler;

import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.TaskMeans;

/**
 * A node as the scheduler sees it.
 *
 * @param isLost whether both gossip and the managers consider the node down. A node that is merely slow keeps its tasks
 * @param isDeaf whether the node fails to acknowledge its assignments
 * @param means the node's capacity for tasks
 */
record TaskPlace(NodeEntry node, boolean isLost, boolean isDeaf, TaskMeans means) {}
