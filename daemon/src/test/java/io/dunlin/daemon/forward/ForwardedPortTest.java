package io.dunlin.daemon.forward;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.io.MemoryDevice;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ForwardedPortTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final BufferBudget budget = new BufferBudget(1 << 20);
    private final SocketStack stack = new SocketStack(
            "test", new MemoryDevice("test", 1450), List.of(), _ -> List.of(), () -> 0, new Random(1), budget);
    private final List<String> troubles = new CopyOnWriteArrayList<>();

    @AfterEach
    void closeStack() {
        stack.close();
    }

    @Test
    void backsOffAndReportsOnceWhenDescriptorsRunOut() throws IOException {
        var listener = new ExhaustedListener();
        long began = System.nanoTime();
        try (var _ = new ForwardedPort(
                Supervisor.standalone(),
                new ForwardListener(listener, null, null, false),
                _ -> new Socket(),
                stack,
                troubles::add)) {
            await(() -> listener.attempts.get() >= 6);
        }

        assertThat(listener.attempts.get())
                .isLessThanOrEqualTo(
                        3 + (int) Duration.ofNanos(System.nanoTime() - began).toMillis() / 100);
        assertThat(troubles).singleElement().asString().contains("Too many open files");
    }

    @Test
    void connectionsAreChargedToTheBudgetAndRefusedWhenItIsFull() throws IOException {
        ForwardListener entrance = ForwardListener.bind(new HostPort(LOOPBACK.getHostAddress(), 0));
        int port = entrance.listener().socket().getLocalPort();
        try (var workload = new ServerSocket(0, 1, LOOPBACK);
                var _ = new ForwardedPort(
                        Supervisor.standalone(),
                        entrance,
                        _ -> new Socket(LOOPBACK, workload.getLocalPort()),
                        stack,
                        troubles::add)) {
            try (var client = new Socket(LOOPBACK, port);
                    Socket served = workload.accept()) {
                served.getOutputStream().write(new byte[20_000]);
                assertThat(client.getInputStream().readNBytes(20_000)).hasSize(20_000);
                assertThat(budget.used()).isPositive();
            }
            await(() -> budget.used() == 0);

            assertThat(budget.tryReserve(1 << 20)).isTrue();
            assertThatThrownBy(() -> {
                        try (var refused = new Socket(LOOPBACK, port)) {
                            var _ = refused.getInputStream().read();
                        }
                    })
                    .isInstanceOf(SocketException.class);
            await(() -> troubles.stream().anyMatch(line -> line.contains("memory is exhausted")));
        }
    }

    @Test
    void aPrivateSocketForwardsAndIsDeletedOnClose() throws IOException {
        ForwardListener listener = ForwardListener.privateSocket(false);
        try (var workload = new ServerSocket(0, 1, LOOPBACK);
                var _ = new ForwardedPort(
                        Supervisor.standalone(),
                        listener,
                        _ -> new Socket(LOOPBACK, workload.getLocalPort()),
                        stack,
                        troubles::add);
                var client = SocketChannel.open(listener.listener().getLocalAddress());
                Socket served = workload.accept()) {
            served.getOutputStream().write(7);
            assertThat(Channels.newInputStream(client).read()).isEqualTo(7);
        }
        assertThat(listener.directory()).doesNotExist();
    }

    /** A listener in a process that has no file descriptor left. */
    private static final class ExhaustedListener extends ServerSocketChannel {
        final AtomicInteger attempts = new AtomicInteger();

        ExhaustedListener() {
            super(SelectorProvider.provider());
        }

        @Override
        public SocketChannel accept() throws IOException {
            attempts.incrementAndGet();
            throw new IOException("Too many open files");
        }

        @Override
        protected void implCloseSelectableChannel() {}

        @Override
        protected void implConfigureBlocking(boolean block) {}

        @Override
        public ServerSocketChannel bind(SocketAddress local, int backlog) {
            throw new UnsupportedOperationException();
        }

        @Override
        public <T> ServerSocketChannel setOption(SocketOption<T> name, T value) {
            throw new UnsupportedOperationException();
        }

        @Override
        public <T> T getOption(SocketOption<T> name) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Set<SocketOption<?>> supportedOptions() {
            return Set.of();
        }

        @Override
        public ServerSocket socket() {
            throw new UnsupportedOperationException();
        }

        @Override
        public SocketAddress getLocalAddress() {
            throw new UnsupportedOperationException();
        }
    }
}
