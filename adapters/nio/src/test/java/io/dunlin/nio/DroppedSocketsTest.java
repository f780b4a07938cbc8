package io.dunlin.nio;

import static io.dunlin.nio.EndpointPair.FIRST;
import static io.dunlin.nio.EndpointPair.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.tcp.sockets.internal.SocketStack;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.Cleaner.Cleanable;
import java.lang.ref.Reference;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a socket that the program drops is closed exactly if the JDK would close it. */
@Tag("slow")
class DroppedSocketsTest {
    private static final int PORT = 80;

    private final EndpointPair endpoints = new EndpointPair("127.0.231.1");
    private final SocketStack client = SocketStack.of(endpoints.first().socketHost());
    private final SocketStack server = SocketStack.of(endpoints.second().socketHost());

    DroppedSocketsTest() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        endpoints.close();
    }

    private static void collectUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean() && !Thread.currentThread().isInterrupted()) {
            System.gc();
        }
        assertThat(condition.getAsBoolean()).isTrue();
    }

    /** Drops an object, and returns the thread that has cleaned up after it. */
    private static Thread awaitCleanup(SocketStack host) {
        var thread = new CompletableFuture<Thread>();
        host.udpSockets().closeWhenUnreachable(new Object(), true, () -> thread.complete(Thread.currentThread()));
        collectUntil(thread::isDone);
        return thread.join();
    }

    private static <T> Future<T> start(Callable<T> task) {
        var future = new FutureTask<>(task);
        Thread.startVirtualThread(future);
        return future;
    }

    private ServerSocket listen(int port) throws IOException {
        return server.serverSocketFactory().createServerSocket(port);
    }

    private Socket connect(int port) throws IOException {
        return client.socketFactory().createSocket(SECOND, port);
    }

    @Test
    void thePeerOfADroppedSocketReadsItsDataAndTheEndOfTheStream() throws Exception {
        try (ServerSocket listener = listen(PORT)) {
            connect(PORT).getOutputStream().write(1);
            Future<byte[]> fromClient = start(listener.accept().getInputStream()::readAllBytes);
            Future<byte[]> fromServer = start(connect(PORT).getInputStream()::readAllBytes);
            listener.accept().getOutputStream().write(2);

            collectUntil(() -> fromClient.isDone() && fromServer.isDone());
            assertThat(fromClient.get()).containsExactly(1);
            assertThat(fromServer.get()).containsExactly(2);
        }
    }

    @Test
    void aDroppedSocketWithUnreadDataResetsItsConnection() throws Exception {
        try (ServerSocket listener = listen(PORT);
                Socket socket = connect(PORT)) {
            socket.getOutputStream().write(new byte[2]);
            assertThat(listener.accept().getInputStream().read()).isZero();

            Future<Integer> read = start(socket.getInputStream()::read);
            collectUntil(read::isDone);
            assertThatThrownBy(read::get).hasCauseInstanceOf(SocketException.class);
        }
    }

    @Test
    void droppedListenersAndDatagramSocketsFreeTheirPortsButTcpChannelsDoNot() throws IOException {
        OverlaySelectorProvider.of(server).openServerSocketChannel().bind(new InetSocketAddress(PORT + 1));
        listen(PORT);
        server.datagramSocket(PORT);

        collectUntil(() -> !server.tcpSockets().isListeningOnWildcard(PORT)
                && !server.udpSockets().isBound(new InetSocketAddress(SECOND, PORT)));
        assertThat(server.tcpSockets().isListeningOnWildcard(PORT + 1)).isTrue();
    }

    @Test
    void aSocketStaysOpenWhileOnlyABlockedThreadOrItsStreamRefersToIt() throws Exception {
        try (ServerSocket listener = listen(PORT)) {
            InputStream stream = connect(PORT).getInputStream();
            Socket peerOfStream = listener.accept();
            Future<Integer> read = start(() -> connect(PORT).getInputStream().read());
            Socket peerOfReader = listener.accept();
            Future<Socket> accept = start(() -> listen(PORT + 1).accept());
            Future<?> receive = start(() -> server.datagramSocket(PORT).receive(Duration.ofDays(1)));
            collectUntil(() -> server.tcpSockets().isListeningOnWildcard(PORT + 1)
                    && server.udpSockets().isBound(new InetSocketAddress(SECOND, PORT)));

            awaitCleanup(client);
            awaitCleanup(server);

            peerOfStream.getOutputStream().write(1);
            assertThat(stream.read()).isEqualTo(1);
            peerOfReader.getOutputStream().write(2);
            assertThat(read.get()).isEqualTo(2);
            try (var _ = connect(PORT + 1);
                    var sender = client.datagramSocket(0)) {
                assertThat(accept.get().getInetAddress()).isEqualTo(FIRST);
                sender.send(new byte[1], new InetSocketAddress(SECOND, PORT));
                assertThat(receive.get()).isNotNull();
            }
        }
    }

    @Test
    void theThreadEndsWithTheEndpointEvenIfASocketIsOpen() throws Exception {
        try (var _ = listen(PORT)) {
            Thread thread = awaitCleanup(server);
            endpoints.second().close();
            thread.join();
        }
    }

    @Test
    void theThreadOutlivesTheEndpointWhileASocketUsesTheHost() throws Exception {
        var socket = new Object();
        Cleanable cleanup = server.udpSockets().closeWhenUnreachable(socket, true, () -> {});
        Thread thread = awaitCleanup(server);
        endpoints.second().close();

        try {
            assertThat(awaitCleanup(server)).isSameAs(thread);
        } finally {
            Reference.reachabilityFence(socket);
        }
        cleanup.clean();
        thread.join();
    }
}
