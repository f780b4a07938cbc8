package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipam.Subnet;
import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a node knows what its own host uses, although the test calls it from another namespace. */
@Tag("slow")
class HiddenHostsNamespaceTest {
    private static final NetworkSpec BACKEND =
            NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24");

    private Hosts hosts;
    private NamespaceLab lab;

    @BeforeEach
    void start() {
        Hosts.assumePossible();
        hosts = new Hosts(1500);
        lab = hosts.lab();
    }

    @AfterEach
    void tearDown() throws IOException {
        if (hosts != null) {
            hosts.close();
        }
    }

    private OverlayNode node(String host, String address, PoolsConfig pools) throws IOException {
        lab.host(host, address + "/24");
        return hosts.start(host, NodeConfig.named(host).dataPath(address).pools(pools));
    }

    private void route(String host, String verb, String destination) {
        lab.ip(host, "route", verb, destination, "dev", NamespaceLab.UNDERLAY);
    }

    private static List<String> problems(OverlayNode node) {
        return node.health().problems().stream().map(Problem::detail).toList();
    }

    private static void awaitProblem(OverlayNode node, String text) {
        await(() -> problems(node).toString(), () -> problems(node).stream().anyMatch(detail -> detail.contains(text)));
    }

    private static String newSubnet(OverlayNode node, String network) {
        return node.network(NetworkSpec.named(network))
                .spec()
                .subnets()
                .getFirst()
                .toString();
    }

    @Test
    void onlyAHostThatUsesTheDefaultPoolStartsElsewhereInIt() throws IOException {
        OverlayNode cloud = node("h1", "10.0.5.1", PoolsConfig.DEFAULT);
        OverlayNode office = node("h2", "192.168.39.2", PoolsConfig.DEFAULT);
        route("h2", "add", "10.0.0.0/8");

        assertThat(List.of(newSubnet(cloud, "a"), newSubnet(cloud, "b"), newSubnet(office, "a")))
                .containsExactly("10.119.0.0/24", "10.119.1.0/24", "10.0.0.0/24");
        assertThat(problems(cloud)).isEmpty();
        assertThat(problems(office)).isEmpty();
    }

    @Test
    void aChosenPoolSkipsWhatTheHostUsesAndExclusionsStillApply() throws IOException {
        IpamConfig chosen = IpamConfig.of().pool("10.20.0.0/16", 24);
        IpamConfig excluding = IpamConfig.defaults().exclude(Subnet.parse("10.119.0.0/16"));

        assertThat(newSubnet(node("h1", "10.20.0.1", PoolsConfig.DEFAULT.ranges(chosen)), "a"))
                .isEqualTo("10.20.1.0/24");
        assertThat(newSubnet(node("h2", "10.0.5.2", PoolsConfig.DEFAULT.ranges(excluding)), "a"))
                .isEqualTo("10.59.0.0/24");
    }

    @Test
    void aRouteThatAppearsLaterIsAProblemUntilItIsDeleted() throws IOException {
        OverlayNode node = node("h1", "192.168.39.1", PoolsConfig.DEFAULT);
        var _ = node.network(BACKEND.subnet("fd07::/64"));
        assertThat(problems(node)).isEmpty();

        route("h1", "add", "10.0.0.0/16");
        route("h1", "add", "fd07::/48");
        awaitProblem(node, "subnet 10.0.0.0/24 overlaps the host's route to 10.0.0.0/16 on u0");
        awaitProblem(node, "subnet fd07::/64 overlaps the host's route to fd07::/48 on u0");

        route("h1", "del", "10.0.0.0/16");
        route("h1", "del", "fd07::/48");
        await(() -> problems(node).toString(), () -> problems(node).isEmpty());
    }

    @Test
    void theDevicesOfAnyNodeAndRoutesOverThePoolDoNotCountButAVpnDoes() throws IOException {
        OverlayNode node = node(
                "h1", "192.168.39.1", PoolsConfig.DEFAULT.ranges(IpamConfig.of().pool("10.0.0.0/20", 24)));
        route("h1", "add", "10.0.0.0/16");
        var _ = node.network(BACKEND)
                .attach(EndpointSpec.named("host")
                        .address("10.0.0.9")
                        .namespace(lab.path("h1").toString())
                        .device("office"));
        OverlayNode other = hosts.start(
                "h1",
                NodeConfig.named("other")
                        .dataPath("192.168.39.1")
                        .port(4790)
                        .pools(node.config().pools()));
        var _ = other.network(BACKEND);
        assertThat(problems(other)).isEmpty();

        var _ = node.network(NetworkSpec.named("second").vni(4097).subnet("10.0.1.0/24"));
        lab.ip("h1", "tuntap", "add", "dev", "vpn", "mode", "tun");
        lab.ip("h1", "address", "add", "10.0.1.7/32", "dev", "vpn");
        awaitProblem(node, "overlaps the host's address 10.0.1.7 on vpn");
        assertThat(problems(node)).hasSize(1);
    }

    @Test
    void theAddressOfAnotherNodeIsAProblemWhereTheNetworkIsOpen() throws IOException {
        lab.host("h1", "192.168.39.1/24").host("h2", "10.0.0.77/32");
        lab.ip("h1", "route", "add", "default", "dev", NamespaceLab.UNDERLAY);
        lab.ip("h2", "route", "add", "default", "dev", NamespaceLab.UNDERLAY);
        OverlayNode first = hosts.start(
                "h1",
                NodeConfig.named("h1")
                        .dataPath("192.168.39.1")
                        .gossip(GossipConfig.named("h1").listen("192.168.39.1")));
        var _ = first.network(BACKEND);

        var _ = hosts.start(
                "h2",
                NodeConfig.named("h2")
                        .dataPath("10.0.0.77")
                        .gossip(GossipConfig.named("h2").listen("10.0.0.77").join("192.168.39.1")));

        awaitProblem(first, "subnet 10.0.0.0/24 overlaps the address 10.0.0.77 of node h2");
    }
}
