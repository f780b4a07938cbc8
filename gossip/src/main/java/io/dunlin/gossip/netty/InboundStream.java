package io.dunlin.gossip.netty;

import io.dunlin.gossip.transport.Transport.Receiver;
import io.dunlin.gossip.transport.TransportCounter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Ticker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A stream opened by a peer. It carries one request and at most one response, and is then closed. The whole exchange
 * has a fixed deadline, which incoming data does not extend.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures are observed when the channel closes, or in the write listener
final class InboundStream extends ChannelInboundHandlerAdapter implements PeerStreams.Stream, StreamMemory {
    private final SocketChannel channel;
    private final InetSocketAddress peer;
    private final Receiver receiver;
    private final PeerStreams streams;
    private final StreamBudget responseBudget;
    private final TransportCounters counters;
    private final Faults faults;
    private final Ticker ticker;
    private final long openedNanos;
    private final long timeoutNanos;
    private final MessageCollector collector;
    private @Nullable Future<?> deadline;
    private boolean isComplete;
    private boolean isRejected;
    private int responseLength;

    /**
     * Creates the handler for an accepted stream.
     *
     * @param streams the registry that admits the stream and provides memory for its request
     * @param responseBudget the memory budget for the response
     */
    InboundStream(
            SocketChannel channel,
            InetSocketAddress peer,
            Receiver receiver,
            PeerStreams streams,
            StreamBudget responseBudget,
            TransportCounters counters,
            Faults faults,
            Ticker ticker,
            long timeoutNanos) {
        this.channel = channel;
        this.peer = peer;
        this.receiver = receiver;
        this.streams = streams;
        this.responseBudget = responseBudget;
        this.counters = counters;
        this.faults = faults;
        this.ticker = ticker;
        this.openedNanos = ticker.nanoTime();
        this.timeoutNanos = timeoutNanos;
        this.collector = new MessageCollector(receiver.newFramer(), this);
    }

    @Override
    public InetAddress peer() {
        return peer.getAddress();
    }

    @Override
    public long openedNanos() {
        return openedNanos;
    }

    @Override
    public long reservedBytes() {
        return collector.reserved();
    }

    @Override
    public long requiredBytes() {
        return collector.needed();
    }

    @Override
    public void evict(boolean forMemory) {
        reject(forMemory ? TransportCounter.STREAMS_REFUSED_NO_MEMORY : TransportCounter.STREAMS_REFUSED_TOO_MANY);
    }

    @Override
    public boolean canEverHold(long bytes) {
        return streams.canEverHold(bytes);
    }

    @Override
    public boolean reserve(long bytes) {
        return streams.reserve(this, bytes, ticker.nanoTime());
    }

    @Override
    public void release(long bytes) {
        streams.release(bytes);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        deadline = context.executor()
                .schedule(() -> reject(TransportCounter.STREAMS_REFUSED_LATE), timeoutNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object read) {
        var input = (ByteBuf) read;
        try {
            if (!isComplete && !isRejected) {
                consume(context, input);
            }
        } finally {
            input.release();
        }
    }

    private void consume(ChannelHandlerContext context, ByteBuf input) {
        counters.add(TransportCounter.STREAM_BYTES_RECEIVED, input.readableBytes());
        switch (collector.add(input)) {
            case INCOMPLETE -> {}
            case WHOLE -> answer(context);
            case MALFORMED -> reject(TransportCounter.STREAMS_REFUSED_MALFORMED);
            case TOO_LONG -> reject(TransportCounter.STREAMS_REFUSED_TOO_LONG);
            case NO_MEMORY -> reject(TransportCounter.STREAMS_REFUSED_NO_MEMORY);
        }
    }

    private void answer(ChannelHandlerContext context) {
        isComplete = true;
        context.channel().config().setAutoRead(false);
        byte[] message = collector.message();
        collector.release();
        byte[] answer = receiver.call(peer, message);
        if (answer == null) {
            context.close();
            // Responses are charged to a memory budget, because a peer that never reads would pin the response in
            // memory until the deadline.
        } else if (!responseBudget.reserve(answer.length)) {
            reject(TransportCounter.STREAMS_REFUSED_NO_MEMORY);
        } else {
            responseLength = answer.length;
            context.writeAndFlush(Unpooled.wrappedBuffer(answer)).addListener(written -> {
                if (written.isSuccess()) {
                    counters.add(TransportCounter.STREAM_BYTES_SENT, answer.length);
                }
                context.close();
            });
        }
    }

    private void reject(TransportCounter reason) {
        isRejected = true;
        counters.increment(reason);
        collector.release(); // release immediately, because another stream may be waiting for the memory
        channel.close();
    }

    /** Releases the stream's resources after either side has closed it. */
    void closed() {
        if (deadline != null) {
            deadline.cancel(false);
        }
        streams.remove(this);
        collector.release();
        responseBudget.release(responseLength);
        if (!isComplete && !isRejected) {
            counters.increment(TransportCounter.STREAMS_BROKEN);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        // I/O errors are caused by the peer, so only other exceptions are reported as bugs
        if (!(failure instanceof IOException)) {
            faults.report("a stream", failure);
        }
        context.close();
    }
}
