package io.dunlin.testkit;

import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A UDP relay that emulates a lossy or slow network between two VTEPs, A and B, by dropping, duplicating, delaying and
 * corrupting datagrams. The relay's host has two addresses: A reaches B through {@code forB}, and B reaches A through
 * {@code forA}. Each VTEP receives datagrams from the same address that it sends to:
 * <pre>
 *   A ── forB   relay   forA ── B
 * </pre>
 *
 * <p>The faults applied to the n-th datagram in a direction depend only on the seed and n. A delayed datagram is held
 * until one to three others have overtaken it, but for at most 20 ms.
 */
public final class LossyRelay implements AutoCloseable {
    /**
     * The probability of each fault, from 0 to 1.
     *
     * @param damage the probability that one bit of a datagram is flipped. The UDP checksum stays valid, which emulates
     *     corruption by a router with faulty memory
     */
    public record Faults(double drop, double duplicate, double delay, double damage) {
        public static final Faults NONE = new Faults(0, 0, 0, 0);
    }

    /**
     * The bottleneck link of the path, which is the same in both directions.
     *
     * @param delay the one-way delay excluding queuing, accurate to one millisecond
     * @param queueBytes the capacity of the link's queue; datagrams that do not fit are dropped
     */
    public record Link(long bitsPerSecond, Duration delay, int queueBytes) {
        /** Returns a link whose queue holds one bandwidth-delay product. */
        public static Link of(int megabitsPerSecond, Duration delay) {
            long bits = 1_000_000L * megabitsPerSecond;
            return new Link(bits, delay, (int) (bits / 8 * 2 * delay.toMillis() / 1000));
        }

        private long nanos(long bytes) {
            return bytes * 8 * TimeUnit.SECONDS.toNanos(1) / bitsPerSecond;
        }
    }

    private static final int BUFFER_BYTES = 4 << 20;
    private static final int MAX_HELD = 16;
    private static final long HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The combined length of the Ethernet, IPv4 and UDP headers. */
    private static final int HEADERS = 42;

    private final Selector selector;
    private volatile boolean stopped;
    private final Thread thread;
    private final List<Direction> directions;
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    /**
     * Starts a relay in the given namespace.
     *
     * @param a the address of A
     * @param forB the relay's address that A uses for B
     * @param forA the relay's address that B uses for A
     * @param b the address of B
     * @param link the bottleneck link, or null for no rate limit
     */
    public static LossyRelay start(
            NetworkNamespace host,
            InetSocketAddress a,
            InetSocketAddress forB,
            InetSocketAddress forA,
            InetSocketAddress b,
            Faults faults,
            @Nullable Link link,
            long seed)
            throws IOException {
        return host.call(() -> new LossyRelay(open(forB), a, open(forA), b, faults, link, seed));
    }

