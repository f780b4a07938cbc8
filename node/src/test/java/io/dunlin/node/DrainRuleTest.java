package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.platform.Platform;
import io.dunlin.testkit.Await;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks how long a close waits by default, and when it throws. The closing node's clock skips ahead. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@EnabledOnOs(value = OS.LINUX, disabledReason = "the nodes use further loopback addresses")
class DrainRuleTest {
    private static final NetworkSpec BACKEND =
            NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24");

    /** Fits into the send buffer, and is several times the peer's window. */
    private static final int BYTES = 1_500_000;

    private static final Duration TWO_MINUTES = Duration.ofMinutes(2);
    private static final Duration TOO_LONG = Duration.ofMinutes(3);

    enum Scope {
        ENDPOINT,
        NETWORK,
        NODE
    }

    private final AtomicLong skippedNanos = new AtomicLong();

    private OverlayNode near;
    private OverlayNode far;
    private OverlayNetwork network;
    private Endpoint client;
    private ServerSocket listener;

    @BeforeEach
    void start() throws IOException {
        NodeConfig config = config("near", "127.0.135.1");
        near = OverlayNode.start(config, Platform.choose(config), () -> System.nanoTime() + skippedNanos.get());
        far = OverlayNode.start(config("far", "127.0.135.2"));
        network = near.network(BACKEND);
        network.remote(RemoteSpec.named("server").address("10.0.0.3").vtep("127.0.135.2"));
        client = network.attach(EndpointSpec.named("client").address("10.0.0.2").sockets());
        OverlayNetwork other = far.network(BACKEND);
        other.remote(RemoteSpec.named("client").address("10.0.0.2").vtep("127.0.135.1"));
        listener = listen(other, "server", "10.0.0.3");
    }

    private static NodeConfig config(String name, String address) {
        return NodeConfig.named(name).dataPath(address).underlayMtu(1500).socket(NodeConfig.SocketKind.PORTABLE);
    }

    private static ServerSocket listen(OverlayNetwork in, String name, String address) throws IOException {
        return in.attach(EndpointSpec.named(name).address(address).sockets())
                .serverSocketFactory()
                .createServerSocket(80);
    }

    @AfterEach
    void stop() throws IOException {
        far.close();
        near.close();
    }

    private static void writeAndClose(Endpoint from, String host) throws IOException {
        try (Socket socket = from.socketFactory().createSocket(host, 80)) {
            socket.getOutputStream().write(new byte[BYTES]);
        }
    }

    private Socket stalledPeer() throws IOException {
        writeAndClose(client, "server");
        return listener.accept();
    }

    /** Starts a close on another thread, and returns once it has been waiting for longer than a window takes to fill. */
    private static Future<?> startWaiting(Closeable closed) {
        var task = new FutureTask<>(() -> {
            closed.close();
            return true;
        });
        Thread thread = Thread.ofPlatform().daemon().start(task);
        Await.await(() -> task.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
        assertWaiting(task);
        return task;
    }

    private Future<?> startClosing(Scope scope) {
        return startWaiting(
                switch (scope) {
                    case ENDPOINT -> client::close;
                    case NETWORK -> network::close;
                    case NODE -> near::close;
                });
    }

    /** Covers at least one review of the stalled connections. */
    private static void assertWaiting(Future<?> closing) {
        assertThatThrownBy(() -> closing.get(300, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
    }

    private void skip(Duration time) {
        skippedNanos.addAndGet(time.toNanos());
    }

    /** Skips again if a late acknowledgment has counted as progress. */
    private void skipUntilDone(Future<?> closing, Duration step) {
        Await.await(() -> {
            skip(step);
            return closing.isDone();
        });
    }

    @ParameterizedTest
    @EnumSource
    void dataArrivesThroughRepeatedStallsOfTwoMinutes(Scope scope) throws Exception {
        InputStream peer = stalledPeer().getInputStream();
        Future<?> closing = startClosing(scope);

        skip(TWO_MINUTES);
        assertWaiting(closing);
        int first = peer.readNBytes(200_000).length;
        assertWaiting(closing);
        skip(TWO_MINUTES);
        assertWaiting(closing);

        assertThat(first + peer.readAllBytes().length).isEqualTo(BYTES);
        closing.get();
    }

    @ParameterizedTest
    @EnumSource
    void givingUpOnALivePeerThrowsAfterEverythingIsClosed(Scope scope) throws Exception {
        InputStream peer = stalledPeer().getInputStream();
        Future<?> closing = startClosing(scope);

        skipUntilDone(closing, TOO_LONG);

        assertThatThrownBy(closing::get)
                .cause()
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("10.0.0.3 port 80", "read nothing for 150 s", "NodeOptions.drainTimeout");
        assertThat(network.endpoints()).isEmpty();
        assertThat(near.isClosed()).isEqualTo(scope == Scope.NODE);
        assertThatThrownBy(peer::readAllBytes).isInstanceOf(SocketException.class);
    }

    @Test
    void aCloseDoesNotWaitAgainForAStallThatADrainHasSeen() throws Exception {
        try (Socket _ = stalledPeer()) {
            skipUntilDone(startWaiting(near::drainSockets), TOO_LONG);

            assertThatThrownBy(near::close).hasMessageContaining("read nothing for 150 s");
        }
    }

    @Test
    void aPeerThatResetsEndsTheWait() throws Exception {
        Socket peer = stalledPeer();
        Future<?> closing = startClosing(Scope.NODE);

        peer.close();

        closing.get();
    }

    @Test
    void aPeerWhoseAddressIsVacantEndsTheWait() throws Exception {
        try (Socket _ = stalledPeer()) {
            network.remotes().getFirst().close();
            skip(Duration.ofSeconds(5));

            near.close();
        }
    }

    @Test
    void aPeerThatIsClosedWithTheNodeIsNotAwaitedForLong() throws Exception {
        try (ServerSocket _ = listen(network, "neighbor", "10.0.0.4")) {
            writeAndClose(client, "neighbor");
            Future<?> closing = startClosing(Scope.NODE);

            skip(Duration.ofSeconds(5));

            closing.get();
        }
    }

    @Test
    void aClusterInMemoryClosesAtOnceDuringAPartition() throws Exception {
        try (var cluster = MemoryCluster.start()) {
            OverlayNetwork one = cluster.node("one").network(BACKEND);
            Endpoint writer = one.attach(EndpointSpec.named("writer").sockets());
            var _ = listen(cluster.node("two").network(BACKEND), "reader", "10.0.0.200");
            Await.await(() -> one.peers().find("reader").isPresent());
            try (Socket socket = writer.socketFactory().createSocket("reader", 80)) {
                cluster.cutOff("two");
                socket.getOutputStream().write(1);
            }
        }
    }
}
