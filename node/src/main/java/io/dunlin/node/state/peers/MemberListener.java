package io.dunlin.node.state.peers;

import io.dunlin.common.threads.Supervised;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.GossipListener;
import io.dunlin.gossip.hooks.NonBlocking;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.background.Limits;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** The listener of a {@link ClusterMember}. It keeps the watchers on the gossip thread, which that class relies on. */
record MemberListener(
        LongFunction<FirstRow> nodeRow,
        Consumer<Bytes> messages,
        AtomicInteger undelivered,
        Limits limits,
        Supervisor supervisor)
        implements GossipListener, NonBlocking, Supervised {
    @Override
    public Optional<FirstRow> firstRow(long generation) {
        return Optional.of(nodeRow.apply(generation));
    }

    @Override
    public boolean tellsRunsByGeneration() {
        return true;
    }

    @Override
    public void message(Bytes data) {
        messages.accept(data);
    }

    @Override
    public boolean hasBacklog() {
        return undelivered.get() > 0;
    }

    @Override
    public void memberRefused(int maxMembers) {
        String detail = "this node knows at most " + maxMembers + ", so it ignores further ones: give the JVM a larger"
                + " heap (-Xmx), or split the cluster";
        limits.of("gossip members", detail).refused();
    }

    @Override
    public void rowsRefused(int maxRowsPerOwner, int maxRows, long maxBytes) {
        String detail = "they hold at most " + maxRows + " rows, " + maxRowsPerOwner + " of one node, and " + maxBytes
                + " bytes, so some endpoints, services or rules are unknown: give the JVM a larger heap (-Xmx), or raise"
                + " the TableLimits";
        limits.of("gossip tables", detail).refused();
    }
}
