package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.testkit.Await;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.vxlan.packet.Counter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests real sandboxes that have no way out. The nodes have no upstream server, so a query that they forward gets SERVFAIL, and
 * one that they keep gets NXDOMAIN.
 */
@Timeout(120)
@Tag("slow")
class ClosedNetworkNamespaceTest {
    private static final String OUTSIDE = "192.168.39.9";
    private static final NetworkSpec JOB =
            NetworkSpec.named("job").vni(4096).subnet("10.0.0.0/24").plaintext();

    @TempDir
    private Path directory;

    private Hosts hosts;
    private NamespaceLab lab;

    @BeforeEach
    void start() {
        Hosts.assumePossible("dig", "socat");
        hosts = new Hosts(1500);
        lab = hosts.lab()
                .host("h1", "192.168.39.1/24")
                .host("h2", "192.168.39.2/24")
                .host("h9", OUTSIDE + "/24")
                .namespace("box");
    }

    @AfterEach
    void tearDown() throws IOException {
        if (hosts != null) {
            hosts.close();
        }
    }

    private OverlayNode node(int number) throws IOException {
        String name = "h" + number;
        String address = "192.168.39." + number;
        return hosts.start(
                name,
                NodeConfig.named(name)
                        .dataPath(address)
                        .names(NamesConfig.DEFAULT.upstream(UpstreamConfig.of(List.of())))
                        .pools(PoolsConfig.DEFAULT.stateFile(directory.resolve(name)))
                        .gossip(GossipConfig.named(name)
                                .profile(Profile.local())
                                .listen(address)
                                .join("192.168.39.1")));
    }

    private OverlayNetwork attach(OverlayNetwork network, EndpointOptions options) throws IOException {
        network.attach(
                EndpointSpec.named("box")
                        .address("10.0.0.2")
                        .namespace(lab.path("box").toString()),
                options);
        return network;
    }

    private boolean connects(String from) {
        return lab.run(from, "socat", "-u", "TCP:" + OUTSIDE + ":7,connect-timeout=5", "-")
                .output()
                .equals("outside\n");
    }

    /** Returns the response codes over UDP and over TCP. */
    private List<String> lookUp() {
        return Stream.of("+notcp", "+tcp")
                .map(transport -> lab.run("box", "dig", "+tries=1", "+time=5", transport, "@10.0.0.1", "secret.test")
                        .output()
                        .replaceAll("(?s).*status: (\\w+).*", "$1"))
                .toList();
    }

    private static List<Problem> problems(OverlayNode node) {
        return node.health().problems().stream()
                .filter(problem -> problem.subject().equals("network job"))
                .toList();
    }

    private void assertClosed(OverlayNode node) {
        assertThat(connects("box")).isFalse();
        assertThat(lookUp()).containsOnly("NXDOMAIN");
        assertThat(problems(node)).singleElement().asString().contains("node h1 has egress rules", "0.0.0.0/0");
    }

    private void assertOpen(OverlayNode node) {
        assertThat(connects("box")).isTrue();
        assertThat(lookUp()).containsOnly("SERVFAIL");
        assertThat(problems(node)).isEmpty();
    }

    @Test
    void aHostWithoutRulesHasNoGatewayWhileAnotherHasRules() throws IOException {
        lab.start("h9", "socat", "TCP-LISTEN:7,fork,reuseaddr", "EXEC:echo outside");
        Await.await(() -> connects("h2"));
        OverlayNode first = node(1);
        OverlayNetwork ruled = first.network(JOB, NetworkOptions.DEFAULT.egress(GatewayRules.DEFAULT));
        OverlayNode second = node(2);
        OverlayNetwork joined = attach(second.network(JOB), EndpointOptions.DEFAULT.gateway());
        assertClosed(second);

        joined.setEgress(GatewayRules.DEFAULT);
        assertOpen(second);
        joined.setEgress(null);
        assertClosed(second);

        ruled.setEgress(null);
        Await.await(() -> lookUp().equals(List.of("SERVFAIL", "SERVFAIL")));
        assertOpen(second);
        ruled.setEgress(GatewayRules.DEFAULT);
        Await.await(() -> lookUp().equals(List.of("NXDOMAIN", "NXDOMAIN")));
        assertClosed(second);

        first.close();
        second.close();
        OverlayNode restarted = node(2);
        attach(restarted.network(JOB), EndpointOptions.DEFAULT.gateway());
        assertClosed(restarted);
    }

    @Test
    void aSandboxWithoutAGatewayIsForwardedOnlyWhileItHasAnotherInterface() throws IOException {
        OverlayNode node = node(1);
        attach(node.network(JOB), EndpointOptions.DEFAULT);
        lab.ip("box", "link", "add", "eth9", "type", "veth", "peer", "name", "box9", "netns", name("h9"));
        lab.ip("box", "link", "set", "eth9", "up");
        lab.ip("h9", "link", "set", "box9", "up");
        assertThat(lookUp()).as("without an address").containsOnly("NXDOMAIN");
        assertThat(node.stats().counters().getOrDefault(Counter.NAMES_ASKED_UPSTREAM, 0L))
                .isZero();

        lab.ip("box", "address", "add", "192.0.2.2/24", "dev", "eth9");
        Await.await(() -> lookUp().equals(List.of("SERVFAIL", "SERVFAIL")));

        lab.ip("box", "link", "delete", "eth9");
        Await.await(() -> lookUp().equals(List.of("NXDOMAIN", "NXDOMAIN")));
    }

    private String name(String namespace) {
        return String.valueOf(lab.path(namespace).getFileName());
    }
}
