package io.dunlin.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.testkit.Await;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests temporary nodes with real sockets. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TemporaryNodeTest {
    private static final String MANAGER = "127.0.147.1";

    private static NodeConfig node(int host) {
        return NodeConfig.named("host" + host)
                .dataPath("127.0.147." + host)
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE);
    }

    private static SwarmConfig temporary(int host) {
        return SwarmConfig.temporary(node(host)).options(NodeOptions.DEFAULT.links(LinkOptions.DEFAULT.noProxy()));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
    void aTemporaryNodeUsesAnAttachableNetworkAndLeavesNothingBehind(@TempDir Path directory) throws Exception {
        var config = SwarmConfig.of(node(1).port(14789), directory)
                .listen(MANAGER)
                .options(NodeOptions.DEFAULT.links(LinkOptions.DEFAULT.noProxy()));
        try (SwarmNode manager = SwarmNode.init(config)) {
            Swarm swarm = manager.swarm();
            swarm.createNetwork(SwarmNetworkSpec.named("backend").encrypted());
            Endpoint server = manager.network("backend")
                    .attach(EndpointSpec.named("server").sockets());
            ServerSocket listener = server.serverSocketFactory().createServerSocket(80);

            try (SwarmNode guest = SwarmNode.join(temporary(2), manager.joinToken(SwarmRole.MANAGER), MANAGER)) {
                assertThat(guest.isManager()).isFalse();
                Endpoint client = guest.network("backend")
                        .attach(EndpointSpec.named("client").sockets());
                Await.await(
                        () -> guest.network("backend").peers().find("server").isPresent());
                try (Socket socket = client.socketFactory().createSocket("server", 80);
                        Socket accepted = listener.accept()) {
                    socket.getOutputStream().write(42);
                    assertThat(accepted.getInputStream().read()).isEqualTo(42);
                }
                assertThat(swarm.members())
                        .filteredOn(SwarmMember::isTemporary)
                        .extracting(SwarmMember::name)
                        .containsExactly("host2");
                assertThatIllegalStateException()
                        .isThrownBy(() -> swarm.setRole("host2", SwarmRole.MANAGER, true))
                        .withMessageContaining("is temporary");
                assertThatIllegalStateException()
                        .isThrownBy(() -> guest.network("ingress")
                                .attach(EndpointSpec.named("spy").sockets()))
                        .withMessageContaining("not attachable");
            }
            assertThat(swarm.members()).hasSize(1);

            try (SwarmNode again = SwarmNode.join(temporary(2), manager.joinToken(SwarmRole.WORKER), MANAGER)) {
                assertThat(again.overlay().name()).as("the name is free again").isEqualTo("host2");
                swarm.remove("host2", true);
                Await.await(() -> again.swarm().problem().contains("this temporary node was removed"));
            }
        }
    }

    @Test
    void aTemporaryNodeCanOnlyJoin() throws IOException {
        assertThat(SwarmNode.resume(temporary(3))).isEmpty();
        assertThatIllegalStateException()
                .isThrownBy(() -> SwarmNode.init(temporary(3)))
                .withMessageContaining("is temporary");
        assertThatIllegalStateException().isThrownBy(() -> SwarmNode.forceNewCluster(temporary(3)));
        assertThatIllegalStateException()
                .isThrownBy(() -> temporary(3).publishPorts())
                .withMessageContaining("SwarmConfig.of");
    }
}
