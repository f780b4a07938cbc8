package io.dunlin.node;

import static io.dunlin.node.ServiceNodes.BACKEND;
import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the library's resolver with the only external names that need no DNS server. */
@Timeout(120)
@Tag("slow")
class ExternalNamesTest {
    private final ServiceNodes nodes = new ServiceNodes();

    @Test
    void aPeerDoesNotReplaceANameThatTheHostResolves() throws Exception {
        try (var one = nodes.start("127.0.232.1");
                var two = nodes.start("127.0.232.2")) {
            OverlayNetwork here = one.network(BACKEND);
            OverlayNetwork there = two.network(BACKEND);
            Endpoint client = here.attach(EndpointSpec.named("client").sockets());
            Endpoint peer = there.attach(EndpointSpec.named("localhost").inMemory());
            there.attach(EndpointSpec.named("192.0.2.7").inMemory());
            await(() -> here.peers().all().size() == 2);

            assertThat(client.socketHost().resolve("localhost").isLoopbackAddress())
                    .isTrue();
            assertThat(client.socketHost().resolve("192.0.2.7").getHostAddress())
                    .isEqualTo("192.0.2.7");
            assertThat(IpAddress.of(client.socketHost().resolve("localhost.backend")))
                    .isIn(peer.spec().addresses());
        }
    }
}
