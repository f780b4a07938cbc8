package io.dunlin.node.packet.workers;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.edge.host.ClientSocket;
import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.node.edge.host.ListeningSocket;
import io.dunlin.node.edge.host.TaskLane;
import io.dunlin.node.edge.shares.NetworkShares;
import io.dunlin.node.edge.shares.SharedResources;
import io.dunlin.tcp.BufferBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SelectionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that both event loops divide the time for ready sockets by network, on a clock that only the handlers advance. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "a worker serves sockets only on Linux")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReadySocketTurnsTest {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final int ENDPOINTS = 20;
    private static final int CONNECTIONS_EACH = 50;
    private static final long HANDLER_NANOS = 10_000;

    private final ErrorLog errors = new ErrorLog("test");
    private final AtomicLong clock = new AtomicLong();
    private final List<Socket> peers = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // The test chooses the kind of loop.
    private EventLoop loop;

    private record Handler(Runnable onReady, Runnable onEnd) implements EventLoop.Handler {
        @Override
        public void ready() {
            onReady.run();
        }

        @Override
        public void end() {
            onEnd.run();
        }
    }

    @AfterEach
    void stop() throws IOException {
        loop.close();
        for (Socket peer : peers) {
            peer.close();
        }
    }

    /** Opens a port of a network, and returns connections that stay ready, because their one byte is never read. */
    private List<ClientSocket> readyConnections(NetworkShares network, int count) throws IOException {
        return loop.call(() -> {
            var accepted = new ArrayList<ClientSocket>();
            try (ListeningSocket port =
                    loop.listen(ANY_PORT, count, loop.laneOf(network), new Handler(() -> {}, () -> {}))) {
                while (accepted.size() < count) {
                    var peer = new Socket(ANY_PORT.getAddress(), port.port());
                    peers.add(peer);
                    peer.getOutputStream().write(1);
                    ClientSocket client = port.accept();
                    while (client == null) { // The kernel may still be processing the handshake's last segment.
                        client = port.accept();
                    }
                    accepted.add(client);
                }
            }
            return accepted;
        });
    }

    private static void watch(ClientSocket socket, Runnable onReady) {
        try {
            socket.watch(SelectionKey.OP_READ, new Handler(onReady, socket::reset));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void start(boolean isOnWorker) throws IOException {
        loop = isOnWorker
                ? WorkerLoop.standalone("test", clock::get, errors)
                : HostSockets.start("test", HostSockets.NamespaceRunner.CURRENT, clock::get, errors);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSocketThatBecomesReadyWaitsOnlyForTheShortTurnInProgress(boolean isOnWorker) throws Exception {
        start(isOnWorker);
        TaskLane tenant = loop.laneOf(SharedResources.alone("tenant", BufferBudget.ofHeap()));
        ClientSocket caller = readyConnections(SharedResources.alone("other", BufferBudget.ofHeap()), 1)
                .getFirst();
        var served = new ArrayList<Long>();
        var done = new CountDownLatch(1);
        loop.execute(() -> {
            tenant.execute(() -> watch(caller, () -> served.add(clock.get() / HANDLER_NANOS)));
            for (int i = 0; i < 100; i++) {
                tenant.execute(() -> clock.addAndGet(HANDLER_NANOS));
            }
            tenant.execute(done::countDown);
        });
        done.await();

        assertThat(loop.call(() -> served.stream().distinct().toList()))
                .as("the tenant's tasks before each turn of the socket")
                .startsWith(25L, 31L, 37L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTenantWithTwentyBusyEndpointsDelaysAnotherOnlyByAFewTurns(boolean isOnWorker) throws Exception {
        start(isOnWorker);
        NetworkShares tenant = SharedResources.alone("tenant", BufferBudget.ofHeap());
        var busy = new ArrayList<ClientSocket>();
        for (int i = 0; i < ENDPOINTS; i++) {
            busy.addAll(readyConnections(tenant, CONNECTIONS_EACH));
        }
        ClientSocket caller = readyConnections(SharedResources.alone("other", BufferBudget.ofHeap()), 1)
                .getFirst();
        var servedRepeatedly = new CountDownLatch(busy.size());
        loop.execute(() -> busy.forEach(socket -> {
            var turns = new AtomicLong();
            watch(socket, () -> {
                clock.addAndGet(HANDLER_NANOS);
                if (turns.incrementAndGet() == 3) {
                    servedRepeatedly.countDown();
                }
            });
        }));
        servedRepeatedly.await();

        var delay = new CompletableFuture<Long>();
        loop.execute(() -> {
            long began = clock.get();
            watch(caller, () -> delay.complete(clock.get() - began));
        });

        assertThat(delay.get() / HANDLER_NANOS)
                .as("the tenant's sockets that went first")
                .isLessThanOrEqualTo(200);
        assertThat(errors.snapshot()).isEmpty();
    }
}
