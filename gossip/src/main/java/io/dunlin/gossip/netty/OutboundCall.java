package io.dunlin.gossip.netty;

import io.dunlin.gossip.transport.Transport.CallResult;
import io.dunlin.gossip.transport.TransportCounter;
import io.dunlin.gossip.wire.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An outbound TCP connection that carries one request and at most one response. The caller is notified exactly once,
 * whether the call succeeds, fails or times out.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures are observed when the channel closes, or in the write listener
final class OutboundCall extends ChannelInboundHandlerAdapter {
    private final InetSocketAddress to;
    private final byte[] request;
    private final @Nullable MessageCollector reply;
    private final TransportCounters counters;
    private final Channel channel;
    private final Consumer<CallResult> done;
    private @Nullable Future<?> deadline;
    private boolean isDone;

    /**
     * Creates a call that has not yet connected.
     *
     * @param reply collects the response; null if no response is expected
     * @param done receives the result exactly once
     */
    OutboundCall(
            InetSocketAddress to,
            byte[] request,
            @Nullable MessageCollector reply,
            TransportCounters counters,
            Channel channel,
            Consumer<CallResult> done) {
        this.to = to;
        this.request = request;
        this.reply = reply;
        this.counters = counters;
        this.channel = channel;
        this.done = done;
    }

    /** Resolves the host name if necessary, connects, and sends the request. The channel must already be registered. */
    void start(NameLookup names, long timeoutNanos) {
        if (isDone) {
            return;
        }
        deadline = channel.eventLoop()
                .schedule(() -> fail("timed out waiting for a response"), timeoutNanos, TimeUnit.NANOSECONDS);
        if (to.isUnresolved()) {
            names.find(to, channel.eventLoop(), this::connect, failure -> fail("unknown host"));
        } else {
            connect(to);
        }
    }

    private void connect(InetSocketAddress resolved) {
        if (isDone) {
            return;
        }
        channel.connect(resolved).addListener(connected -> {
            if (connected.isSuccess()) {
                send();
            } else {
                fail("cannot connect: " + reason(connected.cause()));
            }
        });
    }

    private void send() {
        channel.writeAndFlush(Unpooled.wrappedBuffer(request)).addListener(written -> {
            if (!written.isSuccess()) {
                fail("cannot send: " + reason(written.cause()));
                return;
            }
            counters.add(TransportCounter.STREAM_BYTES_SENT, request.length);
            if (reply == null) {
                finish(new CallResult.Sent());
            }
        });
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object read) {
        var input = (ByteBuf) read;
        try {
            counters.add(TransportCounter.STREAM_BYTES_RECEIVED, input.readableBytes());
            if (!isDone && reply != null) {
                consume(reply, input);
            }
        } finally {
            input.release();
        }
    }

    private void consume(MessageCollector reply, ByteBuf input) {
        switch (reply.add(input)) {
            case INCOMPLETE -> {}
            case WHOLE -> finish(new CallResult.Reply(Bytes.wrap(reply.message())));
            case MALFORMED -> fail("the response is malformed");
            case TOO_LONG -> fail("the response exceeds the maximum length");
            case NO_MEMORY -> fail("stream memory limit reached");
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        fail(
                reply == null || reply.length() == 0
                        ? "closed by the peer without a response"
                        : "closed by the peer after " + reply.length() + " bytes of the response");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        fail("connection failed: " + reason(failure));
    }

    /** Fails the call, unless it has already completed. */
    void fail(String why) {
        if (!isDone) {
            counters.increment(TransportCounter.CALLS_FAILED);
            finish(new CallResult.Failed(why));
        }
    }

    private void finish(CallResult result) {
        isDone = true;
        if (deadline != null) {
            deadline.cancel(false);
        }
        if (reply != null) {
            reply.release();
        }
        channel.close();
        done.accept(result);
    }

    /**
     * Returns the operating system's error message for a failure. The message is taken from the exception's cause,
     * because Netty's wrapper appends the remote address, which the caller already reports.
     */
    private static String reason(Throwable failure) {
        Throwable own = failure.getCause() == null ? failure : failure.getCause();
        String message = own.getMessage();
        return message == null ? own.getClass().getSimpleName() : message;
    }
}
