package io.dunlin.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.testkit.Await;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a swarm node delivers the data written to its closed sockets before it closes or leaves. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class SwarmSocketsTest {
    /** More than the peer's first window and less than the send buffer. */
    private static final int BYTES = 500_000;

    @TempDir
    Path directory;

    private SwarmConfig config(int host) {
        String address = "127.0.104." + host;
        NodeConfig node = NodeConfig.named("host" + host)
                .dataPath(address)
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE);
        return SwarmConfig.of(node, directory.resolve("host" + host))
                .options(NodeOptions.DEFAULT.drainTimeout(Duration.ofMinutes(1)))
                .listen(address);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closedSocketsAreDrainedOverAnEncryptedNetwork(boolean isLeaving) throws Exception {
        try (SwarmNode manager = SwarmNode.init(config(1))) {
            manager.swarm().createNetwork(SwarmNetworkSpec.named("backend").encrypted());
            Endpoint server = manager.network("backend")
                    .attach(EndpointSpec.named("server").sockets());
            ServerSocket listener = server.serverSocketFactory().createServerSocket(80);
            SwarmNode worker = SwarmNode.join(config(2), manager.joinToken(SwarmRole.WORKER), "127.0.104.1");
            try {
                Endpoint client = worker.network("backend")
                        .attach(EndpointSpec.named("client").sockets());
                Await.await(
                        () -> worker.network("backend").peers().find("server").isPresent());
                try (Socket socket = client.socketFactory().createSocket("server", 80)) {
                    socket.getOutputStream().write(new byte[BYTES]);
                }
                var stopping = new FutureTask<>(() -> {
                    if (isLeaving) {
                        worker.leave(false);
                    } else {
                        worker.close();
                    }
                    return true;
                });
                Thread thread = Thread.ofPlatform().daemon().start(stopping);
                Await.await(() -> stopping.isDone() || thread.getState() == Thread.State.TIMED_WAITING);

                Socket peer = listener.accept();
                peer.setSoTimeout(30_000);
                assertThat(peer.getInputStream().readAllBytes().length).isEqualTo(BYTES);
                assertThat(stopping.get()).isTrue();
            } finally {
                worker.close();
            }
        }
    }
}
