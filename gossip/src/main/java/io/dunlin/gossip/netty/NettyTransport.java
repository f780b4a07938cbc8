package io.dunlin.gossip.netty;

import io.dunlin.gossip.transport.Transport;
import io.dunlin.gossip.transport.TransportCounter;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A transport that carries packets over UDP and streams over TCP on one address and port. It runs on a single event
 * loop, which serves as the protocol thread.
 *
 * <p>Resource use is bounded regardless of what peers do. At most {@value #MAX_INBOUND_STREAMS} inbound streams are
 * open, and at most {@value #MAX_STREAMS_PER_ADDRESS} per IP address. Streams may use only a small share of the heap
 * ({@link StreamLimits}). No stream outlives its deadline, and every rejection is counted. {@link PeerStreams} decides
 * which streams are evicted.
 *
 * <p>The sockets are bound before they are handed to Netty. This lets {@link #start} bind synchronously even though it
 * runs on the event loop, where Netty would defer the bind.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures are observed when the channel closes, or in the write listener
public final class NettyTransport implements Transport {
    /** The maximum number of inbound streams, equal to memberlist's limit on concurrent push/pull exchanges. */
    static final int MAX_INBOUND_STREAMS = 128;

    /** The maximum number of inbound streams per IP address, so that a single host cannot lock out the others. */
    static final int MAX_STREAMS_PER_ADDRESS = 48;

    static final int MAX_OUTBOUND_CALLS = 128;

    /** The largest UDP datagram. */
    private static final int MAX_PACKET = 65_535;

    /**
     * The maximum number of packets read per event loop iteration, matching Netty's default for other channels. Reading
     * one at a time would let a flood fill the socket buffer.
     */
    private static final int MAX_PACKETS_PER_READ = 16;

    /**
     * The maximum number of reads from one TCP stream per event loop iteration. This is enough for most messages, and
     * prevents a peer that sends continuously from delaying the handling of UDP packets.
     */
    private static final int MAX_READS_PER_ITERATION = 4;

    /**
     * The maximum size of the outgoing packet queue, in bytes. Further packets are dropped, which the protocol
     * tolerates like any other loss.
     */
    private static final int MAX_WAITING_PACKET_BYTES = 256 << 10;

    /**
     * The delay after a failed accept, for example when file descriptors are exhausted. Retrying immediately would only
     * waste CPU time.
     */
    private static final long ACCEPT_PAUSE_MILLIS = 1000;

    private final EventLoop loop;
    private final InetSocketAddress listen;
    private final long streamTimeoutNanos;
    private final TransportCounters counters;
    private final Faults faults;
    private final PeerStreams inbound;
    private final StreamBudget responseBudget;
    private final NameLookup names;
    private final Set<SocketChannel> accepted = new HashSet<>();
    private final Set<OutboundCall> calls = new HashSet<>();
    private @Nullable Channel packets;
    private @Nullable Channel streams;
    private @Nullable Receiver receiver;
    private boolean isClosed;

    /**
     * Creates a transport that is not yet bound.
     *
     * @param loop the protocol's event loop, which must outlive this transport
     * @param listen the resolved address to bind; port 0 selects a port that is free for both UDP and TCP
     * @param streamTimeout the maximum total duration of an inbound stream
     * @param counters the counters to update, which must not be shared with another transport
     * @param maxHeap the maximum heap size of the process in bytes, which determines the memory limits for streams
     */
    public NettyTransport(
            EventLoop loop,
            InetSocketAddress listen,
            Duration streamTimeout,
            TransportCounters counters,
            long maxHeap) {
        this.loop = loop;
        this.listen = listen;
        this.streamTimeoutNanos = streamTimeout.toNanos();
        this.counters = counters;
        this.names = new NameLookup(listen.getAddress());
        this.faults = new Faults(counters, loop.ticker());
        StreamLimits limits = StreamLimits.ofHeap(maxHeap);
        this.inbound = new PeerStreams(MAX_INBOUND_STREAMS, MAX_STREAMS_PER_ADDRESS, limits.unfinished());
        this.responseBudget = new StreamBudget(limits.calls());
    }

    @Override
    public InetSocketAddress start(Receiver receiver) throws IOException {
        BoundPorts ports = BoundPorts.open(listen);
        this.receiver = receiver;
        var packets = new NioDatagramChannel(ports.packets());
        packets.config()
                .setRecvByteBufAllocator(
                        new FixedRecvByteBufAllocator(MAX_PACKET).maxMessagesPerRead(MAX_PACKETS_PER_READ))
                .setWriteBufferWaterMark(
                        new WriteBufferWaterMark(MAX_WAITING_PACKET_BYTES / 2, MAX_WAITING_PACKET_BYTES));
        packets.pipeline().addLast(new Packets(receiver));
        var streams = new NioServerSocketChannel(ports.streams());
        streams.pipeline().addLast(new Acceptor(receiver));
        this.packets = packets;
        this.streams = streams;
        loop.register(packets);
        loop.register(streams);
        return ports.address();
    }

    @Override
    public void send(InetSocketAddress to, byte[] packet) {
        Channel channel = packets;
        if (channel == null || isClosed) {
            return;
        }
        if (!channel.isWritable()) {
            counters.increment(TransportCounter.PACKETS_NOT_SENT_FULL);
            return;
        }
        channel.writeAndFlush(new DatagramPacket(Unpooled.wrappedBuffer(packet), to))
                .addListener(written -> {
                    if (written.isSuccess()) {
                        counters.increment(TransportCounter.PACKETS_SENT);
                        counters.add(TransportCounter.PACKET_BYTES_SENT, packet.length);
                    } else {
                        counters.increment(TransportCounter.PACKETS_NOT_SENT_FAILED);
                    }
                });
    }

    @Override
    public void call(
            InetSocketAddress to, byte[] request, boolean wantsReply, long timeoutNanos, Consumer<CallResult> done) {
        counters.increment(TransportCounter.CALLS);
        Receiver receiver = this.receiver;
        if (receiver == null || isClosed) {
            counters.increment(TransportCounter.CALLS_FAILED);
            done.accept(new CallResult.Failed("closed"));
            return;
        }
        var channel = new NioSocketChannel();
        channel.config().setConnectTimeoutMillis(0).setOption(ChannelOption.TCP_NODELAY, true);
        var reply = wantsReply ? new MessageCollector(receiver.newFramer(), responseBudget) : null;
        var call = new OutboundCall(to, request, reply, counters, channel, done);
        calls.add(call);
        channel.closeFuture().addListener(closed -> calls.remove(call));
        channel.pipeline().addLast(call);
        boolean isOverLimit = calls.size() > MAX_OUTBOUND_CALLS;
        loop.register(channel).addListener(registered -> {
            // deferred, so that the callback never runs before call() has returned
            loop.execute(() -> {
                if (isOverLimit) {
                    call.fail("too many concurrent calls: " + MAX_OUTBOUND_CALLS + " are already in progress");
                } else {
                    call.start(names, timeoutNanos);
                }
            });
        });
    }

    /** Closes the sockets and fails all pending calls. Must be called on the event loop. */
    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        if (packets != null) {
            packets.close();
        }
        if (streams != null) {
            streams.close();
        }
        new ArrayList<>(accepted).forEach(Channel::close);
        new ArrayList<>(calls).forEach(call -> call.fail("closed"));
    }

    /** Returns the memory currently reserved by streams, in bytes. Must be called on the event loop. */
    long bytesHeld() {
        return inbound.bytes() + responseBudget.reserved();
    }

    /** Returns the number of open inbound and outbound streams. Must be called on the event loop. */
    int openStreams() {
        return accepted.size() + calls.size();
    }

    /** Passes received packets to the receiver. */
    private final class Packets extends ChannelInboundHandlerAdapter {
        private final Receiver receiver;

        Packets(Receiver receiver) {
            this.receiver = receiver;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object read) {
            var packet = (DatagramPacket) read;
            byte[] bytes;
            try {
                bytes = new byte[packet.content().readableBytes()];
                packet.content().readBytes(bytes);
            } finally {
                packet.release();
            }
            counters.increment(TransportCounter.PACKETS_RECEIVED);
            counters.add(TransportCounter.PACKET_BYTES_RECEIVED, bytes.length);
            receiver.packet(packet.sender(), bytes);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            faults.report("a packet", failure);
        }
    }

    /** Accepts inbound streams, subject to the limits of {@link PeerStreams}. */
    private final class Acceptor extends ChannelInboundHandlerAdapter {
        private final Receiver receiver;

        Acceptor(Receiver receiver) {
            this.receiver = receiver;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object read) {
            var stream = (SocketChannel) read;
            InetSocketAddress peer = stream.remoteAddress();
            if (peer == null) { // the peer has already disconnected
                counters.increment(TransportCounter.STREAMS_BROKEN);
                stream.unsafe().closeForcibly();
                return;
            }
            var handler = new InboundStream(
                    stream,
                    peer,
                    receiver,
                    inbound,
                    responseBudget,
                    counters,
                    faults,
                    loop.ticker(),
                    streamTimeoutNanos);
            if (!inbound.add(handler, loop.ticker().nanoTime())) {
                counters.increment(TransportCounter.STREAMS_REFUSED_TOO_MANY);
                stream.unsafe().closeForcibly();
                return;
            }
            counters.increment(TransportCounter.STREAMS_ACCEPTED);
            accepted.add(stream);
            stream.closeFuture().addListener(closed -> {
                handler.closed();
                accepted.remove(stream);
            });
            stream.config()
                    .setTcpNoDelay(true)
                    .setRecvByteBufAllocator(
                            new AdaptiveRecvByteBufAllocator().maxMessagesPerRead(MAX_READS_PER_ITERATION));
            stream.pipeline().addLast(handler);
            loop.register(stream);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            counters.increment(TransportCounter.STREAMS_NOT_ACCEPTED);
            var config = context.channel().config();
            if (config.isAutoRead()) {
                config.setAutoRead(false);
                context.executor().schedule(() -> config.setAutoRead(true), ACCEPT_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
    }
}
