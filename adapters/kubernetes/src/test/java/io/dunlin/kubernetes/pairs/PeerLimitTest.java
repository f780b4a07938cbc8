package io.dunlin.kubernetes.pairs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerLimitTest {
    private static final IpAddress OWN = IpAddress.parse("127.0.0.1");

    /** Nothing is dialed, because no destination is asked for a port. */
    @Test
    void onlyADestinationBeyondTheLimitIsReported() throws IOException {
        var calls = new ArrayList<String>();
        var path = (DataPath) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DataPath.class},
                (_, method, arguments) -> calls.add(method.getName() + " " + arguments[0]));
        var own = new InetSocketAddress(OWN.toInetAddress(), 0);
        var workload = new Workload("id", "client", "shop", Map.of());
        var handshake = new SessionHandshake(
                workload, OWN, 1400, KeyRing.of("k".repeat(32).getBytes(UTF_8)), () -> 0, () -> 0);
        var table = new SessionTable(path, 0, () -> 0);
        try (var listener = Pairings.listen(own);
                var loop = new SessionLoop(
                        listener,
                        handshake,
                        table,
                        new PortGrants(new FakeKernel(), () -> 0),
                        path,
                        () -> 0,
                        Supervisor.standalone())) {
            var prover = new PortProver(own.getAddress(), new FakeKernel(), loop, () -> 0);
            var destinations = new Destinations(own, handshake, table, loop, prover, path, () -> 0);
            for (int i = 0; i < SessionTable.MAX_PEERS; i++) {
                assertThat(destinations.of(IpAddress.ofIpv4(0x0a00_0000 + i), "id"))
                        .isPresent();
            }
            assertThat(destinations.of(IpAddress.parse("10.0.0.1"), "id")).isPresent();
            assertThat(destinations.of(IpAddress.parse("10.1.0.1"), "id")).isEmpty();
        }
        assertThat(calls).containsExactly("peerRefused 10.1.0.1");
    }
}
