package io.dunlin.cluster.state;

/** The role of a node in its swarm. Constants may only be appended, because the ordinal is stored. */
public enum Role {
    /** A node that runs tasks and carries overlay traffic, and requests allocations from the managers. */
    WORKER,
    /** A worker that also replicates the cluster state with Raft. */
    MANAGER
}
