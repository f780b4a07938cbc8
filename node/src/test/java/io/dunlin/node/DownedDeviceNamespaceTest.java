package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Await;
import io.dunlin.testkit.NamespaceLab;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a workload that brings its interface down and up, as network restart scripts do. */
@Tag("slow")
class DownedDeviceNamespaceTest {
    @Test
    void addressesAndRoutesAreRestored() throws Exception {
        Optional<String> obstacle = NamespaceLab.obstacle();
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        try (var lab = new NamespaceLab(1500)) {
            lab.namespace("web");
            try (var node = OverlayNode.start(
                    NodeConfig.named("host1").dataPath("127.0.62.1").underlayMtu(1500))) {
                node.network(NetworkSpec.named("backend").subnet("10.0.0.0/24").subnet("fd00::/64"))
                        .attach(EndpointSpec.named("web")
                                .address("10.0.0.2")
                                .address("fd00::2")
                                .route("192.0.2.0/24")
                                .route("2001:db8::/32")
                                .namespace(lab.path("web").toString()));
                String before = routes(lab);
                assertThat(before).contains("192.0.2.0/24", "2001:db8::/32", "10.0.0.0/24", "fd00::/64");
                lab.ip("web", "link", "set", "dunlin0", "down");
                assertThat(routes(lab)).doesNotContain("192.0.2.0/24");
                lab.ip("web", "link", "set", "dunlin0", "up");
                Await.await(() -> routes(lab), () -> routes(lab).equals(before));
            }
        }
    }

    private static String routes(NamespaceLab lab) {
        return lab.run("web", "sh", "-c", "ip route; ip -6 route").output();
    }
}
