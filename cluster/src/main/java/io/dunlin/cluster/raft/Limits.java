package io.dunlin.cluster.raft;

import io.microraft.RaftConfig;

/**
 * Bounds the Raft log on the disk, in memory and in messages. The simulation uses small values, so that short histories reach every bound.
 *
 * @param snapshotEntries a snapshot is taken at each multiple of this index
 * @param snapshotBytes a snapshot is also taken when the entries applied since the last one are larger than this
 * @param retainedBytes how much of the log before a snapshot stays in memory for followers that are behind
 * @param batchBytes the maximum size of the entries in one message, unless it has only one
 * @param pendingEntries the capacity of MicroRaft's log for uncommitted entries
 * @param pendingBytes the maximum size of all proposals that await their commit, unless there is only one
 */
record Limits(
        int snapshotEntries,
        long snapshotBytes,
        long retainedBytes,
        long batchBytes,
        int pendingEntries,
        long pendingBytes) {
    static final Limits DEFAULT = new Limits(10_000, 8 << 20, 1 << 20, 1 << 20, 5000, 16 << 20);

    /**
     * Returns the maximum number of uncommitted proposals. They must never fill the log: if the leader then died, no
     * successor could append the entry that starts its term.
     */
    int maxProposals() {
        return pendingEntries * 4 / 5;
    }

    /**
     * Returns MicroRaft's configuration. Its timeouts are measured on the manager's clock, which runs at twice the
     * host's speed.
     */
    RaftConfig config() {
        return RaftConfig.newBuilder()
                .setLeaderElectionTimeoutMillis(500)
                .setLeaderHeartbeatPeriodSecs(1)
                .setLeaderHeartbeatTimeoutSecs(2)
                .setCommitCountToTakeSnapshot(snapshotEntries)
                .setMaxPendingLogEntryCount(pendingEntries)
                .setRaftNodeReportPublishPeriodSecs(1)
                .build();
    }
}
