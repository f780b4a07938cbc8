package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.daemon.api.reply.KeysReply;
import io.dunlin.daemon.api.reply.PathReply;
import io.dunlin.daemon.api.reply.PublishedPorts;
import io.dunlin.daemon.api.reply.ReachabilityReply;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.reply.StatusReply;
import io.dunlin.daemon.text.StatusText;
import io.dunlin.node.Problem;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StatusCommandTest {
    @Test
    void oneScreenShowsPeersEndpointsAndProblems() {
        var backend = new StatusReply.Network(
                "backend",
                4096,
                List.of("10.0.0.0/24"),
                1409,
                true,
                false,
                List.of(
                        new StatusReply.EndpointLocation(
                                "web.1", "host1", List.of("10.0.0.2"), "eth0 in /run/netns/web1"),
                        new StatusReply.EndpointLocation("db", "host2", List.of("10.0.0.13"), "")));
        var web = new ServicesReply.Service(
                "backend",
                "web",
                "vip",
                List.of("10.0.0.4"),
                List.of("80:8080/tcp"),
                "round-robin",
                false,
                null,
                "host1",
                List.of("host1"),
                List.of(),
                new PublishedPorts(List.of()),
                null,
                null,
                Map.of(),
                List.of(),
                null);
        var status = new StatusReply(
                "host1",
                "192.168.39.1 port 4789",
                "linux (sendmmsg; no UDP_SEGMENT)",
                List.of("large datagrams arrive one by one"),
                "JDK",
                "192.168.39.1:7946",
                new ReachabilityReply(
                        "reachable", "", "192.168.39.1", List.of(), "none", List.of(), List.of(), List.of(), List.of()),
                List.of(
                        new StatusReply.Peer(
                                "host2",
                                "alive",
                                "192.168.39.2",
                                "open",
                                "2026-01-31T11:00:00Z",
                                1,
                                new PathReply("direct", null, "192.168.39.2:4789", 0.25),
                                "signed"),
                        new StatusReply.Peer(
                                "laptop",
                                "alive",
                                "",
                                "open",
                                null,
                                0,
                                new PathReply("relayed", "host2", "192.168.39.2:4789", 31.27),
                                "signed"),
                        new StatusReply.Peer(
                                "long-name",
                                "failed",
                                "192.168.39.30",
                                "unknown",
                                null,
                                0,
                                new PathReply("direct", null, "192.168.39.30:4789", 0.3),
                                null)),
                List.of(backend),
                List.of(web),
                new KeysReply(3, "2026-01-31T12:00:00Z", List.of(), 2, Map.of("pairwise", 0, "signed", 2)),
                List.of(new StatusReply.Waiting("endpoint web.2 of backend", "process 7 does not run")),
                List.of(
                        new Problem(Problem.WAITING, "endpoint web.2 of backend", "process 7 does not run"),
                        new Problem(Problem.NODE, "node long-name", "down")));

        assertThat(StatusText.lines(status)).containsExactly("""
                node host1, data path 192.168.39.1 port 4789, 2 problems
                  endpoint web.2 of backend: process 7 does not run
                  node long-name: down
                gossip on 192.168.39.1:7946
                reachability: reachable, seen as 192.168.39.1
                PEER        STATE    DATA PATH       PACKETS   LAST CONTACT           ENDPOINTS   KEYS     RTT      PATH
                host2       alive    192.168.39.2    open      2026-01-31T11:00:00Z   1           signed   0.25ms   direct
                laptop      alive    outbound-only   open      -                      0           signed   31.3ms   relayed by host2
                long-name   failed   192.168.39.30   unknown   never                  0           -        -        -
                network backend: VNI 4096, 10.0.0.0/24, MTU 1409, encrypted
                  ENDPOINT   ADDRESSES   NODE    WHERE
                  web.1      10.0.0.2    host1   eth0 in /run/netns/web1
                  db         10.0.0.13   host2   -
                service backend/web: 10.0.0.4, 80:8080/tcp, 0 of 0 backends healthy
                keys: epoch 3, next due 2026-01-31T12:00:00Z, nodes to send to 2 (2 signed)
                socket: linux (sendmmsg; no UDP_SEGMENT)
                bottleneck: large datagrams arrive one by one
                cipher: JDK
                """.lines().toArray(String[]::new));
    }

    @Test
    void aLargeNetworkIsNotListedInFull() {
        List<StatusReply.EndpointLocation> many = IntStream.range(0, 300)
                .mapToObj(i -> new StatusReply.EndpointLocation("e" + i, "host1", List.of(), "in memory"))
                .toList();
        var network = new StatusReply.Network("n", 1, List.of(), 1450, false, false, many);
        var status = new StatusReply(
                "host1",
                "",
                "portable",
                List.of(),
                null,
                null,
                null,
                List.of(),
                List.of(network),
                List.of(),
                null,
                List.of(),
                List.of());

        assertThat(StatusText.lines(status))
                .hasSize(26)
                .startsWith("node host1, data path , everything is up", "no known peers")
                .endsWith("  and 280 more (use --json to list all)", "socket: portable");
    }
}
