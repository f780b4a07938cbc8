package io.dunlin.node.state.peers;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.Table;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.records.Metadata;
import io.dunlin.node.state.records.NodeRecordSigner;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Connects the {@link EndpointRows} to a running member. */
record EndpointGossiper(
        Gossip gossip,
        Table table,
        OwnRows rows,
        NodeRecordSigner signer,
        ScheduledExecutorService timer,
        Supervisor supervisor)
        implements EndpointRows.Gossiper {
    @Override
    public void write(String key, @Nullable Bytes value) {
        if (value == null) {
            rows.remove(table, key);
        } else {
            rows.put(table, key, value);
        }
    }

    @Override
    public Metadata sign(String key, Metadata metadata) {
        return signer.forMetadata().sign(gossip.config().name(), gossip.tables().generation(), key, metadata);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        var _ = timer.schedule(() -> run(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            supervisor.reportTask(Thread.currentThread().getName(), e);
        }
    }
}
