package io.dunlin.nio.async;

import static io.dunlin.nio.EndpointPair.FIRST;
import static io.dunlin.nio.EndpointPair.HOST_ACCESS;
import static io.dunlin.nio.EndpointPair.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.nio.EndpointPair;
import io.dunlin.nio.OverlayAsynchronousChannelProvider;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousChannelGroup;
import java.nio.channels.AsynchronousServerSocketChannel;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.CompletionHandler;
import java.nio.channels.IllegalChannelGroupException;
import java.nio.channels.NetworkChannel;
import java.nio.channels.spi.AsynchronousChannelProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** What asynchronous channels do with two networks, and how their handlers use threads. */
@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class AsynchronousRoutingTest {
    private static final InetAddress LOOPBACK = IpAddress.parse("127.0.0.1").toInetAddress();

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final AsynchronousChannelProvider jdk = AsynchronousChannelProvider.provider();
    private EndpointPair pair;
    private AsynchronousChannelProvider provider;
    private AsynchronousChannelProvider remote;

    @BeforeEach
    void start() throws IOException {
        pair = new EndpointPair("127.0.188.4");
        provider = OverlayAsynchronousChannelProvider.of(pair.first().socketHost(), HOST_ACCESS);
        remote = OverlayAsynchronousChannelProvider.of(pair.second().socketHost());
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
        pair.close();
    }

    private <T extends AutoCloseable> T keep(T resource) {
        opened.add(resource);
        return resource;
    }

    private AsynchronousChannelGroup oneThread() throws IOException {
        AsynchronousChannelGroup group = provider.openAsynchronousChannelGroup(1, Executors.defaultThreadFactory());
        opened.add(group::shutdownNow);
        return group;
    }

    private AsynchronousServerSocketChannel listen(AsynchronousChannelProvider on, @Nullable InetAddress address)
            throws IOException {
        return keep(on.openAsynchronousServerSocketChannel(null)).bind(new InetSocketAddress(address, 0));
    }

    private AsynchronousSocketChannel open(AsynchronousChannelProvider on) throws IOException {
        return keep(on.openAsynchronousSocketChannel(null));
    }

    private static InetSocketAddress at(InetAddress address, NetworkChannel channel) throws IOException {
        return new InetSocketAddress(address, ((InetSocketAddress) channel.getLocalAddress()).getPort());
    }

    /** Connects, checks that data arrives, and returns the accepted channel. */
    private AsynchronousSocketChannel connect(
            AsynchronousSocketChannel client, InetAddress address, AsynchronousServerSocketChannel server)
            throws Exception {
        Future<AsynchronousSocketChannel> accept = server.accept();
        client.connect(at(address, server)).get();
        AsynchronousSocketChannel accepted = keep(accept.get());
        client.write(ByteBuffer.allocate(1)).get();
        assertThat(accepted.read(ByteBuffer.allocate(1)).get()).isOne();
        return accepted;
    }

    private static CompletionHandler<Integer, String> handler(CompletableFuture<?> outcome, IntConsumer action) {
        return new CompletionHandler<>() {
            @Override
            public void completed(Integer bytes, String attachment) {
                action.accept(bytes);
            }

            @Override
            public void failed(Throwable failure, String attachment) {
                outcome.completeExceptionally(failure);
            }
        };
    }

    @Test
    void aWildcardListenerAcceptsFromBothNetworksInAnyOrderAndOutlivesTheEndpoint() throws Exception {
        AsynchronousServerSocketChannel server = listen(provider, null);
        for (int i = 0; i < 2; i++) {
            assertThat(connect(open(remote), FIRST, server).getLocalAddress()).isEqualTo(at(FIRST, server));
            // The accept on the host is still outstanding, so it takes this connection before anyone asks for one.
            open(jdk).connect(at(LOOPBACK, server)).get();
            assertThat(keep(server.accept().get()).getLocalAddress()).isEqualTo(at(LOOPBACK, server));
        }
        Future<AsynchronousSocketChannel> accept = server.accept();
        pair.first().close();
        open(jdk).connect(at(LOOPBACK, server)).get();
        keep(accept.get());
        connect(open(provider), LOOPBACK, server);
        assertThatThrownBy(open(provider).connect(new InetSocketAddress(SECOND, 80))::get)
                .cause()
                .isInstanceOf(IOException.class);
    }

    @Test
    void aListenerOnOneNetworkIsNotReachedFromTheOther() throws Exception {
        AsynchronousServerSocketChannel onHost = listen(provider, LOOPBACK);
        assertThatThrownBy(open(remote).connect(at(FIRST, onHost))::get).cause().isInstanceOf(ConnectException.class);

        var offHost =
                OverlayAsynchronousChannelProvider.of(pair.first().socketHost(), HOST_ACCESS.withWildcardOnHost(false));
        AsynchronousServerSocketChannel server = keep(offHost.openAsynchronousServerSocketChannel(null));
        server.bind(new InetSocketAddress(at(LOOPBACK, onHost).getPort()));
        connect(open(jdk), LOOPBACK, onHost);
        connect(open(remote), FIRST, server);
        connect(open(offHost), LOOPBACK, server);
    }

    @Test
    void aPortThatIsTakenOnTheHostIsExplainedAndReleasedOnTheOverlay() throws Exception {
        int port = at(LOOPBACK, listen(jdk, LOOPBACK)).getPort();
        AsynchronousServerSocketChannel server = keep(provider.openAsynchronousServerSocketChannel(null));
        assertThatThrownBy(() -> server.bind(new InetSocketAddress(port)))
                .isInstanceOf(BindException.class)
                .hasMessageContaining("listen=overlay");
        server.bind(new InetSocketAddress(FIRST, port));
        connect(open(remote), FIRST, server);
    }

    @Test
    void aBoundClientCanConnectToTheOtherNetworkUnlessItIsBoundToAHostAddress() throws Exception {
        connect(open(provider).bind(new InetSocketAddress(FIRST, 0)), LOOPBACK, listen(jdk, LOOPBACK));

        AsynchronousServerSocketChannel server = listen(remote, SECOND);
        AsynchronousSocketChannel wildcard = open(provider).bind(null);
        InetSocketAddress expected = at(FIRST, wildcard);
        assertThat(connect(wildcard, SECOND, server).getRemoteAddress()).isEqualTo(expected);

        AsynchronousSocketChannel onHost = open(provider).bind(new InetSocketAddress(LOOPBACK, 0));
        assertThatThrownBy(onHost.connect(at(SECOND, server))::get).cause().isInstanceOf(BindException.class);
        assertThat(onHost.isOpen()).isFalse();
    }

    @Test
    void aChainOfImmediateCompletionsUsesABoundedStack() throws Exception {
        AsynchronousSocketChannel client = keep(AsynchronousSocketChannel.open(oneThread()));
        AsynchronousSocketChannel accepted = connect(client, SECOND, listen(remote, SECOND));
        accepted.write(ByteBuffer.allocate(5000)).get();
        accepted.close();

        var deepest = new CompletableFuture<Integer>();
        new Object() {
            int depth;
            int maxDepth;

            void read() {
                client.read(ByteBuffer.allocate(1), "", handler(deepest, bytes -> {
                    maxDepth = Math.max(maxDepth, ++depth);
                    if (bytes < 0) {
                        deepest.complete(maxDepth);
                    } else {
                        read();
                    }
                    depth--;
                }));
            }
        }.read();
        assertThat(deepest.get()).isEqualTo(16);
    }

    @Test
    void aFutureCompletesWhileTheGroupsOnlyThreadWaitsForIt() throws Exception {
        AsynchronousChannelGroup group = oneThread();
        AsynchronousSocketChannel client = keep(AsynchronousSocketChannel.open(group));
        AsynchronousSocketChannel accepted = connect(client, SECOND, listen(remote, SECOND));

        var outcome = new CompletableFuture<Integer>();
        client.write(ByteBuffer.allocate(1), "", handler(outcome, _ -> {
            Future<Integer> read = client.read(ByteBuffer.allocate(10));
            var _ = accepted.write(ByteBuffer.allocate(3));
            try {
                outcome.complete(read.get());
            } catch (Exception e) {
                outcome.completeExceptionally(e);
            }
        }));
        assertThat(outcome.get()).isEqualTo(3);

        group.shutdown();
        client.close();
        assertThat(group.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void theDefaultGroupRunsHandlersInDaemonThreads() throws Exception {
        AsynchronousSocketChannel client = open(provider);
        connect(client, SECOND, listen(remote, SECOND));
        var thread = new CompletableFuture<Thread>();
        client.write(ByteBuffer.allocate(1), "", handler(thread, _ -> thread.complete(Thread.currentThread())));
        assertThat(thread.get().isDaemon()).isTrue();
        assertThat(thread.get().getName()).startsWith("dunlin-nio-handler-");
    }

    @Test
    void aGroupOfAnotherProviderIsRejected() throws IOException {
        AsynchronousChannelGroup group = oneThread();
        assertThatThrownBy(() -> remote.openAsynchronousSocketChannel(group))
                .isInstanceOf(IllegalChannelGroupException.class);
    }
}
