package io.dunlin.node.diagnosis.explain;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.diagnosis.explain.Attempt.Outcome;
import io.dunlin.node.edge.host.HostSockets.NamespaceRunner;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class AttemptTest {
    /** The reset arrives before connect returns in only some of the attempts. */
    private static final int ATTEMPTS = 2000;

    @Test
    void aConnectionThatIsResetAtOnceWasAccepted() throws Exception {
        try (var listener = new ServerSocket(0, ATTEMPTS, InetAddress.getLoopbackAddress())) {
            var server = new FutureTask<>(() -> resetAll(listener));
            Thread.ofPlatform().daemon().start(server);
            IpAddress address = IpAddress.of(listener.getInetAddress());
            var port = new Port(IpProtocol.TCP, listener.getLocalPort());

            for (int i = 0; i < ATTEMPTS; i++) {
                assertThat(Attempt.fromHost(NamespaceRunner.CURRENT, address, port))
                        .isEqualTo(new Attempt(Outcome.ACCEPTED, ""));
            }
            assertThat(server.get()).isTrue();
        }
    }

    private static boolean resetAll(ServerSocket listener) throws IOException {
        for (int i = 0; i < ATTEMPTS; i++) {
            try (Socket client = listener.accept()) {
                client.setSoLinger(true, 0);
            }
        }
        return true;
    }
}
