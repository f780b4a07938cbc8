package io.dunlin.node.edge.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.PortOptions;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.edge.firewall.FilteredSockets;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A port that is closed and bound again in one turn of the event loop must not meet the node's own socket. */
class PortRebindingTest {
    private static final IpAddress LOOPBACK = IpAddress.parse("127.0.0.1");
    private static final List<Target> TARGETS = List.of(new Target(IpAddress.parse("192.0.2.2"), 80));

    private final SocketStack ingress = new SocketStack(
            "test",
            new MemoryDevice("ingress", 1450),
            List.of(IpAddress.parse("192.0.2.1")),
            _ -> List.of(),
            () -> 0,
            new Random(1));
    private final HostSockets loop =
            HostSockets.start("test", HostSockets.NamespaceRunner.CURRENT, () -> 0, new ErrorLog("test"));

    enum Cause {
        WAITS_FOR_THE_FIREWALL,
        GETS_ITS_FIRST_TARGET,
        MOVES_TO_ANOTHER_SERVICE
    }

    PortRebindingTest() throws IOException {}

    @AfterEach
    void tearDown() {
        loop.close();
        ingress.close();
    }

    static Stream<Arguments> cases() {
        return Stream.of(IpProtocol.TCP, IpProtocol.UDP)
                .flatMap(protocol -> Stream.of(Cause.values()).map(cause -> Arguments.of(protocol, cause)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void thePortListens(int protocol, Cause cause) throws IOException {
        HostPort port = loop.call(() -> switch (cause) {
            case WAITS_FOR_THE_FIREWALL -> waitForTheFirewall(create(protocol, 0));
            case GETS_ITS_FIRST_TARGET -> {
                HostPort idle = create(protocol, 0);
                idle.openIfServing();
                yield serve(idle);
            }
            case MOVES_TO_ANOTHER_SERVICE -> {
                HostPort first = serve(create(protocol, 0));
                first.close();
                yield serve(create(protocol, first.number()));
            }
        });

        assertThat(loop.call(() -> port.isBoundTo(port.number()))).isTrue();
        assertThat(port.error()).isEmpty();
    }

    private static HostPort waitForTheFirewall(HostPort port) throws IOException {
        var filtered = new FilteredSockets();
        filtered.filterWith(new FilteredSockets.Firewall() {
            @Override
            public void onPortsChanged() {}

            @Override
            public void close() {}
        });
        serve(port.filteredBy(filtered, "web"));
        assertThat(port.isBoundTo(port.number())).isFalse();
        filtered.ports().forEach(each -> each.gate().admit(each.number()));
        return port;
    }

    private static HostPort serve(HostPort port) throws IOException {
        port.setTargets(TARGETS);
        port.openIfServing();
        return port;
    }

    private HostPort create(int protocol, int number) {
        var endpoint = new IngressEndpoint(ingress, List.of());
        var published = new PublishedPort(protocol, LOOPBACK, number, 80, true, PortOptions.DEFAULT);
        return protocol == IpProtocol.TCP
                ? HostPort.tcp(loop, endpoint, published)
                : HostPort.datagram(loop, endpoint, published, new PublishedSenders(), _ -> {});
    }
}
