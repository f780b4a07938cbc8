package io.dunlin.overlay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmConfig;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.swarm.SwarmNode;
import io.dunlin.swarm.SwarmRole;
import io.dunlin.swarm.SwarmTokenSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests programs that join a swarm, on loopback addresses. */
@Timeout(value = 90, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class OverlayInSwarmTest {
    private static final String MANAGER = "127.0.121.1";
    private static final NodeOptions NO_PROXY = NodeOptions.DEFAULT.links(LinkOptions.DEFAULT.noProxy());
    private static final AccessPolicy RULES = AccessPolicy.allowFrom("api:5432");

    @TempDir
    private Path directory;

    private SwarmNode manager;
    private Swarm swarm;

    @BeforeEach
    void startSwarm() throws IOException {
        manager = SwarmNode.init(managerIn("manager"));
        swarm = manager.swarm();
        swarm.createNetwork(SwarmNetworkSpec.named("backend").encrypted());
    }

    private SwarmConfig managerIn(String folder) {
        NodeConfig node = NodeConfig.named("manager").dataPath(MANAGER).port(14_789);
        return SwarmConfig.of(node, directory.resolve(folder)).listen(MANAGER).options(NO_PROXY);
    }

    @AfterEach
    void stopSwarm() throws IOException {
        manager.close();
    }

    private static Overlay.Builder program(String name, int host) {
        return Overlay.named(name)
                .address("127.0.121." + host)
                .join(MANAGER)
                .timeout(Duration.ofDays(1))
                .nodeOptions(NO_PROXY);
    }

    private String scopedToken() throws IOException {
        return swarm.createToken(SwarmTokenSpec.named("ci").network("backend"))
                .secret()
                .orElseThrow();
    }

    @Test
    void aBackendSaysWhenItIsReady() throws IOException {
        swarm.createService("backend", ServiceSpec.named("web"));
        String token = manager.joinToken(SwarmRole.WORKER);
        var isReady = new AtomicBoolean();
        try (Overlay web = program("web1", 2)
                        .token(token)
                        .service("web")
                        .readyWhen(isReady::get)
                        .start();
                Overlay app = program("app", 3).token(token).start()) {
            OverlayReadinessTest.assertCallsFollowReadiness(web, app, isReady);
        }
    }

    @Test
    void aTemporaryNodeCallsAMemberThatResumesFromItsState() throws IOException {
        Overlay.Builder member = program("web", 2).network("backend").state(directory.resolve("web"));
        InetAddress address;
        try (Overlay first = member.token(manager.joinToken(SwarmRole.WORKER)).start()) {
            address = first.address();
        }
        manager.rotateJoinToken(SwarmRole.WORKER);

        try (Overlay web = member.start();
                ServerSocket listener = web.serverSocketFactory().createServerSocket(80);
                Overlay app = program("app", 3).token(scopedToken()).start();
                Socket _ = app.socketFactory().createSocket("web", 80);
                Socket accepted = listener.accept()) {
            assertThat(web.address()).isEqualTo(address);
            assertThat(web.caller(accepted).orElseThrow().endpoint()).isEqualTo("app");
        }
        assertThat(swarm.members()).extracting(SwarmMember::name).containsExactlyInAnyOrder("manager", "web");
    }

    @Test
    void aSwarmNodeKeepsItsSharedRulesAcrossARestart() throws IOException {
        NetworkSpec backend = NetworkSpec.named("backend");
        manager.overlay().network(backend).policies().set("db", RULES);
        manager.close();

        manager = SwarmNode.resume(managerIn("manager")).orElseThrow();
        assertThat(manager.overlay().network(backend).policies().get("db")).isEqualTo(RULES);
    }

    @Test
    void aMemberWithStateKeepsItsSharedRulesAcrossARestart() throws IOException {
        Overlay.Builder member = program("web", 2).network("backend").state(directory.resolve("web"));
        try (Overlay first = member.token(manager.joinToken(SwarmRole.WORKER)).start()) {
            first.network().policies().set("db", RULES);
        }
        assertThat(manager.overlay().networks())
                .as("networks that could remember the rules")
                .isEmpty();

        try (Overlay second = member.start()) {
            assertThat(second.network().policies().get("db")).isEqualTo(RULES);
        }
    }

    @Test
    void aProgramWithATimeoutWaitsWhileItsManagersAddressBelongsToAnotherSwarm() throws Exception {
        String token = scopedToken();
        var patient = new FutureTask<>(program("app", 3).token(token)::start);
        manager.close();
        try (SwarmNode _ = SwarmNode.init(managerIn("other"))) {
            new Thread(patient).start();
            Overlay.Builder hasty = Overlay.named("hasty")
                    .address("127.0.121.2")
                    .join(MANAGER)
                    .nodeOptions(NO_PROXY)
                    .token(token);
            assertThatIOException().isThrownBy(hasty::start).withMessageNotContaining("gave up");
            assertThatIOException()
                    .isThrownBy(hasty.timeout(Duration.ofSeconds(5))::start)
                    .withMessageContainingAll("not issued by this swarm", "gave up after");
        }

        manager = SwarmNode.resume(managerIn("manager")).orElseThrow();

        try (Overlay app = patient.get()) {
            assertThat(app.network().spec().name()).isEqualTo("backend");
        }
    }

    @Test
    void aNodeWithATokenAdvertisesTheGivenAddress() throws IOException {
        try (Overlay app =
                program("app", 3).advertise("127.0.121.4").token(scopedToken()).start()) {
            assertThat(app.joinAddress()).startsWith("127.0.121.4:");
        }
    }

    @Test
    void aMemberWithAStateDirectoryMustNameItsNetwork() throws IOException {
        Overlay.Builder member = program("web", 2).token(manager.joinToken(SwarmRole.WORKER));

        assertThatIllegalArgumentException()
                .isThrownBy(member.state(directory.resolve("web"))::start)
                .withMessageContaining("network(");
        assertThat(swarm.members()).hasSize(1);
    }

    @Test
    void aStateDirectoryServesOneProgramAtATime() throws IOException {
        Path state = directory.resolve("web");
        Overlay.Builder second = program("other", 3).network("backend").state(state);
        String token = manager.joinToken(SwarmRole.WORKER);
        try (Overlay _ =
                program("web", 2).network("backend").state(state).token(token).start()) {
            assertThatIOException()
                    .isThrownBy(second.timeout(Duration.ZERO)::start)
                    .withMessageStartingWith("another program is using the state directory " + state);
        }
    }

    @Test
    void aRefusedTokenFailsWithoutWaiting() throws IOException {
        String revoked = scopedToken();
        swarm.revokeToken("ci");

        assertThatIOException()
                .isThrownBy(() -> program("app", 2).token(revoked).start())
                .withMessageContaining("has expired or has been revoked")
                .withMessageNotContaining(revoked);
    }

    @Test
    void aStartThatFailsAfterTheJoinLeavesTheSwarm() throws IOException {
        swarm.createNetwork(SwarmNetworkSpec.named("plain").plaintext());
        String worker = manager.joinToken(SwarmRole.WORKER);
        String scoped = scopedToken();

        assertThatIOException()
                .isThrownBy(
                        () -> program("app", 2).network("plain").token(worker).start())
                .withMessageContainingAll("network \"plain\"", "allowPlaintext()");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> program("app", 2).service("web").token(scoped).start())
                .withMessageContaining("web");
        assertThat(swarm.members()).hasSize(1);
    }
}
