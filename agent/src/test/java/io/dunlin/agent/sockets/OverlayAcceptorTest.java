package io.dunlin.agent.sockets;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class OverlayAcceptorTest {
    /** The heap is full for the first accept, and for the handling of that failure. */
    private static final class ShortListener implements OverlayAcceptor.Listener {
        private volatile int accepts;

        @Override
        public int port() {
            return 80;
        }

        @Override
        public synchronized SocketDelegate accept() throws IOException {
            if (accepts == 0) {
                accepts = 1;
                throw new OutOfMemoryError("simulated by the test");
            }
            accepts = 2;
            throw new IOException("the second accept");
        }

        @Override
        public boolean isOverlayClosed() {
            if (accepts == 1) {
                throw new OutOfMemoryError("simulated by the test");
            }
            return false;
        }

        @Override
        public void close() {}
    }

    @Test
    void acceptingContinuesAfterAFullHeap() throws Exception {
        var results = new Semaphore(0);
        var listener = new ShortListener();
        try (var acceptor = new OverlayAcceptor(listener, Supervisor::standalone, results::release)) {
            while (!acceptor.request()) {
                results.acquire();
            }
            assertThat(listener.accepts).isEqualTo(2);
        }
    }
}
