package io.dunlin.nio.differential;

import static java.net.StandardSocketOptions.SO_KEEPALIVE;
import static java.net.StandardSocketOptions.SO_LINGER;
import static java.net.StandardSocketOptions.SO_REUSEADDR;
import static java.net.StandardSocketOptions.SO_SNDBUF;
import static java.net.StandardSocketOptions.TCP_NODELAY;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousChannelGroup;
import java.nio.channels.AsynchronousServerSocketChannel;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.CompletionHandler;
import java.nio.channels.spi.AsynchronousChannelProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Seeded operations on asynchronous channels. Each episode has its own groups, listener and connection. */
final class AsynchronousScenario implements AutoCloseable {
    private static final String GROUP_THREAD = "group thread";
    private static final ThreadFactory THREADS =
            Thread.ofPlatform().daemon().name(GROUP_THREAD).factory();

    /** A port on which nothing listens. */
    private static final int CLOSED_PORT = 21_869;

    record Host(AsynchronousChannelProvider provider, InetAddress address) {}

    private final Host clientHost;
    private final Host serverHost;
    private final Dice dice;
    private final Transcript transcript;
    private final List<AsynchronousChannelGroup> groups = new ArrayList<>();

    AsynchronousScenario(Host clientHost, Host serverHost, long seed, Transcript transcript) {
        this.clientHost = clientHost;
        this.serverHost = serverHost;
        this.dice = new Dice(new Random(seed));
        this.transcript = transcript;
    }

    void runEpisode() throws Exception {
        AsynchronousChannelGroup clients = openGroup(clientHost);
        AsynchronousChannelGroup servers = openGroup(serverHost);
        AsynchronousServerSocketChannel server = AsynchronousServerSocketChannel.open(servers);
        transcript.run("accept before bind", () -> await(server.accept()));
        server.setOption(SO_REUSEADDR, true);
        server.bind(dice.oneIn(2) ? null : new InetSocketAddress(serverHost.address(), 0));
        transcript.run("bind again", () -> server.bind(null));
        int port = ((InetSocketAddress) server.getLocalAddress()).getPort();

        AsynchronousSocketChannel client = openClient(clients);
        int ending = dice.below(3);
        // If the JDK's listener is the last channel of a group that was shut down, it loses the handler of its accept.
        Callable<Future<AsynchronousSocketChannel>> nextAccept = ending == 1 ? server::accept : () -> accept(server);
        Future<AsynchronousSocketChannel> accept = nextAccept.call();
        transcript.run("second accept", () -> await(accept(server)));
        if (dice.oneIn(6)) {
            transcript.run("connect to a closed port", () -> await(connect(client, CLOSED_PORT)));
            describe("client", client);
        } else {
            transcript.run("connect", () -> await(connect(client, port)));
            AsynchronousSocketChannel accepted = await(accept);
            transcript.call(
                    "addresses match",
                    () -> List.of(
                            client.getLocalAddress().equals(accepted.getRemoteAddress()),
                            client.getRemoteAddress().equals(accepted.getLocalAddress())));
            accept = nextAccept.call();
            converse(client, accepted, port);
            shutDown("client", clients, client);
            accepted.close();
        }
        endAccept(ending, server, accept, servers);
        transcript.run("accept at the end", () -> await(server.accept()));
    }

    private AsynchronousChannelGroup openGroup(Host host) throws IOException {
        AsynchronousChannelGroup group = dice.oneIn(2)
                ? host.provider().openAsynchronousChannelGroup(1 + dice.below(2), THREADS)
                : host.provider().openAsynchronousChannelGroup(Executors.newCachedThreadPool(THREADS), 0);
        groups.add(group);
        return group;
    }

    private AsynchronousSocketChannel openClient(AsynchronousChannelGroup group) throws IOException {
        AsynchronousSocketChannel client = AsynchronousSocketChannel.open(group);
        client.setOption(TCP_NODELAY, true)
                .setOption(SO_KEEPALIVE, dice.oneIn(2))
                .setOption(SO_SNDBUF, 1 << 16);
        if (dice.oneIn(2)) {
            client.bind(dice.oneIn(2) ? null : new InetSocketAddress(clientHost.address(), 0));
            transcript.run("bind again", () -> client.bind(null));
        }
        describe("client", client);
        transcript.run("read before connect", () -> await(read(client, ByteBuffer.allocate(1))));
        transcript.run("shutdown before connect", client::shutdownOutput);
        transcript.run(
                "unresolved", () -> await(client.connect(InetSocketAddress.createUnresolved("unresolved.invalid", 1))));
        return client;
    }

    private void describe(String name, AsynchronousSocketChannel channel) {
        transcript.call(name + " is open", channel::isOpen);
        transcript.call(
                name + " state",
                () -> List.of(
                        channel.getLocalAddress() != null,
                        channel.getRemoteAddress() != null,
                        channel.getOption(TCP_NODELAY),
                        channel.getOption(SO_KEEPALIVE),
                        channel.supportedOptions().contains(SO_LINGER)));
    }

