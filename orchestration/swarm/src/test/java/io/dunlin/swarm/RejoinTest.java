package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.Membership;
import io.dunlin.cluster.manager.Memberships;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.Problem;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the traffic of a temporary node that the managers drop while it runs. */
@Tag("slow")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RejoinTest {
    private static final String HOSTS = "127.0.193.";
    private static final String MANAGER = HOSTS + 1;
    private static final NodeOptions NO_PROXY = NodeOptions.DEFAULT.links(LinkOptions.DEFAULT.noProxy());

    @TempDir
    private Path directory;

    private static NodeConfig node(int host) {
        return NodeConfig.named("host" + host)
                .dataPath(HOSTS + host)
                .port(14_789)
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE);
    }

    private static SwarmNode joinTemporarily(int host, SwarmNode manager) throws IOException {
        return SwarmNode.join(
                SwarmConfig.temporary(node(host)).options(NO_PROXY), manager.joinToken(SwarmRole.WORKER), MANAGER);
    }

    /** Adds a manager through which the test commits what the leader would after 15 seconds without contact. */
    private Membership joinManager(SwarmNode manager) throws IOException {
        var setup = new Membership.Setup(
                "second",
                directory.resolve("second"),
                new InetSocketAddress(HOSTS + 9, SwarmConfig.MANAGER_PORT),
                Host.of(Clock.systemUTC(), new SecureRandom()),
                Duration.ofMinutes(1));
        return Memberships.join(
                setup,
                HOSTS + 9,
                JoinToken.parse(manager.joinToken(SwarmRole.MANAGER)),
                List.of(new InetSocketAddress(MANAGER, SwarmConfig.MANAGER_PORT)));
    }

    private static void assertReaches(SwarmNode from, String name, Endpoint server, ServerSocket listener)
            throws IOException {
        var network = from.network("backend");
        Endpoint client = network.attach(EndpointSpec.named(name).sockets());
        await(() -> network.peers()
                .find("server")
                .filter(peer -> peer.addresses().equals(server.spec().addresses()))
                .isPresent());
        try (Socket socket = client.socketFactory().createSocket("server", 80);
                Socket accepted = listener.accept()) {
            socket.getOutputStream().write(42);
            assertThat(accepted.getInputStream().read()).isEqualTo(42);
        }
    }

    @Test
    void itsListenerServesOldAndNewPeersAtANewAddressUntilAnOperatorRemovesIt() throws IOException {
        var config = SwarmConfig.of(node(1), directory.resolve("first"));
        try (SwarmNode manager = SwarmNode.init(config.listen(MANAGER).options(NO_PROXY));
                SwarmNode guest = joinTemporarily(2, manager);
                Membership second = joinManager(manager)) {
            manager.swarm().createNetwork(SwarmNetworkSpec.named("backend").encrypted());
            Endpoint server =
                    guest.network("backend").attach(EndpointSpec.named("server").sockets());
            ServerSocket listener = server.serverSocketFactory().createServerSocket(80);
            assertReaches(manager, "before", server, listener);
            var old = server.spec().addresses();

            String id = manager.swarm().members().stream()
                    .filter(SwarmMember::isTemporary)
                    .findFirst()
                    .orElseThrow()
                    .id();
            assertThat(second.change(new Command.RemoveTemporaryNode(id))).isEqualTo(Outcome.DONE);
            assertThat(second.change(new Command.RetireKeys())).isEqualTo(Outcome.DONE);

            await(() -> !server.spec().addresses().equals(old));
            assertReaches(manager, "after", server, listener);
            try (SwarmNode newcomer = joinTemporarily(3, manager)) {
                assertReaches(newcomer, "newcomer", server, listener);
            }

            manager.swarm().remove("host2", true);
            await(() -> guest.overlay().health().problems().stream()
                    .anyMatch(each ->
                            each.kind().equals(Problem.FATAL) && each.detail().contains("an operator")));
        }
    }
}
