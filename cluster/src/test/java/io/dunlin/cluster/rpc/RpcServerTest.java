package io.dunlin.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.LinkedBlockingQueue;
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
}
