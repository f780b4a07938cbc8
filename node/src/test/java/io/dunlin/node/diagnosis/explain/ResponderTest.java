package io.dunlin.node.diagnosis.explain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.ExplainNodes;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.diagnosis.explain.BackendAnswer.Access;
import io.dunlin.node.diagnosis.explain.BackendAnswer.Listener;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a node reveals only what the asking node may know. */
@Timeout(60)
class ResponderTest {
    private static final IpAddress CLIENT = IpAddress.parse("10.0.0.2");
    private static final IpAddress DB = IpAddress.parse("10.0.0.3");

    private static ExplainNodes nodes;
    private static Responder responder;

    @BeforeAll
    static void start() throws IOException {
        nodes = new ExplainNodes(191);
        responder = new Responder(ExplainNodes.view(nodes.b), () -> true, Duration.ZERO);
        for (int port : List.of(80, 443, 9000)) {
            nodes.listen(nodes.db, port);
        }
        nodes.allow(AccessPolicy.allowFrom("endpoint=client:80-90"));
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
    }

    private static Bytes query(int vni, IpAddress source, IpAddress backend, int port) {
        return new Query.OfBackend(vni, source, backend, new Port(IpProtocol.TCP, port)).encode();
    }

    private static BackendAnswer about(int port) throws IOException {
        return BackendAnswer.decode(responder.answer("a", query(ExplainNodes.VNI, CLIENT, DB, port)))
                .orElseThrow();
    }

    @Test
    void aDeniedPortLooksTheSameWithAndWithoutAListener() throws IOException {
        assertThat(about(443)).isEqualTo(about(444));
        assertThat(about(443).access()).isEqualTo(Access.DENIED);
        assertThat(about(443).listener()).isEqualTo(Listener.UNKNOWN);
    }

    @Test
    void otherListenersAreListedOnlyIfTheSourceMayUseThem() throws IOException {
        assertThat(about(81).otherPorts()).containsExactly(80);
    }

    @Test
    void aQueryIsNotCountedAsADeniedPacket() throws IOException {
        var _ = about(443);

        assertThat(nodes.onB.policies().denied("db")).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "c, 4096, 10.0.0.2, 10.0.0.3", // The source belongs to another node.
        "a, 4096, 10.0.0.3, 10.0.0.3", // The source belongs to the answering node.
        "a, 4096, 10.0.0.9, 10.0.0.3", // The source does not exist.
        "a, 4096, 10.0.0.2, 10.0.0.2", // The backend is not local.
        "a, 4096, 10.0.0.2, 10.0.0.9", // The backend does not exist.
        "a, 4097, 10.0.0.2, 10.0.0.3" // The network is another one.
    })
    void allOtherQueriesGetTheSameRefusal(String from, int vni, String source, String backend) {
        assertThatThrownBy(
                        () -> responder.answer(from, query(vni, IpAddress.parse(source), IpAddress.parse(backend), 80)))
                .isInstanceOf(IOException.class)
                .hasMessage("it does not know both endpoints");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
    void aPublishedPortIsRevealedOnlyToTheNodesOfItsNetwork() throws IOException {
        PublishedPort port = PublishedPort.parse(nodes.address(2) + ":18211:80").getFirst();
        Bytes query = new Query.OfPublishedPort(new Port(IpProtocol.TCP, 18_211)).encode();
        try (var _ = nodes.onB.ports().open("web", port)) {
            assertThat(PortAnswer.decode(responder.answer("a", query)).map(PortAnswer::service))
                    .contains("web");
            assertThat(PortAnswer.decode(responder.answer("c", query))).contains(PortAnswer.NONE);
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
    void beyondItsRateLimitTheNodeAnswersWithoutConnecting() throws IOException {
        nodes.onB.attach(EndpointSpec.named("app.1").service("app").sockets());
        nodes.service(ServiceSpec.named("app"));
        var limited = new Responder(ExplainNodes.view(nodes.b), () -> false, Duration.ZERO);
        PublishedPort port = PublishedPort.parse(nodes.address(2) + ":18213:80").getFirst();
        Bytes query = new Query.OfPublishedPort(new Port(IpProtocol.TCP, 18_213)).encode();
        try (var _ = nodes.onB.ports().open("app", port)) {
            assertThat(PortAnswer.decode(responder.answer("a", query)).map(PortAnswer::outcome))
                    .contains(Attempt.Outcome.REFUSED);
            assertThat(PortAnswer.decode(limited.answer("a", query)).map(PortAnswer::outcome))
                    .contains(Attempt.Outcome.SKIPPED);
        }
    }

    @Test
    void aPortOnLoopbackIsRevealedOnlyToItsOwnNode() throws IOException {
        PublishedPort port = PublishedPort.parse("127.0.0.1:18212:80").getFirst();
        Bytes query = new Query.OfPublishedPort(new Port(IpProtocol.TCP, 18_212)).encode();
        try (var _ = nodes.onB.ports().open("web", port)) {
            assertThat(PortAnswer.decode(responder.answer("b", query)).map(PortAnswer::service))
                    .contains("web");
            assertThat(PortAnswer.decode(responder.answer("a", query))).contains(PortAnswer.NONE);
        }
    }
}
