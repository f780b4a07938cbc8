package io.dunlin.nio.async;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.nio.routing.Routing;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.io.MemoryDevice;
import java.io.IOException;
import java.nio.channels.AsynchronousChannelGroup;
import java.nio.channels.AsynchronousServerSocketChannel;
import java.nio.channels.CompletionHandler;
import java.nio.channels.NotYetBoundException;
import java.nio.channels.ReadPendingException;
import java.nio.channels.spi.AsynchronousChannelProvider;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that an asynchronous operation completes, although memory or threads have run out. */
class ShortagesTest {
    private final OutOfMemoryError shortage = new OutOfMemoryError("simulated by the test");
    private final List<Object> outcomes = new CopyOnWriteArrayList<>();
    private final SocketStack sockets = new SocketStack(
            "shortages", new MemoryDevice("shortages", 1450), List.of(), _ -> List.of(), () -> 0, new Random(1));

    /** A group that cannot start a thread. */
    private final ChannelGroup group = ChannelGroup.around(
            AsynchronousChannelProvider.provider(),
            new Networks(
                    Routing.overlayOnly(sockets), SelectorProvider.provider(), AsynchronousChannelProvider.provider()),
            AsynchronousChannelGroup.withCachedThreadPool(
                    new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), _ -> {
                        throw shortage;
                    }),
                    0));

    private final CompletionHandler<Integer, String> handler = new CompletionHandler<>() {
        @Override
        public void completed(Integer result, String attachment) {
            outcomes.add(result);
        }

        @Override
        public void failed(Throwable failure, String attachment) {
            outcomes.add(failure);
        }
    };

    ShortagesTest() throws IOException {}

    @AfterEach
    void close() {
        group.shutdown();
        sockets.close();
    }

    @Test
    void aRetryThatRunsOutOfMemoryCallsItsHandlerEvenWithoutAThread() throws IOException {
        try (var channel = AsynchronousServerSocketChannel.open()) {
            var slot = new OperationSlot(channel, group.poller(), "Reading", ReadPendingException::new);
            var isFirst = List.of(true, false).iterator();
            OperationSlot.Attempt<Integer> attempt = _ -> {
                if (isFirst.next()) {
                    return false;
                }
                throw shortage;
            };
            slot.start(attempt, 0, Completion.of(group, "", handler));
            slot.retry();
            assertThat(outcomes).containsExactly(shortage);
        }
    }

    @Test
    void anAcceptThatCannotStartOnTheHostIsTriedAgain() throws IOException {
        try (var unbound = AsynchronousServerSocketChannel.open()) {
            var acceptor = new HostAcceptor(unbound, () -> {});
            assertThatThrownBy(acceptor::poll).isInstanceOf(NotYetBoundException.class);
            assertThatThrownBy(acceptor::poll).isInstanceOf(NotYetBoundException.class);
        }
    }
}
