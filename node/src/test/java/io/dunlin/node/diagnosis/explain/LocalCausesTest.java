package io.dunlin.node.diagnosis.explain;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.lb.Readiness;
import io.dunlin.lb.ServicePort;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.ExplainNodes;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.ServiceSpec;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks what the exceptions of an endpoint's sockets add to the JDK's messages. */
@Timeout(60)
class LocalCausesTest {
    private static ExplainNodes nodes;

    @BeforeAll
    static void start() throws IOException {
        nodes = new ExplainNodes(192);
        nodes.onB.attach(EndpointSpec.named("sick.1").service("sick").sockets());
        nodes.onB.attach(EndpointSpec.named("half.1").service("half").sockets());
        nodes.onB.services().setReadiness("sick.1", Readiness.UNHEALTHY);
        nodes.onB.services().setReadiness("half.1", Readiness.except(List.of(81)));
        nodes.service(ServiceSpec.named("db").port(ServicePort.parse("8080:80")).port(90));
        for (String name : List.of("sick", "half", "idle")) {
            nodes.service(ServiceSpec.named(name));
        }
        nodes.allow(AccessPolicy.allowFrom("endpoint=client:90"));
        nodes.a
                .network(NetworkSpec.named("other").vni(7).subnet("10.7.0.0/24"))
                .attach(EndpointSpec.named("cache").sockets());
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            idle | 80   | Connection refused: service idle has no backends
            sick | 80   | Connection refused: service sick has no healthy backend
            half | 81   | Connection refused: no backend of service half listens on port 81/tcp
            db   | 80   | Connection refused: service db does not offer port 80/tcp, only 90/tcp, 8080/tcp
            db   | 8080 | Connection refused: no access rule of service db allows endpoint client to use port 80/tcp
            db.1 | 81   | Connection refused: no access rule of service db allows endpoint client to use port 81/tcp
            db   | 90   | Connection refused
            """)
    void aRefusalNamesItsCauseWithoutTheNodesLock(String host, int port, String message) throws IOException {
        SocketStack sockets = SocketStack.of(nodes.client.socketHost());
        InetAddress address = sockets.resolve(host);
        Runnable release = ExplainNodes.holdLock(nodes.a);
        try {
            assertThatThrownBy(() -> sockets.socketFactory().createSocket(address, port))
                    .isExactlyInstanceOf(ConnectException.class)
                    .hasMessage(message);
        } finally {
            release.run();
        }
    }

    @Test
    void aNameWithoutAddressesNamesItsCause() {
        SocketStack sockets = SocketStack.of(nodes.client.socketHost());

        assertThatThrownBy(() -> sockets.socketFactory().createSocket("tasks.sick", 80))
                .isExactlyInstanceOf(UnknownHostException.class)
                .hasMessage("tasks.sick: name not found in any network of this endpoint: service sick has no healthy"
                        + " backend");
        assertThat(sockets.unknownHost("cache", "not found"))
                .hasMessage("cache: not found: cache is in another network, other");
        assertThat(sockets.unknownHost("nobody", "not found")).hasMessage("nobody: not found");
    }

    @Test
    void aNameOfThisNetworkIsNotSaidToBeInAnother() throws IOException {
        nodes.a
                .network(NetworkSpec.named("third").vni(8).subnet("10.8.0.0/24"))
                .attach(EndpointSpec.named("client").sockets());

        assertThat(new LocalCauses(ExplainNodes.view(nodes.a), nodes.onA.spec()).ofMissingName("client"))
                .isEmpty();
    }

    @Tag("slow")
    @Test
    void aTimeoutNamesADeadNode() throws IOException {
        try (var cut = new ExplainNodes(193)) {
            var causes = new LocalCauses(ExplainNodes.view(cut.a), cut.onA.spec());
            IpAddress db = IpAddress.parse("10.0.0.3");
            assertThat(causes.ofTimeout(db)).isEmpty();

            cut.onA.attach(EndpointSpec.named("db.2").service("db").sockets());
            cut.service(ServiceSpec.named("db").vip("10.0.0.80"));

            cut.blockEverything();

            await(() -> causes.ofTimeout(db).equals(Optional.of("node b is not responding")));
            assertThat(causes.ofTimeout(IpAddress.parse("10.0.0.80"))).isEmpty();
            await(() -> causes.ofTimeout(db).equals(Optional.of("node b is down")));
        }
    }
}