    private static DatagramChannel open(InetSocketAddress address) throws IOException {
        var channel = DatagramChannel.open();
        channel.setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES);
        channel.bind(address).configureBlocking(false);
        return channel;
    }

    private LossyRelay(
            DatagramChannel forB,
            InetSocketAddress a,
            DatagramChannel forA,
            InetSocketAddress b,
            Faults faults,
            @Nullable Link link,
            long seed)
            throws IOException {
        selector = Selector.open();
        directions = List.of(
                new Direction(forB, forA, b, faults, link, new Random(2 * seed)),
                new Direction(forA, forB, a, faults, link, new Random(2 * seed + 1)));
        for (Direction direction : directions) {
            direction.in.register(selector, SelectionKey.OP_READ);
        }
        thread = Thread.ofPlatform().name("lossy-relay").daemon().start(this::run);
    }

    private void run() {
        try {
            while (!stopped) {
                long wait = Long.MAX_VALUE;
                for (Direction direction : directions) {
                    direction.relayAll();
                    wait = Math.min(wait, direction.waitNanos());
                }
                if (wait == Long.MAX_VALUE) {
                    selector.select();
                } else {
                    selector.select(Math.max(1, TimeUnit.NANOSECONDS.toMillis(wait)));
                }
                selector.selectedKeys().clear();
            }
        } catch (IOException | RuntimeException e) {
            failure.set(e);
        }
    }

    /** Returns the number of datagrams dropped, duplicated, delayed or corrupted so far, excluding queue overflows. */
    public long faults() {
        return directions.stream().mapToLong(direction -> direction.faulty).sum();
    }

    /** Returns the number of datagrams dropped so far because the link's queue was full. */
    public long overflows() {
        return directions.stream().mapToLong(direction -> direction.overflows).sum();
    }

    /**
     * Stops the relay.
     *
     * @throws AssertionError if the relay itself failed
     */
    @Override
    public void close() throws IOException {
        stopped = true;
        // Close the selector only after the relay thread has exited, because the thread may be about to call select().
        selector.wakeup();
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        selector.close();
        for (Direction direction : directions) {
            direction.in.close();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        Throwable cause = failure.get();
        if (cause != null) {
            throw new AssertionError("relay", cause);
        }
    }

    /** One direction of the relay. Confined to the relay's thread, except for the counters. */
    private static final class Direction {
        @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
        private record DelayedDatagram(byte[] datagram, int after, long untilNanos) {
            DelayedDatagram passed() {
                return new DelayedDatagram(datagram, after - 1, untilNanos);
            }
        }

        private final DatagramChannel in;
        private final DatagramChannel out;
        private final InetSocketAddress to;
        private final Faults faults;
        private final @Nullable Link link;
        private final Random random;
        private final List<DelayedDatagram> held = new ArrayList<>();

        /** The datagrams that are queued or in transit on the link, in order. */
        private final Queue<DelayedDatagram> onLink = new ArrayDeque<>();

        /** The time at which the link finishes transmitting the queued datagrams. */
        private long freeNanos = System.nanoTime();

        private final ByteBuffer datagram = ByteBuffer.allocateDirect(65_535);
        private volatile long faulty;
        private volatile long overflows;

        Direction(
                DatagramChannel in,
                DatagramChannel out,
                InetSocketAddress to,
                Faults faults,
                @Nullable Link link,
                Random random) {
            this.in = in;
            this.out = out;
            this.to = to;
            this.faults = faults;
            this.link = link;
            this.random = random;
        }

        void relayAll() throws IOException {
            while (in.receive(datagram.clear()) != null) {
                relay(datagram.flip());
                held.replaceAll(DelayedDatagram::passed);
                release();
            }
            release();
        }

        /** Returns the time until the next delayed datagram is due to be sent, in nanoseconds. */
        long waitNanos() {
            long wait = held.isEmpty() ? Long.MAX_VALUE : HOLD_NANOS / 4;
            DelayedDatagram next = onLink.peek();
            return next == null ? wait : Math.min(wait, next.untilNanos - System.nanoTime());
        }

        @SuppressWarnings("NonAtomicVolatileUpdate") // There is only one writer.
        private void relay(ByteBuffer bytes) throws IOException {
            // Always draw the same number of random values per datagram, so that the faults depend only on the seed and
            // the datagram's position in the stream.
            boolean dropped = random.nextDouble() < faults.drop;
            boolean duplicated = random.nextDouble() < faults.duplicate;
            boolean delayed = random.nextDouble() < faults.delay;
            int others = 1 + random.nextInt(3);
            boolean corrupted = random.nextDouble() < faults.damage;
            double position = random.nextDouble();
            if (dropped || duplicated || delayed || corrupted) {
                faulty++;
            }
            if (dropped) {
                return;
            }
            if (corrupted) {
                int bit = (int) (position * 8 * bytes.remaining());
                bytes.put(bit / 8, (byte) (bytes.get(bit / 8) ^ 1 << bit % 8));
            }
            if (duplicated) {
                send(bytes.duplicate());
            }
            if (delayed && held.size() < MAX_HELD) {
                // The datagram is held until the given number of later datagrams have overtaken it. Add 1, because the
                // caller also decrements that count for the held datagram itself.
                held.add(new DelayedDatagram(copy(bytes), others + 1, System.nanoTime() + HOLD_NANOS));
            } else {
                send(bytes);
            }
        }

        private static byte[] copy(ByteBuffer bytes) {
            var copy = new byte[bytes.remaining()];
            bytes.get(copy);
            return copy;
        }

        @SuppressWarnings("NonAtomicVolatileUpdate") // There is only one writer.
        private void send(ByteBuffer bytes) throws IOException {
            if (link == null) {
                out.send(bytes, to);
                return;
            }
            long now = System.nanoTime();
            long free = Math.max(now, freeNanos);
            int length = bytes.remaining() + HEADERS;
            if (free - now + link.nanos(length) > link.nanos(link.queueBytes)) {
                overflows++;
                return;
            }
            freeNanos = free + link.nanos(length);
            onLink.add(new DelayedDatagram(copy(bytes), 0, freeNanos + link.delay.toNanos()));
        }

        private void release() throws IOException {
            var each = held.iterator();
            while (each.hasNext()) {
                DelayedDatagram next = each.next();
                if (next.after <= 0 || System.nanoTime() - next.untilNanos >= 0) {
                    send(ByteBuffer.wrap(next.datagram));
                    each.remove();
                }
            }
            for (DelayedDatagram next = onLink.peek();
                    next != null && System.nanoTime() - next.untilNanos >= 0;
                    next = onLink.peek()) {
                out.send(ByteBuffer.wrap(next.datagram), to);
                onLink.remove();
            }
        }
    }
}
