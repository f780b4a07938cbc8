package io.dunlin.cluster.scheduler;

import io.dunlin.cluster.state.NodeCapacity;
import io.dunlin.cluster.state.NodeEntry;

/**
 * A node as the scheduler sees it.
 *
 * @param isLost whether both gossip and the managers consider the node down. A node that is merely slow keeps its tasks
 * @param isUnresponsive whether the node fails to acknowledge its assignments
 * @param capacity the node's capacity for tasks
 */
record NodeInfo(NodeEntry node, boolean isLost, boolean isUnresponsive, NodeCapacity capacity) {}
