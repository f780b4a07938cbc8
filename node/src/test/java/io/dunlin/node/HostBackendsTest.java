package io.dunlin.node;

import static io.dunlin.node.PolicyNodes.NETWORK;
import static io.dunlin.node.PolicyNodes.endpoint;
import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a node refuses rules that the host's networks would bypass, in whichever order they meet their backend. */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class HostBackendsTest {
    private static final AccessPolicy STRICT = AccessPolicy.allowFrom("api", "outside:8080");
    private static final EndpointSpec ON_HOST = endpoint("db.1", 10);

    private final PolicyNodes nodes = new PolicyNodes(210);
    private OverlayNode node;
    private OverlayNetwork network;

    enum Way {
        SET,
        SET_OWN,
        DECLARE,
        ATTACH,
        ATTACH_BY_PID,
        ASSIGN
    }

    @BeforeEach
    void start() throws IOException {
        node = nodes.start(1, UnaryOperator.identity(), FakeDevices.platform(), System::nanoTime);
        network = node.network(NETWORK);
    }

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    private void combine(Way way, AccessPolicy policy) throws IOException {
        if (network.endpoints().isEmpty() && way != Way.ATTACH && way != Way.ATTACH_BY_PID) {
            network.attach(way == Way.ASSIGN ? ON_HOST : ON_HOST.service("DB"));
        }
        switch (way) {
            case SET -> network.policies().set("db", policy);
            case SET_OWN -> network.policies().setOwn("db", policy);
            case DECLARE -> network.service(ServiceSpec.named("db").policy(policy));
            case ATTACH, ATTACH_BY_PID -> {
                network.policies().set("db", policy);
                EndpointSpec backend = ON_HOST.service("DB");
                network.attach(
                        way == Way.ATTACH
                                ? backend
                                : backend.pid(ProcessHandle.current().pid()));
            }
            case ASSIGN -> {
                network.policies().set("db", policy);
                network.services().assign("db.1", List.of("DB"));
            }
        }
    }

    private boolean reportsBypass() {
        return node.health().problems().stream()
                .anyMatch(problem -> problem.kind().equals(Problem.SECURITY)
                        && problem.subject().equals("rules of endpoint db.1"));
    }

    @ParameterizedTest
    @EnumSource
    void rulesAreRefusedUnlessTheyAdmitAllOutsideClients(Way way) throws IOException {
        assertThatThrownBy(() -> combine(way, STRICT))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("db.1", "its own namespace", "\"outside\"");
        assertThat(reportsBypass()).isFalse();

        combine(way, AccessPolicy.allowFrom("api", "outside"));
        assertThat(reportsBypass()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void auditedRulesAreAccepted(Way way) throws IOException {
        combine(way, STRICT.audit());
        assertThat(network.policies().get("db")).isEqualTo(STRICT.audit());
    }

    @Test
    void rulesFromAnotherNodeAreAProblemWhileTheyAreBypassed() throws IOException {
        Endpoint db = network.attach(ON_HOST.service("db"));
        nodes.start(2).network(NETWORK).policies().set("db", STRICT);
        await(this::reportsBypass);
        assertThat(network.policies().get("db")).isEqualTo(STRICT);
        db.close();
        assertThat(reportsBypass()).isFalse();
    }
}
