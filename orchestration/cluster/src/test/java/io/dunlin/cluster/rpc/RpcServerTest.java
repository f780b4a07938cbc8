package io.dunlin.cluster.rpc;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;

class RpcServerTest {
    @Test
    void acceptBacksOffAndReportsWhenDescriptorsRunOut() throws Exception {
        var attempts = new LinkedBlockingQueue<Long>();
        var server = new ServerSocket() {
            @Override
            public Socket accept() throws IOException {
                attempts.add(System.nanoTime());
                throw new IOException("Too many open files");
            }
        };
        try (RpcServer gate = RpcServer.serve(server, Assertions::fail, Assertions::fail)) {
            long first = attempts.take();
            assertThat(attempts.take() - first).isGreaterThanOrEqualTo(RpcServer.ACCEPT_BACKOFF.toNanos());
            assertThat(gate.problem()).contains("Too many open files");
        }
    }

    @Test
    void aConnectionThatIsAcceptedDuringCloseIsNotServed() throws Exception {
        var accepting = new Semaphore(0);
        var closed = new Semaphore(0);
        var late = new Socket();
        var server = new ServerSocket() {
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
        try (RpcServer _ = RpcServer.serve(server, tls, Assertions::fail)) {
            accepting.acquire();
        }
        closed.release();
        await(late::isClosed);
        assertThat(handshakes).hasValue(0);
    }
}
