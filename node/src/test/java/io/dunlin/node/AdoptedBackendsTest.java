package io.dunlin.node;

import static io.dunlin.node.PolicyNodes.IPV4;
import static io.dunlin.node.PolicyNodes.NETWORK;
import static io.dunlin.node.PolicyNodes.endpoint;
import static io.dunlin.testkit.Await.await;
import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.DropReason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a backend that has survived its node's restart is closed until its rules are known, and no longer. */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class AdoptedBackendsTest {
    private static final AccessPolicy API = AccessPolicy.allowFrom("endpoint=api");
    private static final ServiceSpec DB = ServiceSpec.named("DB");

    private final PolicyNodes nodes = new PolicyNodes(200);
    private final AtomicLong skippedNanos = new AtomicLong();
    private OverlayNode node;
    private OverlayNetwork network;
    private Endpoint db;
    private Endpoint api;
    private Endpoint web;
    private int port = 1000;

    enum Event {
        DECLARED_WITH_RULES(false),
        DECLARED_WITHOUT_RULES(true),
        DECLARED_AND_CLOSED(true),
        DECLARED_ELSEWHERE_WITH_RULES(false),
        DECLARED_ELSEWHERE_WITHOUT_RULES(true),
        RULES_SET(false),
        RULES_SET_ELSEWHERE(false),
        OWN_RULES_SET(false),
        OPENED(true),
        FAILED_DECLARATION(false),
        LEFTOVERS_REMOVED(true);

        private final boolean admitsEveryone;

        Event(boolean admitsEveryone) {
            this.admitsEveryone = admitsEveryone;
        }
    }

    @BeforeEach
    void start() throws IOException {
        restart(UnaryOperator.identity());
    }

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    private void restart(UnaryOperator<NodeConfig> settings) throws IOException {
        node = nodes.start(1, settings, FakeDevices.platform(), () -> System.nanoTime() + skippedNanos.get());
        network = node.network(NETWORK);
        api = network.attach(endpoint("api", 11).inMemory());
        web = network.attach(endpoint("web", 12).inMemory());
        db = network.attach(
                endpoint("db.1", 10).service("db").namespace("/nonexistent/db"), EndpointOptions.DEFAULT.persistent());
    }

    private long denied() {
        return node.stats().drops().getOrDefault(DropReason.DENIED, 0L);
    }

    /** Sends the first datagram of a new flow to the backend, and returns whether it arrives. */
    private boolean reaches(Endpoint from) {
        long deniedBefore = denied();
        byte[] packet = Ipv4Packet.of(from.spec().addresses().getFirst().toString(), IPV4 + 10)
                .carrying(Transport.udp(++port, 5432, payload(10)))
                .bytes();
        assertThat(from.packets().write(ByteBuffer.wrap(packet))).isTrue();
        var received = ByteBuffer.allocate(2000);
        await(() -> denied() > deniedBefore || db.packets().read(received) > 0);
        return received.position() > 0;
    }

    private void reserveAllAddresses() throws IOException {
        for (int i = 0; i < 256; i++) {
            network.reserveAddresses("r" + i, List.of());
        }
    }

    private OverlayNetwork elsewhere() throws IOException {
        return nodes.start(2).network(NETWORK);
    }

    @ParameterizedTest
    @EnumSource
    void anAdoptedBackendIsClosedUntil(Event event) throws IOException {
        network.service(ServiceSpec.named("unrelated"));
        assertThat(reaches(web)).isFalse();
        assertThat(reaches(api)).isFalse();

        switch (event) {
            case DECLARED_WITH_RULES -> network.service(DB.policy(API));
            case DECLARED_WITHOUT_RULES -> network.service(DB);
            case DECLARED_AND_CLOSED -> network.service(DB).close();
            case DECLARED_ELSEWHERE_WITH_RULES -> elsewhere().service(DB.policy(API));
            case DECLARED_ELSEWHERE_WITHOUT_RULES -> elsewhere().service(DB);
            case RULES_SET -> network.policies().set("db", API);
            case RULES_SET_ELSEWHERE -> elsewhere().policies().set("db", API);
            case OWN_RULES_SET -> network.policies().setOwn("db", API);
            case OPENED -> network.policies().set("db", AccessPolicy.OPEN);
            case FAILED_DECLARATION -> {
                assertThatThrownBy(this::reserveAllAddresses).isInstanceOf(RefusedException.class);
                assertThatThrownBy(() -> network.service(DB.policy(API))).isInstanceOf(RefusedException.class);
            }
            case LEFTOVERS_REMOVED -> node.removeLeftovers();
        }

        await(() -> reaches(api));
        assertThat(reaches(web)).isEqualTo(event.admitsEveryone);
    }

    @Test
    void aLongWaitIsAProblemThatNamesTheRemedy() throws IOException {
        assertThat(node.health().problems().toString()).doesNotContain("adopted");
        skippedNanos.set(Duration.ofSeconds(31).toNanos());
        assertThat(node.health().problems().toString()).contains("adopted backends of db", "removeLeftovers");
        node.removeLeftovers();
        assertThat(node.health().problems().toString()).doesNotContain("adopted");
    }

    @Test
    void theRulesBesideTheStateFileApplyAtOnce(@TempDir Path directory) throws IOException {
        UnaryOperator<NodeConfig> withState =
                config -> config.pools(PoolsConfig.DEFAULT.stateFile(directory.resolve("pools")));
        node.close();
        restart(withState);
        network.service(DB.policy(API));
        node.close();
        assertThat(directory.resolve("pools.policies")).exists();

        restart(withState);
        await(() -> reaches(api));
        assertThat(reaches(web)).isFalse();
    }
}
