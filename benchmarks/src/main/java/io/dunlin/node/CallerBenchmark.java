package io.dunlin.node;

import io.dunlin.benchmarks.MayAllocate;
import io.dunlin.gossip.Row;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures {@link OverlayNetwork#caller}, in nanoseconds. The node tracks 10,000 endpoints on 100 other nodes, and the
 * lookups visit all of them in random order.
 * <pre>{@code benchmarks/run --long CallerBenchmark}</pre>
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class CallerBenchmark {
    private static final int NODES = 100;
    private static final int ENDPOINTS = 100;
    private static final int PORT = 14_789;
    private static final Vni BACKEND = new Vni(4096);

    @Param({"4", "6"})
    public int ipVersion;

    private OverlayNode node;
    private OverlayNetwork network;
    private InetSocketAddress[] clients;
    private int next;

    /** Starts the node, and injects the node and endpoint records that it would normally learn through gossip. */
    @Setup
    public void start() throws IOException {
        node = OverlayNode.start(NodeConfig.named("host0")
                .dataPath("127.0.203.100")
                .port(PORT)
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE));
        network = node.network(NetworkSpec.named("backend")
                .vni(BACKEND.value())
                .subnet("10.0.0.0/16")
                .subnet("fd00:a::/64"));
        var addresses = new ArrayList<IpAddress>();
        synchronized (node.parts().lock) {
            try (var _ = node.parts().lock.change()) {
                for (int host = 1; host <= NODES; host++) {
                    announce(host, addresses);
                }
            }
        }
        Collections.shuffle(addresses, new Random(1));
        clients = addresses.stream()
                .map(address -> new InetSocketAddress(address.toInetAddress(), 49_152))
                .toArray(InetSocketAddress[]::new);
    }

    private void announce(int host, List<IpAddress> addresses) {
        String owner = "host" + host;
        var at = new NodeRecord(PORT, List.of(IpAddress.parse("127.0.203." + (100 + host))), 1, null, null);
        put(NodeRecord.TABLE, owner, at.encode(), owner);
        for (int i = 1; i <= ENDPOINTS; i++) {
            var address = IpAddress.parse(ipVersion == 4 ? "10.0." + host + "." + i : "fd00:a::" + host + ":" + i);
            var endpoint = new EndpointRecord(BACKEND, 0, List.of(address), ServiceRole.of("service" + i, 1))
                    .withLabels(Map.of("team", "ops"));
            put(EndpointRecord.TABLE, RowKey.of(BACKEND, "e" + host + "-" + i), endpoint.encode(), owner);
            addresses.add(address);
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

    /** The JDK copies an address's bytes. Once compiled, that copy is eliminated for IPv4, but not for IPv6. */
    @Benchmark
    @MayAllocate
    public Caller caller() {
        next = next + 1 == clients.length ? 0 : next + 1;
        return network.caller(clients[next]).orElseThrow();
    }
}
