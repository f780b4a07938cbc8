package io.dunlin.overlay;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.dunlin.node.Caller;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.ServiceMember;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmConfig;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.swarm.SwarmNode;
import io.dunlin.swarm.SwarmTokenSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the servers of a swarm that have scoped tokens, on loopback addresses. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class VerifiedServerTest {
    private static final String MANAGER = "127.0.122.1";
    private static final NodeOptions NO_PROXY = NodeOptions.DEFAULT.links(LinkOptions.DEFAULT.noProxy());
    private static final int PORT = 9090;

    @TempDir
    private Path directory;

    private SwarmNode manager;
    private Swarm swarm;

    @BeforeEach
    void startSwarm() throws IOException {
        NodeConfig node = NodeConfig.named("manager").dataPath(MANAGER).port(14_789);
        manager = SwarmNode.init(SwarmConfig.of(node, directory.resolve("manager"))
                .listen(MANAGER)
                .options(NO_PROXY));
        swarm = manager.swarm();
        swarm.createNetwork(SwarmNetworkSpec.named("backend"));
        swarm.createService("backend", ServiceSpec.named("kv"));
        swarm.requireVerified();
    }

    @AfterEach
    void stopSwarm() throws IOException {
        manager.close();
    }

    private static Overlay.Builder program(String name, int host) {
        return Overlay.named(name)
                .address("127.0.122." + host)
                .network("backend")
                .join(MANAGER)
                .timeout(Duration.ofDays(1))
                .nodeOptions(NO_PROXY);
    }

    private String token(String name, UnaryOperator<SwarmTokenSpec> scope) throws IOException {
        return swarm.createToken(scope.apply(SwarmTokenSpec.named(name).network("backend")))
                .secret()
                .orElseThrow();
    }

    private String serverToken(String name) throws IOException {
        return token(name, spec -> spec.service("kv").endpointName("kv-*"));
    }

    private List<String> nodesOf(String token) {
        try {
            return swarm.token(token).nodes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void awaitReady(Overlay client) {
        await(() -> client.members("kv").stream().anyMatch(ServiceMember::isReady));
    }

    private static void assertCarriesData(Socket from, Socket to) throws IOException {
        from.getOutputStream().write(7);
        assertThat(to.getInputStream().read()).isEqualTo(7);
    }

    @Test
    void aReservedNameIsRefusedAtOnceToOthersEvenWhileItsServerIsDown() throws IOException {
        String server = serverToken("server");

        assertThatIOException()
                .isThrownBy(program("kv-0", 2).token(token("client", spec -> spec))::start)
                .withMessageContaining("the name kv-0 is reserved");
        assertThatIOException()
                .isThrownBy(program("web", 3).token(server)::start)
                .withMessageContaining("name web is outside the scope");
    }

    @Test
    void aBackendTakesItsNameFromAnOlderEndpointThatIsNone() throws IOException {
        String client = token("client", spec -> spec);
        try (Overlay shop = program("shop", 2).token(client).start();
                Overlay squatter = program("kv-0", 3).token(client).start();
                Overlay real = program("kv-0", 4)
                        .token(token("server", spec -> spec.service("kv")))
                        .service("kv")
                        .start();
                ServerSocket _ = real.serverSocketFactory().createServerSocket(PORT)) {
            awaitReady(shop);

            assertThat(shop.resolve("kv-0")).containsExactly(real.address());
            assertThat(squatter.health().toString()).contains("belongs to a service's backend");
        }
    }

    @Test
    void aServerMovesToANewTokenWithItsConnectionsAndMetadata() throws IOException {
        Path file = Files.writeString(directory.resolve("token"), token("old", spec -> spec.service("kv")));
        try (Overlay server = program("kv-0", 2)
                        .tokenFile(file)
                        .service("kv")
                        .metadata("shards", "0-7")
                        .start();
                ServerSocket listener = server.serverSocketFactory().createServerSocket(PORT);
                Overlay shop =
                        program("shop", 3).token(token("shop", spec -> spec)).start()) {
            awaitReady(shop);
            try (Socket call = shop.socketFactory().createSocket("kv", PORT);
                    Socket accepted = listener.accept()) {
                Caller answering = shop.caller(call).orElseThrow();
                assertThat(call.getInetAddress()).as("the virtual IP").isNotEqualTo(server.address());
                assertThat(answering.endpoint()).isEqualTo("kv-0");
                assertThat(answering.isVerified()).isTrue();

                Files.writeString(file, token("narrow", spec -> spec));
                await(() -> server.health().toString().contains("created without --service kv"));
                Files.writeString(file, serverToken("new"));
                await(() -> nodesOf("new").contains("kv-0"));
                swarm.revokeToken("old");

                assertCarriesData(call, accepted);
                server.setMetadata(Map.of("shards", "0-3"));
                await(() -> shop.members("kv").getFirst().metadata().equals(Map.of("shards", "0-3")));
                await(() -> !server.health().toString().contains("cannot move"));
                assertThat(shop.members("kv")).extracting(ServiceMember::name).containsExactly("kv-0");
            }
        }
    }

    @Test
    void aServerWhoseTokenHasEndedReportsItsUndeliveredDataWithoutWaiting() throws IOException {
        try (Overlay shop =
                        program("shop", 3).token(token("shop", spec -> spec)).start();
                Overlay server = program("kv-0", 2)
                        .token(serverToken("server"))
                        .state(directory.resolve("kv-0"))
                        .start();
                ServerSocket listener = server.serverSocketFactory().createServerSocket(PORT);
                Socket _ = shop.socketFactory().createSocket("kv-0", PORT);
                Socket accepted = listener.accept()) {
            swarm.revokeToken("server");
            await(() -> !server.health().isLive()
                    && shop.network().caller(server.address()).isEmpty());
            accepted.getOutputStream().write(7);
            accepted.shutdownOutput();

            assertThatIOException()
                    .isThrownBy(server::close)
                    .withMessageContainingAll("1 bytes", "removed from its swarm");
        }
    }

    @Test
    void aServerWithStateRestartsWithoutAManager() throws IOException {
        Overlay.Builder builder =
                program("kv-0", 2).token(serverToken("server")).service("kv").state(directory.resolve("kv-0"));
        try (Overlay shop =
                program("shop", 3).token(token("shop", spec -> spec)).start()) {
            InetAddress address;
            try (Overlay first = builder.start()) {
                address = first.address();
            }
            manager.close();

            try (Overlay second = builder.start();
                    ServerSocket listener = second.serverSocketFactory().createServerSocket(PORT)) {
                awaitReady(shop);
                try (Socket call = shop.socketFactory().createSocket("kv-0", PORT);
                        Socket accepted = listener.accept()) {
                    assertCarriesData(call, accepted);
                    assertThat(call.getInetAddress()).isEqualTo(address);
                    assertThat(shop.caller(call).orElseThrow().isVerified()).isTrue();
                }
            }
        }
    }

    @Test
    void aServerWithStateTakesTheTokenThatItIsStartedWith() throws IOException {
        Overlay.Builder builder = program("kv-0", 2).service("kv").state(directory.resolve("kv-0"));
        builder.token(serverToken("first")).start().close();

        try (Overlay server = builder.token(serverToken("second")).start()) {
            await(() -> nodesOf("second").contains("kv-0"));
            swarm.revokeToken("second");
            await(() -> !server.health().isLive());
            assertThat(server.health().toString()).contains("Start its program again with a valid token");
        }

        try (Overlay _ = builder.token(serverToken("third")).start()) {
            assertThat(nodesOf("third")).containsExactly("kv-0");
        }
    }
}