    // ------------------------------------------------------------------ a connection

    /** Runs operations after which everything that was written has been read, and then one that ends the connection. */
    private void converse(AsynchronousSocketChannel client, AsynchronousSocketChannel accepted, int port)
            throws Exception {
        accepted.setOption(TCP_NODELAY, true);
        for (int step = dice.below(12); ; step--) {
            boolean isClient = dice.oneIn(2);
            AsynchronousSocketChannel one = isClient ? client : accepted;
            AsynchronousSocketChannel other = isClient ? accepted : client;
            String name = isClient ? "client" : "server";
            if (step == 0) {
                end(name, one, other);
                describe(name, one);
                return;
            }
            switch (dice.below(4)) {
                case 0 -> misuse(name, one, port);
                case 1 -> describe(name, one);
                default -> transcript.call(name + " transfers", () -> transfer(one, other));
            }
        }
    }

    private String transfer(AsynchronousSocketChannel from, AsynchronousSocketChannel to) throws Exception {
        var data = new byte[dice.any(List.of(1, 100, 5000, 300_000))];
        dice.random().nextBytes(data);
        ByteBuffer source = allocate(data.length).put(data).flip();
        ByteBuffer target = allocate(data.length);
        // The number of calls differs from run to run, so the calls must not draw from the shared dice.
        int readWay = dice.below(3);
        int writeWay = dice.below(3);
        Future<? extends Number> first = read(to, target, readWay, 0);
        var writer = new FutureTask<>(() -> {
            long written = 0;
            while (source.hasRemaining()) {
                written += await(write(from, source, writeWay, 0)).longValue();
            }
            return written;
        });
        Thread.ofVirtual().start(writer);
        long total = await(first).longValue();
        while (target.hasRemaining()) {
            total += await(read(to, target, readWay, 0)).longValue();
        }
        return await(writer) + " and " + total + " bytes, intact: "
                + target.flip().equals(ByteBuffer.wrap(data));
    }

    private ByteBuffer allocate(int bytes) {
        return dice.oneIn(2) ? ByteBuffer.allocate(bytes) : ByteBuffer.allocateDirect(bytes);
    }

    private void misuse(String name, AsynchronousSocketChannel channel, int port) {
        ByteBuffer empty = ByteBuffer.allocate(0);
        switch (dice.below(7)) {
            case 0 -> transcript.run(name + " connects again", () -> await(connect(channel, port)));
            case 1 -> transcript.run(name + " binds", () -> channel.bind(null));
            case 2 -> transcript.call(name + " reads nothing", () -> await(read(channel, empty, dice.below(2), 0)));
            case 3 -> transcript.call(name + " writes nothing", () -> await(write(channel, empty, dice.below(2), 0)));
            case 4 ->
                transcript.run(
                        name + " reads into a read-only buffer",
                        () -> await(read(channel, ByteBuffer.allocate(1).asReadOnlyBuffer())));
            case 5 -> transcript.run(name + " sets SO_LINGER", () -> channel.setOption(SO_LINGER, 1));
            default -> transcript.run(name + " sets SO_SNDBUF", () -> channel.setOption(SO_SNDBUF, -1));
        }
    }

    private void end(String name, AsynchronousSocketChannel one, AsynchronousSocketChannel other) throws Exception {
        int way = dice.below(8);
        if (way == 0) {
            transcript.run(name + " writes until it times out", () -> writeUntilFailure(one));
            transcript.run("write after the timeout", () -> await(one.write(ByteBuffer.allocate(1))));
            return;
        }
        ByteBuffer buffer = ByteBuffer.allocate(1);
        Future<? extends Number> pending =
                way == 1 ? read(one, buffer, 1 + dice.below(2), 1) : way == 2 ? one.read(buffer) : read(one, buffer);
        if (way != 1) {
            transcript.run("second read", () -> await(read(one, buffer)));
        }
        switch (way) {
            case 1 -> {}
            case 2 ->
                transcript.call(
                        "cancel",
                        () -> List.of(
                                pending.cancel(dice.oneIn(2)),
                                pending.cancel(false),
                                pending.isCancelled(),
                                pending.isDone()));
            case 3 -> one.close();
            case 4 -> one.shutdownInput();
            case 5 -> other.close();
            default -> {
                other.shutdownOutput();
                transcript.run("write after shutdown", () -> await(write(other, buffer.duplicate(), dice.below(3), 0)));
                transcript.run("option after shutdown", () -> other.setOption(TCP_NODELAY, true));
            }
        }
        transcript.call(name + " read that ends by " + way, () -> await(pending));
        transcript.call("next read", () -> await(read(one, buffer)));
    }

