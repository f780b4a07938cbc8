package io.dunlin.cluster.scheduler;

import io.dunlin.cluster.state.NodeCapacity;
import io.dunlin.cluster.state.NodeEntry;

/**
 * The scheduler's view of a node.
 *
 * @param isLost whether both gossip and the managers consider the node down. A node that is merely slow keeps its tasks
 * @param isUnresponsive whether the node fails to acknowledge its task assignments
 * @param capacity the task kinds and resources that the node has reported
 */
record NodeInfo(NodeEntry node, boolean isLost, boolean isUnresponsive, NodeCapacity capacity) {}
