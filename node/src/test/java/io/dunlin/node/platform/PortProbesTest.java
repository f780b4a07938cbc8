package io.dunlin.node.platform;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.platform.PortProbes.Answer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PortProbesTest {
    @Test
    @Tag("slow")
    void aPausedProcessIsRecognizedBeyondItsBacklogAndUntilItDies() throws IOException {
        try (var probes = new PortProbes(System::nanoTime)) {
            InetSocketAddress port;
            try (var paused = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                port = (InetSocketAddress) paused.getLocalSocketAddress();
                for (int i = 0; i < 20; i++) {
                    assertThat(probes.probe(Set.of(port))).containsEntry(port, Answer.PAUSED);
                }
            }
            assertThat(probes.probe(Set.of(port))).containsEntry(port, Answer.REFUSED);
        }
    }

    @Test
    void aRunningProcessAtTheSameAddressIsNoEvidence() throws Exception {
        try (var probes = new PortProbes(() -> 0);
                var successor = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var served = new FutureTask<>(() -> {
                try (Socket probe = successor.accept()) {
                    return probe.getInputStream().read();
                }
            });
            new Thread(served).start();
            assertThat(probes.probe(Set.of((InetSocketAddress) successor.getLocalSocketAddress())))
                    .isEmpty();
            assertThat(served.get()).isEqualTo(-1);
        }
    }
}
