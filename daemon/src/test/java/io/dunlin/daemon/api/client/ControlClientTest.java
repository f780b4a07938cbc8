package io.dunlin.daemon.api.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.daemon.api.PlainRequests;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.request.ServiceRequests.ListServices;
import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the client against a slow node, such as one that waits for the owner of a network. */
@Timeout(30)
class ControlClientTest {
    private static final Duration AT_ONCE = Duration.ofMillis(1);
    private static final Duration SHORT = Duration.ofMillis(50);

    @TempDir
    Path directory;

    @Test
    void serviceCreationWaitsWithoutATimeoutAndReportsTheWait() throws Exception {
        Path path = directory.resolve("n.sock");
        var isWaited = new CountDownLatch(1);
        try (var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            listener.bind(UnixDomainSocketAddress.of(path));
            var creating = new ControlClient(path, AT_ONCE, SHORT);
            var answer = new CompletableFuture<ServicesReply>();
            Thread.ofVirtual().start(() -> {
                try {
                    answer.complete(creating.sendAndWait(
                            PlainRequests.createService(null, ServiceSpec.named("web"), List.of()),
                            isWaited::countDown));
                } catch (IOException | RuntimeException e) {
                    answer.completeExceptionally(e);
                }
            });
            isWaited.await();
            try (var node = listener.accept();
                    var asking = new ControlClient(path, AT_ONCE, SHORT)) {
                // This request started later and times out, so the first one has already outlasted the timeout.
                assertThatThrownBy(() -> asking.send(new ListServices()))
                        .isInstanceOf(IOException.class)
                        .hasMessageStartingWith("the node did not respond within");
                assertThat(answer).isNotDone();
                node.write(ByteBuffer.wrap("{\"services\":[]}\n".getBytes(StandardCharsets.UTF_8)));
                assertThat(answer.get().services()).isEmpty();
            }
            creating.close();
        }
    }

    @Test
    void reconnectsIfTheNodeHasClosedTheIdleConnection() throws Exception {
        Path path = directory.resolve("n.sock");
        try (var listener =
                        ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(path));
                var client = ControlClient.connect(path)) {
            listener.accept().close();
            var reply = new FutureTask<>(() -> client.sendAndWait(new ListServices()));
            Thread.ofVirtual().start(reply);
            try (var node = listener.accept()) {
                node.write(ByteBuffer.wrap("{\"services\":[]}\n".getBytes(StandardCharsets.UTF_8)));
                assertThat(reply.get().services()).isEmpty();
            }
        }
    }
}