    private static void writeUntilFailure(AsynchronousSocketChannel channel) throws Exception {
        ByteBuffer data = ByteBuffer.allocateDirect(1 << 20);
        for (int i = 0; i < 100_000; i++) {
            await(write(channel, data.clear(), 1, 10));
        }
    }

    // ------------------------------------------------------------------ shutting down

    private void shutDown(String name, AsynchronousChannelGroup group, AsynchronousSocketChannel channel)
            throws Exception {
        boolean isForced = dice.oneIn(2);
        if (isForced) {
            group.shutdownNow();
        } else {
            group.shutdown();
        }
        transcript.run(
                "open in a shut down group",
                () -> AsynchronousSocketChannel.open(group).close());
        transcript.call(
                name + " after shutdown, forced " + isForced,
                () -> List.of(
                        group.isShutdown(),
                        channel.isOpen(),
                        channel.isOpen() && group.awaitTermination(1, MILLISECONDS)));
        channel.close();
        transcript.call(name + " group terminates", () -> group.awaitTermination(1, MINUTES) && group.isTerminated());
        transcript.run("handler after termination", () -> await(read(channel, ByteBuffer.allocate(1), 1, 0)));
        transcript.run("future after termination", () -> await(channel.read(ByteBuffer.allocate(1))));
    }

    private void endAccept(
            int way, AsynchronousServerSocketChannel server, Future<?> accept, AsynchronousChannelGroup group)
            throws Exception {
        if (way == 0) {
            group.shutdownNow();
        } else if (way == 1) {
            group.shutdown();
            transcript.call("terminated while listening", () -> group.awaitTermination(1, MILLISECONDS));
            server.close();
        } else {
            server.close();
            group.shutdown();
        }
        transcript.run("accept that ends by " + way, () -> await(accept));
        transcript.call("server group terminates", () -> group.awaitTermination(1, MINUTES));
    }

    // ------------------------------------------------------------------ futures and handlers

    private Future<AsynchronousSocketChannel> accept(AsynchronousServerSocketChannel server) {
        return dice.oneIn(2) ? server.accept() : handled(handler -> server.accept("attachment", handler));
    }

    private Future<Void> connect(AsynchronousSocketChannel channel, int port) {
        SocketAddress remote = new InetSocketAddress(serverHost.address(), port);
        return dice.oneIn(2)
                ? channel.connect(remote)
                : handled(handler -> channel.connect(remote, "attachment", handler));
    }

    private Future<? extends Number> read(AsynchronousSocketChannel channel, ByteBuffer target) {
        return read(channel, target, dice.below(3), 0);
    }

    private static Future<? extends Number> read(
            AsynchronousSocketChannel channel, ByteBuffer target, int way, long millis) {
        ByteBuffer[] parts = {ByteBuffer.allocate(1), ByteBuffer.allocate(0), target};
        return switch (way) {
            case 0 -> channel.read(target);
            case 1 ->
                AsynchronousScenario.<Integer>handled(
                        handler -> channel.read(target, millis, MILLISECONDS, "attachment", handler));
            default ->
                AsynchronousScenario.<Long>handled(
                        handler -> channel.read(parts, 1, 2, millis, MILLISECONDS, "attachment", handler));
        };
    }

    private static Future<? extends Number> write(
            AsynchronousSocketChannel channel, ByteBuffer source, int way, long millis) {
        ByteBuffer[] parts = {ByteBuffer.allocate(1), ByteBuffer.allocate(0), source};
        return switch (way) {
            case 0 -> channel.write(source);
            case 1 ->
                AsynchronousScenario.<Integer>handled(
                        handler -> channel.write(source, millis, MILLISECONDS, "attachment", handler));
            default ->
                AsynchronousScenario.<Long>handled(
                        handler -> channel.write(parts, 1, 2, millis, MILLISECONDS, "attachment", handler));
        };
    }

    /** Starts an operation with a handler that checks its thread and its attachment. */
    private static <V> Future<V> handled(Consumer<CompletionHandler<V, String>> operation) {
        var outcome = new CompletableFuture<V>();
        operation.accept(new CompletionHandler<>() {
            @Override
            public void completed(V result, String attachment) {
                finish(result, null, attachment);
            }

            @Override
            public void failed(Throwable failure, String attachment) {
                finish(null, failure, attachment);
            }

            private void finish(@Nullable V result, @Nullable Throwable failure, String attachment) {
                if (!Thread.currentThread().getName().equals(GROUP_THREAD) || !attachment.equals("attachment")) {
                    outcome.completeExceptionally(new AssertionError(attachment + " in " + Thread.currentThread()));
                } else if (failure != null) {
                    outcome.completeExceptionally(failure);
                } else {
                    outcome.complete(result);
                }
            }
        });
        return outcome;
    }

    private static <V> V await(Future<V> future) throws Exception {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    @Override
    public void close() throws IOException {
        for (AsynchronousChannelGroup group : groups) {
            group.shutdownNow();
        }
    }
}
