package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNetwork;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests scoped tokens and require-verified through the library, with real sockets. */
@Tag("slow")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SwarmTokenTest {
    private static final String MANAGER = "127.0.163.1";
    private static final SwarmTokenSpec CI = SwarmTokenSpec.named("ci").network("backend");

    @TempDir
    private Path directory;

    private SwarmNode manager;
    private Swarm swarm;

    private static NodeConfig node(int host) {
        return NodeConfig.named("host" + host)
                .dataPath("127.0.163." + host)
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE);
    }

    private SwarmConfig lasting(int host) {
        return SwarmConfig.of(node(host).port(14789), directory.resolve("host" + host))
                .listen("127.0.163." + host)
                .options(NodeOptions.DEFAULT.links(LinkOptions.DEFAULT.noProxy()));
    }

    private static SwarmNode join(String token) throws IOException {
        return SwarmNode.join(
                SwarmConfig.temporary(node(2)).options(NodeOptions.DEFAULT.links(LinkOptions.DEFAULT.noProxy())),
                token,
                MANAGER);
    }

    @BeforeEach
    void initSwarm() throws IOException {
        manager = SwarmNode.init(lasting(1));
        swarm = manager.swarm();
        swarm.createNetwork(SwarmNetworkSpec.named("backend").encrypted());
        swarm.createNetwork(SwarmNetworkSpec.named("other").encrypted());
    }

    @AfterEach
    void close() throws IOException {
        manager.close();
    }

    @Test
    void aHolderUsesItsScopeAndIsToldWhatLiesOutside() throws Exception {
        ServerSocket listener = manager.network("backend")
                .attach(EndpointSpec.named("server").sockets())
                .serverSocketFactory()
                .createServerSocket(80);
        SwarmToken created = swarm.createToken(CI.service("api").label("team", "ci"));
        String secret = created.secret().orElseThrow();
        assertThat(created).asString().doesNotContain(secret);

        try (SwarmNode guest = join(secret)) {
            OverlayNetwork backend = guest.network("backend");
            EndpointSpec spec = EndpointSpec.named("client").sockets();
            assertThatIllegalStateException()
                    .isThrownBy(() -> guest.network("other"))
                    .withMessageContaining("network other is outside the scope");
            assertThatIllegalStateException()
                    .isThrownBy(() -> backend.attach(spec.service("db")))
                    .withMessageContaining("service db is outside the scope");
            assertThatIllegalStateException()
                    .isThrownBy(() -> backend.attach(spec, EndpointOptions.DEFAULT.label("team", "ops")))
                    .withMessageContaining("label team=ops is outside the scope");

            Endpoint client = backend.attach(spec.service("api"), EndpointOptions.DEFAULT.label("team", "ci"));
            await(() -> backend.peers().find("server").isPresent());
            try (Socket socket = client.socketFactory().createSocket("server", 80);
                    Socket accepted = listener.accept()) {
                socket.getOutputStream().write(42);
                assertThat(accepted.getInputStream().read()).isEqualTo(42);
            }
            assertThat(swarm.token("ci").nodes()).containsExactly("host2");
            assertThat(swarm.token(created.id()).secret()).isEmpty();

            assertThat(swarm.revokeToken("ci").nodes()).containsExactly("host2");
            assertThat(swarm.members()).hasSize(1);
            await(() -> guest.swarm().problem().contains("this temporary node was removed"));
            await(() -> manager.network("backend").peers().find("client").isEmpty());
        }
        assertThatIOException().isThrownBy(() -> join(secret)).withMessageContaining("has been revoked");
    }

    @Test
    void mistakesAreExplainedWithoutRepeatingTheToken() throws IOException {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> swarm.createToken(SwarmTokenSpec.named("ci")))
                .withMessageContaining("allows no network");
        assertThatIllegalStateException()
                .isThrownBy(() -> swarm.createToken(CI.network("missing")))
                .withMessageContaining("network missing not found");
        assertThatIllegalStateException()
                .isThrownBy(() -> swarm.createToken(CI.network("ingress")))
                .withMessageContaining("not attachable");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> swarm.createToken(CI.label("team", "a\nb")))
                .withMessageContaining("line break");
        assertThatIllegalArgumentException().isThrownBy(() -> CI.lifetime(Duration.ZERO));
        assertThatIllegalArgumentException().isThrownBy(() -> CI.lifetime(Duration.ofDays(367)));

        String secret = swarm.createToken(CI).secret().orElseThrow();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> swarm.revokeToken(secret))
                .withMessageNotContaining(secret);
        assertThatIOException()
                .isThrownBy(() -> SwarmNode.join(lasting(3), secret, MANAGER))
                .withMessageContaining("admits no node that could run tasks");
    }

    @Test
    void aRestartKeepsTokensAndARestoreRevokesThem() throws IOException {
        String secret = swarm.createToken(CI).secret().orElseThrow();
        swarm.requireVerified();
        assertThat(swarm.requiresVerified()).isTrue();
        manager.backup(directory.resolve("backup"));
        manager.close();

        manager = SwarmNode.resume(lasting(1)).orElseThrow();
        try (SwarmNode guest = join(secret)) {
            assertThat(guest.swarm().requiresVerified()).isTrue();
        }
        manager.leave(true);

        manager = SwarmNode.restore(lasting(1), directory.resolve("backup"));
        assertThat(manager.swarm().requiresVerified()).isTrue();
        assertThatIOException().isThrownBy(() -> join(secret)).withMessageContaining("has been revoked");
    }
}
