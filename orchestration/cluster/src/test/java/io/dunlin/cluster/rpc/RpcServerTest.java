package io.dunlin.cluster.rpc;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.ipam.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class RpcServerTest {
    private final Supervisor supervisor = new Supervisor(System::nanoTime, (_, _) -> {});

    private abstract static class FakeListener implements RpcServer.Listener {
        @Override
        public InetSocketAddress address() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    @Test
    void acceptBacksOffAndReportsWhenDescriptorsRunOut() throws Exception {
        var attempts = new LinkedBlockingQueue<Long>();
        var server = new FakeListener() {
            @Override
            public Socket accept() throws IOException {
                attempts.add(System.nanoTime());
                throw new IOException("Too many open files");
            }
        };
        try (RpcServer _ = RpcServer.serve(supervisor, server, Assertions::fail, Assertions::fail, Tunnels.NONE)) {
            long first = attempts.take();
            assertThat(attempts.take() - first).isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(40));
            await(() -> !supervisor.faults().isEmpty());
            assertThat(supervisor.faults().getFirst().cause()).hasMessage("Too many open files");
        }
        await(() -> supervisor.loops().isEmpty());
    }

    @Test
    void anInterruptLeavesThePortOpenAndClosingReleasesIt() throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        for (int i = 0; i < 2; i++) {
            try (RpcServer server =
                    RpcServer.open(supervisor, address, Assertions::fail, Assertions::fail, Tunnels.NONE)) {
                address = server.address();
                supervisor.loops().forEach(loop -> loop.thread().interrupt());
                try (var client = new Socket(address.getAddress(), address.getPort())) {
                    client.getOutputStream().write(7);
                    assertThat(client.getInputStream().read()).isEqualTo(-1);
                }
            }
        }
        await(() -> supervisor.loops().isEmpty());
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
    void aStreamOfConnectionsFromOneSourceDoesNotInterruptAnother() throws Exception {
        var served = new CompletableFuture<Integer>();
        Tunnels tunnels = new Tunnels() {
            @Override
            public Socket open(InetSocketAddress member, Duration timeout) {
                throw new UnsupportedOperationException();
            }

            @Override
            public boolean hasProxyFor(InetSocketAddress member) {
                return false;
            }

            @Override
            public boolean accept(Socket connection, int firstByte) {
                served.complete(firstByte);
                return false;
            }
        };
        var sockets = new ArrayList<Socket>();
        var anyPort = new InetSocketAddress(Address.parse("127.0.0.1").toInetAddress(), 0);
        try (RpcServer server = RpcServer.open(supervisor, anyPort, Assertions::fail, Assertions::fail, tunnels)) {
            InetSocketAddress address = server.address();
            for (int i = 0; i <= RpcServer.MAX_UNAUTHENTICATED; i++) {
                var source = Address.parse(i == 0 ? "127.0.0.2" : "127.0.0.3").toInetAddress();
                sockets.add(new Socket(address.getAddress(), address.getPort(), source, 0));
            }
            sockets.get(1).setSoTimeout(5000);
            assertThat(sockets.get(1).getInputStream().read()).isEqualTo(-1);

            sockets.getFirst().getOutputStream().write(7);
            assertThat(served.get(5, TimeUnit.SECONDS)).isEqualTo(7);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void aConnectionThatIsAcceptedDuringCloseIsNotServed() throws Exception {
        var accepting = new Semaphore(0);
        var closed = new Semaphore(0);
        var late = new Socket();
        var server = new FakeListener() {
            @Override
            public Socket accept() {
                accepting.release();
                closed.acquireUninterruptibly();
                return late;
            }
        };
        var handshakes = new AtomicInteger();
        Supplier<SSLContext> tls = () -> {
            handshakes.incrementAndGet();
            throw new IllegalStateException("a closed server started a handshake");
        };
        try (RpcServer _ = RpcServer.serve(supervisor, server, tls, Assertions::fail, Tunnels.NONE)) {
            accepting.acquire();
        }
        closed.release();
        await(late::isClosed);
        assertThat(handshakes).hasValue(0);
    }
}
