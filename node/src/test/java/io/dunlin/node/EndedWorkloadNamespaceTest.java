package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.testkit.Await;
import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests what a program's socket reads from a kernel workload that goes away. */
@Tag("slow")
@Timeout(60)
class EndedWorkloadNamespaceTest {
    private static final String READER = "10.0.0.2";

    /** Writes until its kernel accepts no more, and prints how much that is. */
    private static final String WRITER = """
            import select, socket, sys
            peer, sent = socket.create_connection((sys.argv[1], 7)), 0
            peer.setblocking(False)
            while select.select([], [peer], [], 1)[1]: sent += peer.send(bytes(65536))
            print(sent)
            """;

    private Hosts hosts;
    private NamespaceLab lab;
    private Endpoint workload;
    private ServerSocket listener;

    @BeforeEach
    void start() throws IOException {
        Optional<String> obstacle = NamespaceLab.obstacle("python3", "socat");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        hosts = new Hosts(1500);
        lab = hosts.lab().host("h1", "192.168.39.1/24").namespace("box");
        OverlayNetwork network = hosts.start("h1", NodeConfig.named("h1").dataPath("192.168.39.1"))
                .network(NetworkSpec.named("job").subnet("10.0.0.0/24"));
        listener = network.attach(EndpointSpec.named("reader").address(READER).sockets())
                .serverSocketFactory()
                .createServerSocket(7);
        workload = network.attach(
                EndpointSpec.named("box").namespace(lab.path("box").toString()),
                EndpointOptions.DEFAULT.outlivingNode());
    }

    @AfterEach
    void tearDown() throws IOException {
        if (hosts != null) {
            hosts.close();
        }
    }

    @Test
    void theDeviceOfADeletedNamespaceStaysUntilItsClosedStreamsHaveArrived() throws IOException {
        long sent = Long.parseLong(lab.run("box", "python3", "-c", WRITER, READER)
                .orFail()
                .output()
                .strip());
        try (Socket reader = listener.accept()) {
            lab.remove("box");
            listener.setSoTimeout(5000); // The node looks for deleted namespaces every two seconds.
            assertThatThrownBy(listener::accept).isInstanceOf(SocketTimeoutException.class);

            reader.setSoTimeout(10_000);
            assertThat(reader.getInputStream().transferTo(OutputStream.nullOutputStream()))
                    .isEqualTo(sent);
        }
        Await.await(() -> workload.checkDevice().isPresent());
    }

    @Test
    void anIdleReaderGetsAnErrorAfterADetach() throws IOException {
        lab.start("box", "socat", "-u", "-", "TCP:" + READER + ":7");
        try (Socket reader = listener.accept()) {
            workload.close();

            reader.setSoTimeout(10_000);
            assertThatThrownBy(reader.getInputStream()::read).isInstanceOf(SocketException.class);
        }
    }
}
