package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/** Tests the devices, routes and DNS of a network namespace that is attached to several networks. */
class WorkloadEndpointsNamespaceTest {
    private static final NetworkSpec LAST = NetworkSpec.named("last").subnet("10.3.0.0/24");

    @Test
    void aWorkloadHasOneDefaultRouteAndTheNamesOfAllItsNetworks() throws IOException {
        Optional<String> obstacle = NamespaceLab.obstacle("dig");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        // Unknown names go to a loopback port on which nothing listens.
        NamesConfig names = NamesConfig.DEFAULT.upstream(UpstreamConfig.of(List.of(IpAddress.parse("127.0.142.1")))
                .servers(List.of(new InetSocketAddress("127.0.142.1", 28_143))));
        try (var lab = new NamespaceLab(1500);
                var node = OverlayNode.start(NodeConfig.named("host1")
                        .dataPath("127.0.142.1")
                        .underlayMtu(1500)
                        .names(names))) {
            lab.namespace("app");
            OverlayNetwork back =
                    node.network(NetworkSpec.named("back").subnet("10.1.0.0/24").internal());
            OverlayNetwork front = node.network(NetworkSpec.named("front").subnet("10.2.0.0/24"));
            OverlayNetwork last = node.network(LAST);
            OverlayNetwork other = node.network(NetworkSpec.named("other").subnet("10.4.0.0/24"));
            back.service(ServiceSpec.named("db").vip("10.1.0.50"));
            front.service(ServiceSpec.named("proxy").vip("10.2.0.50"));
            front.services().setAliases("proxy", List.of("www"));
            other.service(ServiceSpec.named("hidden").vip("10.4.0.50"));
            EndpointSpec spec =
                    EndpointSpec.named("app").namespace(lab.path("app").toString());

            Endpoint namesake = last.attach(EndpointSpec.named("app").inMemory());
            assertThatThrownBy(() -> WorkloadEndpoints.attach(List.of(back, front, last), spec))
                    .hasMessageContaining("already has an endpoint");
            assertThat(lab.ip("app", "link")).doesNotContain("dunlin");
            namesake.close();

            try (var workload = WorkloadEndpoints.attach(List.of(back, front, last), spec)) {
                assertThat(lab.ip("app", "route").lines().filter(line -> !line.startsWith("10.")))
                        .singleElement()
                        .asString()
                        .startsWith("default dev dunlin1");
                assertThat(dig(lab, "db")).contains("10.1.0.50");
                assertThat(dig(lab, "www")).contains("10.2.0.50");
                assertThat(dig(lab, "hidden")).doesNotContain("10.4.0.50");

                String own = workload.endpoints()
                        .getFirst()
                        .spec()
                        .addresses()
                        .getFirst()
                        .toString();
                back.services().assign("app", List.of("db"));
                assertThat(lab.ip("app", "route", "get", "192.0.2.7", "from", own))
                        .contains("dev dunlin0");

                last.close();
                OverlayNetwork again = node.network(LAST);
                again.service(ServiceSpec.named("cache").vip("10.3.0.50"));
                workload.returnTo(again);
                assertThat(lab.ip("app", "route", "get", "10.3.0.50")).contains("dev dunlin2");
                assertThat(dig(lab, "cache")).contains("10.3.0.50");
            }
            assertThat(lab.ip("app", "link")).doesNotContain("dunlin");
            assertThat(lab.ip("app", "rule")).doesNotContain("10.1.0.");
        }
    }

    /** Asks the first network's DNS server. */
    private static String dig(NamespaceLab lab, String name) {
        return lab.run("app", "dig", "+short", "+tries=1", "+time=10", "@10.1.0.1", name)
                .output();
    }
}
