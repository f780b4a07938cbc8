package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.daemon.api.reply.NetworksReply;
import io.dunlin.node.platform.HostRanges;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UnderlayWarningsTest {
    private final UnderlayWarnings underlay = new UnderlayWarnings(
            Map.of("h1", IpAddress.parse("192.168.39.1")),
            1500,
            new HostRanges(
                    List.of(),
                    List.of(new HostRanges.Range(Cidr.parse("10.8.0.0/16"), "the route to 10.8.0.0/16 on eth1")),
                    List.of()));

    private List<String> about(String subnet, int underlayMtu) {
        var ofSwarm = new NetworksReply.SwarmDetails("id", true, false, Map.of(), List.of(), List.of());
        return underlay.check(new NetworksReply.Network(
                "n", 4096, List.of(subnet), underlayMtu, false, false, false, 0, "swarm", false, null, ofSwarm));
    }

    @Test
    void warnsOfASubnetThatContainsANodeAndOfAnMtuBeyondTheHosts() {
        assertThat(about("192.168.0.0/16", 0)).singleElement().asString().contains("node h1 has 192.168.39.1");
        assertThat(about("10.0.0.0/24", 9000)).singleElement().asString().contains("this host's is 1500");
        assertThat(about("fd00::/64", 1500)).isEmpty();
    }

    @Test
    void warnsOfASubnetThatTheHostHasARouteTo() {
        assertThat(about("10.8.1.0/24", 0)).singleElement().asString().contains("route to 10.8.0.0/16 on eth1");
        assertThat(about("10.9.0.0/24", 0)).isEmpty();
    }
}
