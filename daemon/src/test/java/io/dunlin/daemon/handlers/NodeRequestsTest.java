package io.dunlin.daemon.handlers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.ControlServer;
import io.dunlin.daemon.api.NodeUnderControl;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.PoolsReply;
import io.dunlin.daemon.api.reply.StatsReply;
import io.dunlin.daemon.api.reply.StatusReply;
import io.dunlin.daemon.api.request.NodeRequests.GetPools;
import io.dunlin.daemon.api.request.NodeRequests.GetStats;
import io.dunlin.daemon.api.request.NodeRequests.GetStatus;
import io.dunlin.daemon.api.request.NodeRequests.ReclaimAddresses;
import io.dunlin.daemon.api.request.NodeRequests.RevealKeys;
import io.dunlin.daemon.api.spec.FlowSelection;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.ipsec.OutboundSa;
import io.dunlin.ipsec.SaKey;
import io.dunlin.ipsec.Spi;
import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.node.ClusterStats;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.RemoteSpec;
import io.dunlin.node.reconcile.loops.EndpointReconciler;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.testkit.Await;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.io.Traffic;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests the requests for a node's counters, pools, keys and packet traces. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class NodeRequestsTest extends NodeUnderControl {
    @Test
    void reportsCounters() throws IOException {
        var network = node.network(NetworkSpec.named("backend").vni(7).subnet("10.0.0.0/24"));
        network.attach(EndpointSpec.named("e").address("10.0.0.2").inMemory());

        StatsReply stats;
        try (var client = ControlClient.connect(path)) {
            stats = client.send(new GetStats());
        }

        assertThat(stats.node()).isEqualTo("n");
        assertThat(stats.socket()).isEqualTo(node.socketKind());
        assertThat(stats.networks())
                .containsExactly(new StatsReply.Network(
                        "backend",
                        7,
                        1450,
                        List.of("e"),
                        0,
                        Traffic.NONE,
                        List.of(new StatsReply.Workload("e", Traffic.NONE))));
        assertThat(stats.counters()).containsOnlyKeys(Counter.values());
        assertThat(stats.cluster()).isNull();
    }

    @Test
    void reportsStatus() throws IOException {
        var network = node.network(NetworkSpec.named("backend").vni(7).subnet("10.0.0.0/24"));
        network.attach(EndpointSpec.named("e").address("10.0.0.2").inMemory());
        network.remote(RemoteSpec.named("far").address("10.0.0.3").vtep("127.0.0.9"));
        EndpointSpec late = EndpointSpec.named("late").namespace("/run/netns/dunlin-none");
        var kept = new EndpointReconciler(late, () -> () -> {}, _ -> {});
        upkeep.register(kept, "endpoint late of backend").settled().join();

        StatusReply status;
        try (var client = ControlClient.connect(path)) {
            status = client.send(new GetStatus());
        }

        assertThat(status.node()).isEqualTo("n");
        assertThat(status.peers()).isEmpty();
        assertThat(status.waiting())
                .containsExactly(new StatusReply.Waiting(
                        "endpoint late of backend",
                        "namespace /run/netns/dunlin-none does not exist: ip netns add dunlin-none creates it"));
        assertThat(status.networks())
                .containsExactly(new StatusReply.Network(
                        "backend",
                        7,
                        List.of("10.0.0.0/24"),
                        1450,
                        false,
                        false,
                        List.of(
                                new StatusReply.EndpointLocation("e", "n", List.of("10.0.0.2"), "in memory"),
                                new StatusReply.EndpointLocation("far", "", List.of("10.0.0.3"), "behind 127.0.0.9"))));
    }

    @Test
    void reportsPoolUsageAndReclaimsNothingFromALiveNode() throws IOException {
        var network = node.network(NetworkSpec.named("backend").vni(7));
        network.attach(EndpointSpec.named("e").inMemory());
        try (var client = ControlClient.connect(path)) {
            PoolsReply pools = client.send(new GetPools());
            assertThat(pools.pools())
                    .extracting("pool", "granted", "size", "quarantined")
                    .containsExactly(
                            tuple("10.0.0.0/8 cut into /24", "1", "65536", "0"),
                            tuple("VNIs 4096 to 16777215", "0", "16773120", "0"));
            assertThat(pools.networks())
                    .extracting("name", "vni", "subnets", "owner", "encrypted", "internal")
                    .containsExactly(tuple("backend", 7, List.of("10.0.0.0/24"), "n", false, false));
            assertThat(pools.networks().getFirst().usage())
                    .extracting("pool", "granted", "size", "quarantined")
                    .containsExactly(tuple("10.0.0.0/24", "1", "253", "0"));
        }
        try (var client = ControlClient.connect(path)) {
            assertThatThrownBy(() -> client.send(new ReclaimAddresses("gone")))
                    .hasMessageContaining("not a known host");
        }
        try (var client = ControlClient.connect(path)) {
            assertThatThrownBy(() -> client.send(new ReclaimAddresses("n")))
                    .isInstanceOf(BadInput.class)
                    .hasMessage(
                            "the node rejected the request: node \"n\" is still alive: only the addresses of a departed node can be reclaimed");
        }
    }

    @Test
    void reportsGossipState() throws IOException {
        var config = NodeConfig.named("g")
                .dataPath("127.0.0.1")
                .port(freePort())
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE)
                .gossip(GossipConfig.named("g").listen("127.0.0.1:0"));
        Path socket = directory.resolve("g.sock");
        try (var gossiping = OverlayNode.start(config);
                var _ = ControlServer.start(Supervisor.standalone(), requests(gossiping, false), socket);
                var client = ControlClient.connect(socket)) {
            assertThat(client.send(new GetStats()).cluster()).isEqualTo(new ClusterStats(1, 0, 0, 0, Map.of()));
        }
    }

    @Test
    void tracesPacketsAsTheyCome() throws IOException, InterruptedException {
        var network = node.network(NetworkSpec.named("backend").vni(7).subnet("10.0.0.0/24"));
        var endpoint =
                network.attach(EndpointSpec.named("e").address("10.0.0.2").inMemory());
        var lines = new ArrayBlockingQueue<String>(100);
        var tracing = Thread.ofVirtual().start(() -> {
            try (var client = ControlClient.connect(path)) {
                client.trace(2, new FlowSelection(null, null, null), lines::add);
                lines.add("end");
            } catch (IOException e) {
                lines.add(e.toString());
            }
        });

        // The trace starts asynchronously, so packets are sent until it has captured two.
        while (!tracing.join(Duration.ofMillis(20))) {
            endpoint.packets().write(ByteBuffer.wrap(new byte[] {0x45}));
        }

        var seen = new ArrayList<String>();
        lines.drainTo(seen);
        assertThat(seen).hasSize(3).last().isEqualTo("end");
        assertThat(seen.getFirst()).startsWith("#1 ");
    }

    @Test
    void listsAndFiltersFlows() throws IOException {
        var network = node.network(NetworkSpec.named("backend").vni(7).subnet("10.0.0.0/24"));
        var endpoint =
                network.attach(EndpointSpec.named("e").address("10.0.0.2").inMemory());
        var syn = Transport.tcp(4000, 80, Transport.SYN, new byte[0], new byte[0]);
        endpoint.packets()
                .write(ByteBuffer.wrap(
                        Ipv4Packet.of("10.0.0.2", "10.0.0.9").carrying(syn).bytes()));
        Await.await(() -> !node.flows().local().flows().isEmpty());

        assertThat(ask("GET /v1/flows?scope=cluster&endpoint=e&verdict=audited,refused HTTP/1.1\r\n\r\n"))
                .contains("\"port\":80,\"verdict\":\"dropped\",\"dropReason\":\"unknown-destination\",\"count\":1");
        assertThat(ask("{\"ask\":\"flows\",\"verdict\":\"allowed\"}\n")).contains("\"flows\":[]");
        assertThat(ask("{\"ask\":\"flows\",\"scope\":\"world\"}\n")).contains("expected node or cluster");
        assertThat(ask("{\"ask\":\"trace\",\"packets\":1,\"verdict\":\"bad\"}\n"))
                .contains("unknown verdict", "port-not-offered, dropped or refused");
    }

    @Test
    void showsKeysOnlyIfEnabledAtStartup() throws IOException {
        byte[] key = HexFormat.of().parseHex("000102030405060708090a0b0c0d0e0fa0a1a2a3");
        var sa = new OutboundSa(new Spi(0x1001), new SaKey(key), true, 10);
        var associations = new SecurityAssociations(
                List.of(new SecurityAssociations.Outbound(IpAddress.parse("192.0.2.2"), 4500, sa)), List.of());
        node.associate(associations);
        assertThat(ask("{\"ask\":\"reveal\"}\n")).contains("\"error\"").doesNotContain("0001020304");
        try (var client = ControlClient.connect(path)) {
            assertThatThrownBy(() -> client.send(new RevealKeys()))
                    .isInstanceOf(BadInput.class)
                    .hasMessage(
                            "the node rejected the request: node n does not allow key export: start it with overlay-node run --unsafe-show-keys to enable it");
        }

        Path showing = directory.resolve("showing.sock");
        try (var _ = ControlServer.start(Supervisor.standalone(), requests(node, true), showing);
                var client = ControlClient.connect(showing)) {
            assertThat(client.send(new RevealKeys()).lines())
                    .containsExactly("\"IPv4\",\"127.0.0.1\",\"192.0.2.2\",\"0x00001001\","
                            + "\"AES-GCM with 16 octet ICV [RFC4106]\",\"0x000102030405060708090a0b0c0d0e0fa0a1a2a3\","
                            + "\"NULL\",\"\"");
        }
        node.associate(SecurityAssociations.NONE);
        associations.wipe();
    }

    @Test
    void aNodeWithoutKeyRotationReportsThat() throws IOException {
        for (String what : List.of("keys", "rotate")) {
            assertThat(ask("{\"ask\":\"" + what + "\"}\n"))
                    .startsWith(
                            "{\"error\":\"node n does not rotate keys: key rotation requires gossip with a keyFile");
        }
    }
}
