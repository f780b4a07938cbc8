package io.dunlin.cluster.raft;

import io.microraft.RaftConfig;

/**
 * Size limits for the Raft log on disk, in memory and in messages. The simulation tests use small values, so that short
 * runs reach every limit.
 *
 * @param snapshotEntries the snapshot interval, in log entries
 * @param snapshotBytes the snapshot threshold in bytes: a snapshot is also taken when the entries applied since the
 *     last one exceed this size
 * @param retainedBytes how many bytes of already snapshotted entries are kept in memory for lagging followers
 * @param batchBytes the maximum size of the entries in one message; a single entry may exceed it
 * @param pendingEntries the maximum number of uncommitted entries in MicroRaft's log
 * @param pendingBytes the maximum total size of uncommitted proposals; a single proposal may exceed it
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
     * Returns the maximum number of uncommitted proposals. Proposals must never fill the log: if the leader then
     * failed, a new leader could not append the no-op entry that starts its term.
     */
    int maxProposals() {
        return pendingEntries * 4 / 5;
    }

    /**
     * Returns MicroRaft's configuration. Its timeouts are measured on the Raft clock, which runs twice as fast as real
     * time.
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
