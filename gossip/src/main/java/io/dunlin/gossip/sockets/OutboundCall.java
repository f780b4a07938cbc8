package io.dunlin.gossip.sockets;

import io.dunlin.gossip.loop.EventLoop;
import io.dunlin.gossip.transport.TransportCounter;
import io.dunlin.gossip.transport.internal.Clock.Timer;
import io.dunlin.gossip.transport.internal.Transport.CallResult;
import io.dunlin.gossip.wire.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An outbound TCP connection that carries one request and at most one response. The caller is notified exactly once,
 * whether the call succeeds, fails or times out. Confined to the event loop.
 */
final class OutboundCall {
    private final EventLoop loop;
    private final byte[] request;
    private final @Nullable MessageCollector reply;
    private final TransportCounters counters;
    private final Faults faults;
    private final BiConsumer<OutboundCall, CallResult> done;
    private @Nullable Connection connection;
    private @Nullable Timer deadline;
    private Phase phase = Phase.CONNECTING;

    private enum Phase {
        CONNECTING,
        SENDING,
        RECEIVING,
        DONE
    }

    /**
     * Creates a call that has not yet connected.
     *
     * @param reply collects the response; null if no response is expected
     * @param done receives the call and its result exactly once
     */
    OutboundCall(
            EventLoop loop,
            byte[] request,
            @Nullable MessageCollector reply,
            TransportCounters counters,
            Faults faults,
            BiConsumer<OutboundCall, CallResult> done) {
        this.loop = loop;
        this.request = request;
        this.reply = reply;
        this.counters = counters;
        this.faults = faults;
        this.done = done;
    }

    /** Resolves the host name if necessary, connects, and sends the request. */
    void start(InetSocketAddress to, NameLookup names, long timeoutNanos) {
        if (phase == Phase.DONE) {
            return;
        }
        deadline = loop.schedule(timeoutNanos, () -> fail("timed out waiting for a response"));
        if (to.isUnresolved()) {
            names.find(to, loop, found -> {
                if (found.isEmpty()) {
                    fail("unknown host");
                } else {
                    connect(found.getFirst());
                }
            });
        } else {
            connect(to);
        }
    }

    private void connect(InetSocketAddress resolved) {
        if (phase == Phase.DONE) {
            return;
        }
        try {
            var opened = new Connection(loop, loop.provider().openSocketChannel(), counters);
            connection = opened;
            SelectionKey key = opened.register(SelectionKey.OP_CONNECT, ready -> advance(opened, ready));
            if (opened.channel().connect(resolved)) {
                advance(opened, key);
            }
        } catch (IOException | IllegalArgumentException e) { // the latter for an unsupported address family
            fail("cannot connect: " + reason(e));
        }
    }

    private void advance(Connection connection, SelectionKey key) {
        String failure = "cannot connect: ";
        try {
            if (phase == Phase.CONNECTING) {
                if (!connection.channel().finishConnect()) {
                    return;
                }
                phase = Phase.SENDING;
                // Reading starts at once, to notice a peer that responds or closes before it has read the request.
                key.interestOps(SelectionKey.OP_READ | SelectionKey.OP_WRITE);
            }
            failure = "cannot send: ";
            if (phase == Phase.SENDING && connection.write(request)) {
                sent(key);
            }
            failure = "connection failed: ";
            if (phase != Phase.DONE && !connection.read(this::consume)) {
                fail(
                        reply == null || reply.length() == 0
                                ? "closed by the peer without a response"
                                : "closed by the peer after " + reply.length() + " bytes of the response");
            }
        } catch (IOException e) {
            fail(failure + reason(e));
        } catch (RuntimeException | Error e) { // A response may be half read, so the call must end.
            faults.report(e);
            fail(failure + reason(e));
        }
    }

    private void sent(SelectionKey key) {
        if (reply == null) {
            finish(new CallResult.Sent());
        } else {
            phase = Phase.RECEIVING;
            key.interestOps(SelectionKey.OP_READ);
        }
    }

    private boolean consume(ByteBuffer input) {
        if (reply != null) {
            switch (reply.add(input)) {
                case INCOMPLETE -> {}
                case WHOLE -> finish(new CallResult.Reply(Bytes.wrap(reply.message())));
                case MALFORMED -> fail("the response is malformed");
                case TOO_LONG -> fail("the response exceeds the maximum length");
                case NO_MEMORY -> fail("stream memory limit reached");
            }
        }
        return phase != Phase.DONE;
    }

    /** Fails the call, unless it has already completed. */
    void fail(String why) {
        if (phase != Phase.DONE) {
            counters.increment(TransportCounter.CALLS_FAILED);
            finish(new CallResult.Failed(why));
        }
    }

    private void finish(CallResult result) {
        phase = Phase.DONE;
        if (deadline != null) {
            deadline.cancel();
        }
        if (reply != null) {
            reply.release();
        }
        if (connection != null) {
            faults.close(connection.channel());
        }
        done.accept(this, result);
    }

    private static String reason(Throwable failure) {
        String message = failure.getMessage();
        return message == null ? failure.getClass().getSimpleName() : message;
    }
}
