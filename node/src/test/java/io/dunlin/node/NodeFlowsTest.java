package io.dunlin.node;

import static io.dunlin.node.PolicyNodes.IPV4;
import static io.dunlin.node.PolicyNodes.NETWORK;
import static io.dunlin.node.PolicyNodes.assertAllowed;
import static io.dunlin.node.PolicyNodes.endpoint;
import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the flows of two gossiping nodes without managers. */
@Timeout(120)
@Tag("slow")
class NodeFlowsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static List<String> calls(FlowReport report) {
        return report.flows().stream()
                .map(flow -> String.join(
                        " ",
                        flow.network(),
                        flow.caller().endpoint(),
                        flow.rule().orElseThrow().toString(),
                        flow.verdict().text()))
                .toList();
    }

    @Test
    void membersLearnTheFlowsOfTheirOwnNetworks() throws IOException, InterruptedException {
        try (var nodes = new PolicyNodes(230)) {
            OverlayNode one = nodes.start(1);
            OverlayNode two = nodes.start(2);
            OverlayNetwork here = one.network(NETWORK);
            OverlayNetwork there = two.network(NETWORK);
            NetworkSpec spec = NetworkSpec.named("private").vni(4097).subnet("10.0.1.0/24");
            OverlayNetwork hidden = one.network(spec);
            ServerSocket db = here.attach(endpoint("db.1", 2).service("db").sockets())
                    .serverSocketFactory()
                    .createServerSocket(5432);
            ServerSocket vault = hidden.attach(
                            EndpointSpec.named("vault").address("10.0.1.2").sockets())
                    .serverSocketFactory()
                    .createServerSocket(8200);
            Endpoint admin = hidden.attach(
                    EndpointSpec.named("admin").address("10.0.1.3").sockets());
            Endpoint api = there.attach(endpoint("api.1", 3).service("api").sockets());
            PolicyNodes.awaitEndpoints(here, there);
            assertAllowed(api, IPV4 + 2, db);
            assertAllowed(admin, "10.0.1.2", vault);
            api.close();
            await(() -> here.peers().find("api.1").isEmpty());
            there.attach(endpoint("successor", 3).sockets());
            PolicyNodes.awaitEndpoints(here, there);

            assertThat(calls(two.flows().local())).containsExactly("backend api.1 api:5432/tcp sent");
            assertThat(calls(two.flows().cluster(TIMEOUT))).containsExactly("backend api.1 api:5432/tcp allowed");
            FlowReport all = one.flows().cluster(TIMEOUT);
            assertThat(calls(all))
                    .containsExactlyInAnyOrder(
                            "backend api.1 api:5432/tcp allowed", "private admin endpoint=admin:8200/tcp allowed");
            assertThat(all.warnings()).isEmpty();

            hidden.close();
            one.network(spec);
            assertThat(calls(one.flows().local())).containsExactly("backend api.1 api:5432/tcp allowed");
        }
    }
}
