package io.dunlin.node;

import io.dunlin.node.diagnosis.FlowReports;
import io.dunlin.node.packet.workers.DataPaths;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;

/** A view of who has called whom, and of what became of the calls. Obtained from {@link OverlayNode#flows()}. Thread-safe. */
public final class NodeFlows {
    private final FlowReports reports;
    private final DataPaths dataPaths;

    NodeFlows(FlowReports reports, DataPaths dataPaths) {
        this.reports = reports;
        this.dataPaths = dataPaths;
    }

    /** Returns the flows that this node has recorded: those from and to its own endpoints and published ports. */
    public FlowReport local() {
        return reports.local();
    }

    /**
     * Collects the flows of all nodes. In a swarm, other nodes tell a manager everything, and a worker only the calls
     * that its own endpoints have made. Without a swarm, they report the networks that this node is attached to.
     *
     * @param timeout the time after which the nodes that have not answered are reported as missing
     */
    public FlowReport cluster(Duration timeout) throws InterruptedException {
        return reports.cluster(timeout);
    }

    /**
     * Like {@link OverlayNode#trace}, but reports and counts only the packets that the filter selects. All packets are
     * forwarded more slowly until the trace ends.
     *
     * @return an action that ends this trace
     */
    public Runnable trace(int packets, FlowFilter filter, Consumer<String> lines) throws IOException {
        if (packets < 0) {
            throw new IllegalArgumentException(
                    "invalid number of packets to trace " + packets + ": expected 0 or more");
        }
        return dataPaths.trace(packets, filter, lines);
    }
}
