package io.dunlin.vxlan.io.internal;

import io.dunlin.common.host.DirectBuffers;
import io.dunlin.vxlan.io.Signal;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.NetworkChannel;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The portable {@link StreamSockets}: the JDK's channels, on the selector of a {@link NioPoller}. They must be added to that
 * poller before the first socket is opened.
 *
 * <p>The JDK does not expose TCP_INFO. Retransmissions are therefore unknown, and the round trip is taken from the handshake:
 * this source stays ready during the first milliseconds of a connection attempt, and notes when it last saw that unfinished.
 * A busy or paused worker can thus underestimate the round trip, but never overestimate it.
 */
public final class TcpChannels implements StreamSockets {
    /** The time for which a connection attempt is polled. It is about the longest round trip that is reported. */
    private static final long TIMED_NANOS = 10_000_000;

    /** The maximum number of bytes per read or write of an array. */
    private static final int BUFFER_SIZE = 1 << 16;

    private final LongSupplier nanoClock;
    private final ByteBuffer buffer = DirectBuffers.allocate(BUFFER_SIZE);
    private final View input = new View();
    private final View output = new View();
    private @Nullable Selector selector;

    /** The open sockets, by their numbers. */
    private @Nullable Entry[] entries = new Entry[0];

    private int[] ready = new int[0];
    private boolean needsPoll;

    /** An open socket. It runs when the selector reports its key. */
    private final class Entry implements Runnable {
        private final SelectionKey key;
        private boolean isSelected;
        private boolean isTimed;
        private long dialedAt;
        private long unfinishedNanos;
        private @Nullable IOException connectFailure;

        Entry(SelectableChannel channel) throws IOException {
            key = channel.configureBlocking(false).register(selector(), 0);
            key.attach(this);
        }

        @Override
        public void run() {
            isSelected = true;
            needsPoll = true;
        }

        /** Returns whether the connection attempt has ended. */
        boolean finishConnect() {
            try {
                return ((SocketChannel) key.channel()).finishConnect();
            } catch (IOException e) {
                connectFailure = e; // The next write throws it.
                return true;
            }
        }

        void timeConnect() {
            long elapsed = nanoClock.getAsLong() - dialedAt;
            if (finishConnect()) {
                isSelected = true;
                isTimed = false;
            } else {
                unfinishedNanos = elapsed;
                isTimed = elapsed < TIMED_NANOS;
            }
        }
    }

    /** The buffer of the memory that was used last. A worker always reads into one batch, and writes from another. */
    private static final class View {
        private @Nullable Memory memory;
        private ByteBuffer whole = ByteBuffer.allocate(0);

        ByteBuffer of(Memory wanted, int at, int bytes) {
            if (!wanted.equals(memory)) {
                whole = wanted.segment().asByteBuffer();
                memory = wanted;
            }
            return whole.limit(at + bytes).position(at);
        }
    }

    private interface Setup {
        void run(Entry entry) throws IOException;
    }

    /** Creates an instance without sockets, which times handshakes with a monotonic clock. */
    public TcpChannels(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    void selectWith(Selector shared) {
        selector = shared;
    }

    private Selector selector() {
        return Objects.requireNonNull(selector, "the sockets have not been added to a poller");
    }

    @Override
    public int listen(InetSocketAddress address, int backlog) throws IOException {
        // The Java agent replaces the default provider, but the selector's is the host's.
        ServerSocketChannel channel =
                selector().provider().openServerSocketChannel(family(IpAddress.of(address.getAddress())));
        return add(channel, _ -> channel.bind(address, backlog));
    }

    @Override
    public int connect(IpAddress from, InetSocketAddress to) throws IOException {
        if (from.isIpv4() != IpAddress.of(to.getAddress()).isIpv4()) {
            throw new IOException("cannot connect from " + from + " to " + to + ": the IP versions differ");
        }
        SocketChannel channel = selector().provider().openSocketChannel(family(from));
        return add(channel, entry -> {
            configure(channel);
            var _ = channel.bind(new InetSocketAddress(from.toInetAddress(), 0)).connect(to);
            entry.dialedAt = nanoClock.getAsLong();
            entry.isTimed = true;
            needsPoll = true;
        });
    }

    @Override
    public @Nullable Accepted accept(int listener) throws IOException {
        SocketChannel channel = ((ServerSocketChannel) entry(listener).key.channel()).accept();
        if (channel == null) {
            return null;
        }
        var peer = (InetSocketAddress) channel.getRemoteAddress();
        return new Accepted(add(channel, _ -> configure(channel)), peer);
    }

    private static ProtocolFamily family(IpAddress address) {
        return address.isIpv4() ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6;
    }

    private static void configure(SocketChannel channel) throws IOException {
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true).setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    }

