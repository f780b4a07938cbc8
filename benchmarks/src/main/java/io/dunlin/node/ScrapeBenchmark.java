package io.dunlin.node;

import io.dunlin.benchmarks.MayAllocate;
import io.dunlin.gossip.Row;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.Backend;
import io.dunlin.metrics.Exposition;
import io.dunlin.metrics.TextFormat;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures the duration of one metrics scrape, in milliseconds. The scraped node tracks 10,000 remote endpoints on 100
 * other nodes. Half of the endpoints are backends of one service.
 * <pre>{@code benchmarks/run --long ScrapeBenchmark}</pre>
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
public class ScrapeBenchmark {
    private static final int NODES = 100;
    private static final int ENDPOINTS = 100;
    private static final int PORT = 14_789;
    private static final Vni BACKEND = new Vni(4096);

    private OverlayNode node;
    private Exposition exposition;

    /** Starts the node, and injects the node and endpoint records that it would normally learn through gossip. */
    @Setup
    public void start() throws IOException {
        node = OverlayNode.start(NodeConfig.named("host0")
                .dataPath("127.0.98.1")
                .port(PORT)
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE));
        OverlayNetwork network =
                node.network(NetworkSpec.named("backend").vni(BACKEND.value()).subnet("10.0.0.0/16"));
        network.service(ServiceSpec.named("web").vip("10.0.255.1"));
        synchronized (node.parts().lock) {
            try (var _ = node.parts().lock.change()) {
                for (int host = 1; host <= NODES; host++) {
                    announce(host);
                }
            }
        }
        int known = network.peers().count();
        if (known != NODES * ENDPOINTS) {
            throw new IllegalStateException("expected " + NODES * ENDPOINTS + " remote endpoints, found " + known);
        }
        exposition = new Exposition(node);
    }

    private void announce(int host) {
        String owner = "host" + host;
        var at = new NodeRecord(PORT, List.of(IpAddress.parse("127.0.98." + (host + 1))), 1, null, null);
        put(NodeRecord.TABLE, owner, at.encode(), owner);
        for (int i = 1; i <= ENDPOINTS; i++) {
            var role = i % 2 == 0 ? new ServiceRole("web", 1, Backend.State.HEALTHY, Duration.ZERO) : null;
            var endpoint = new EndpointRecord(BACKEND, 0, List.of(IpAddress.parse("10.0." + host + "." + i)), role);
            put(EndpointRecord.TABLE, RowKey.of(BACKEND, "e" + host + "-" + i), endpoint.encode(), owner);
        }
    }

    private void put(String table, String key, Bytes value, String owner) {
        synchronized (node.parts().lock) {
            node.parts().peers.put(new Row(table, key, value, owner, 1, 1));
        }
    }

    @TearDown
    public void stop() throws IOException {
        node.close();
    }

    @Benchmark
    @MayAllocate
    public String scrape() {
        return exposition.text(TextFormat.OPENMETRICS);
    }
}
