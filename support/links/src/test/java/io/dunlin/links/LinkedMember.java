package io.dunlin.links;

import static io.dunlin.gossip.transport.TestAddresses.literal;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.KeyRing;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A member on loopback, with a plain port and a TLS port, that records its events. Its clock can be put forward. */
final class LinkedMember implements LinkListener, AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(30);
    static final LinkLimits LIMITS = LinkLimits.ofHeap(1L << 30);
    static final String LOOPBACK = "127.0.0.1";

    final BlockingQueue<Link> opened = new LinkedBlockingQueue<>();
    final BlockingQueue<byte[]> messages = new LinkedBlockingQueue<>();
    final BlockingQueue<byte[]> packets = new LinkedBlockingQueue<>();
    final BlockingQueue<String> closed = new LinkedBlockingQueue<>();
    final AtomicLong batches = new AtomicLong();
    final AtomicLong refusedLinks = new AtomicLong();
    final Links links;
    final HostPort plainPort;
    final HostPort tlsPort;

    /** Runs on the event loop after each message. */
    volatile Runnable onMessage = () -> {};

    /** Runs on the event loop after a link has opened. */
    volatile Runnable onOpened = () -> {};

    /** Runs on each thread that reads the clock, which the event loop does before its tasks. */
    volatile Runnable onClockRead = () -> {};

    private final AtomicLong skewNanos = new AtomicLong();
    private final ServerSocketChannel port = ServerSocketChannel.open().bind(new InetSocketAddress(loopback(), 0), 256);

    LinkedMember(String name) throws IOException {
        this(new Links.Identity(name, "", KeyRing.of(key(1))), null, LIMITS);
    }

    LinkedMember(Links.Identity identity, @Nullable HttpProxy proxy, LinkLimits limits) throws IOException {
        links = Links.start(
                identity,
                new LinkSettings(new HostPort(LOOPBACK, 0), proxy, () -> 0),
                this,
                () -> {
                    onClockRead.run();
                    return System.nanoTime() + skewNanos.get();
                },
                new SecureRandom(),
                limits);
        plainPort = new HostPort(LOOPBACK, port.socket().getLocalPort());
        tlsPort =
                new HostPort(LOOPBACK, links.server().tlsAddress().orElseThrow().getPort());
        Thread.ofPlatform().daemon().start(this::acceptAll);
    }

    @Override
    public void linkRefused(int maxLinks) {
        refusedLinks.incrementAndGet();
    }

    private void acceptAll() {
        try {
            while (true) {
                links.server().accept(port.accept(), new byte[0]);
            }
        } catch (ClosedChannelException _) {
            // The member has been closed.
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    static byte[] key(int filler) {
        byte[] key = new byte[32];
        Arrays.fill(key, (byte) filler);
        return key;
    }

    static InetAddress loopback() {
        return literal(LOOPBACK);
    }

    static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        return Objects.requireNonNull(queue.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "no event arrived in time");
    }

    static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(deadline - System.nanoTime())
                    .as("time left for the condition")
                    .isPositive();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    static LinkException failureOf(CompletableFuture<Link> dial) throws InterruptedException {
        try {
            throw new AssertionError("unexpectedly opened the " + dial.get());
        } catch (ExecutionException e) {
            return (LinkException) Objects.requireNonNull(e.getCause());
        }
    }

    CompletableFuture<Link> dial(HostPort... addresses) {
        return links.dial(List.of(addresses), null, TIMEOUT);
    }

    void skip(Duration time) {
        skewNanos.addAndGet(time.toNanos());
    }

    long count(LinkCounter counter) {
        return links.counters().getOrDefault(counter, 0L);
    }

    @Override
    public void opened(Link link) {
        opened.add(link);
        onOpened.run();
    }

    @Override
    public void message(Link link, byte[] message) {
        messages.add(message);
        onMessage.run();
    }

    @Override
    public void packet(Link link, MemorySegment segment, long offset, int length) {
        packets.add(segment.asSlice(offset, length).toArray(JAVA_BYTE));
    }

    @Override
    public void packetsDone(Link link) {
        batches.incrementAndGet();
    }

    @Override
    public void closed(Link link, String reason) {
        closed.add(reason);
    }

    @Override
    public void close() throws IOException {
        port.close();
        links.close();
    }
}