    /** Takes ownership of a channel, and returns its number. */
    private int add(SelectableChannel channel, Setup setup) throws IOException {
        try {
            int socket = Arrays.asList(entries).indexOf(null);
            if (socket < 0) {
                socket = entries.length;
                ready = Arrays.copyOf(ready, socket + 1);
                entries = Arrays.copyOf(entries, socket + 1);
            }
            var entry = new Entry(channel);
            setup.run(entry);
            entries[socket] = entry;
            return socket;
        } catch (Throwable t) { // No descriptor may leak.
            channel.close();
            throw t;
        }
    }

    private Entry entry(int socket) {
        return Objects.requireNonNull(entries[socket], "the socket is closed");
    }

    @Override
    public InetSocketAddress localAddress(int socket) throws IOException {
        return (InetSocketAddress) ((NetworkChannel) entry(socket).key.channel()).getLocalAddress();
    }

    @Override
    public int read(int socket, byte[] into, int bytes) throws IOException {
        int count = read(socket, buffer.clear().limit(Math.min(bytes, BUFFER_SIZE)));
        buffer.get(0, into, 0, Math.max(0, count));
        return count;
    }

    @Override
    public int read(int socket, Memory into, int at, int bytes) throws IOException {
        return read(socket, input.of(into, at, bytes));
    }

    private int read(int socket, ByteBuffer into) throws IOException {
        return ((SocketChannel) entry(socket).key.channel()).read(into);
    }

    @Override
    public int write(int socket, byte[] from, int bytes) throws IOException {
        return write(
                socket,
                buffer.clear().put(from, 0, Math.min(bytes, BUFFER_SIZE)).flip());
    }

    @Override
    public int write(int socket, Memory from, int at, int bytes) throws IOException {
        return write(socket, output.of(from, at, bytes));
    }

    private int write(int socket, ByteBuffer from) throws IOException {
        Entry entry = entry(socket);
        var channel = (SocketChannel) entry.key.channel();
        if (channel.isConnectionPending() && !entry.finishConnect()) {
            return 0;
        }
        if (entry.connectFailure != null) {
            throw entry.connectFailure;
        }
        return channel.write(from);
    }

    @Override
    public int minRoundTripMicros(int socket) {
        return Math.clamp(entry(socket).unfinishedNanos / 1000, 0, Integer.MAX_VALUE);
    }

    @Override
    public int retransmissions(int socket) {
        return 0;
    }

    @Override
    public void watch(int socket, int before, int after) {
        if (before != after) {
            SelectionKey key = entry(socket).key;
            boolean isConnecting = key.channel() instanceof SocketChannel channel && channel.isConnectionPending();
            key.interestOps(isConnecting && after != 0 ? after | SelectionKey.OP_CONNECT : after);
            selector()
                    .wakeup(); // An application's thread may be writing while the worker waits for the old operations.
        }
    }

    @Override
    public int poll() {
        needsPoll = false;
        int count = 0;
        for (int socket = 0; socket < entries.length; socket++) {
            Entry entry = entries[socket];
            if (entry == null) {
                continue;
            }
            if (entry.isTimed) {
                entry.timeConnect();
                needsPoll |= entry.isTimed;
            }
            if (entry.isSelected) {
                entry.isSelected = false;
                ready[count++] = socket;
            }
        }
        return count;
    }

    @Override
    public int ready(int index) {
        return ready[index];
    }

    @Override
    public void close(int socket) {
        if (socket == NO_DESCRIPTOR) {
            return;
        }
        SelectableChannel channel = entry(socket).key.channel();
        entries[socket] = null;
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close a TCP socket", e);
        }
    }

    @Override
    public int descriptor() {
        return NO_DESCRIPTOR;
    }

    @Override
    public boolean isReady() {
        return needsPoll;
    }

    @Override
    public void signalTo(Signal signal) {
        // The channels are registered with the poller's selector.
    }

    @Override
    public void close() {
        // The selector belongs to the poller.
    }
}
