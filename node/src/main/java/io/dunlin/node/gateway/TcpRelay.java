package io.dunlin.node.gateway;

import io.dunlin.node.host.HostSockets;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpRequest;
import io.dunlin.tcp.TcpState;
import io.dunlin.tcp.sockets.SocketHost;
import io.dunlin.tcp.sockets.SocketRelay;
import io.dunlin.vxlan.wire.IpPacket;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A workload's TCP connection to the outside: one in the node's own TCP, and one of the host's sockets, which is established first. What one side says, ends or breaks off reaches the
 * other, and neither is read while the other takes nothing. For the thread of {@link HostSockets}.
 */
final class TcpRelay implements HostSockets.Owner {
    /** The heap that a relay takes with its channel and request, in bytes. Once the target has answered, the connection is charged instead. */
    static final int DIALING_MEMORY = 1500;

    private final HostSockets sockets;
    private final SocketHost host;
    private final BufferBudget budget;
    private final Guest guest;
    private final Flow flow;
    private final Consumer<IpPacket> toWorkload;
    private final AtomicBoolean isCalled = new AtomicBoolean();

    /** Null: it is answered. */
    private @Nullable TcpRequest request;

    private @Nullable SocketChannel outside;
    private @Nullable SelectionKey key;

    /** Null: nobody has answered outside yet. */
    private volatile @Nullable TcpConnection inside;

    /** Null until the target has answered. */
    private volatile @Nullable SocketRelay relay;

    private boolean isEnded;

    /**
     * Makes the way for a connection whose workload has a {@linkplain Guest#takePlace place}.
     *
     * @param host with the request's TCP
     * @param budget in which {@link #DIALING_MEMORY} is reserved; the relay releases it
     */
    TcpRelay(
            HostSockets sockets,
            SocketHost host,
            BufferBudget budget,
            Guest guest,
            TcpRequest request,
            Consumer<IpPacket> toWorkload) {
        this.sockets = sockets;
        this.host = host;
        this.budget = budget;
        this.guest = guest;
        this.flow = new Flow(request.client(), request.clientPort(), request.target(), request.targetPort());
        this.request = request;
        this.toWorkload = toWorkload;
    }

    /** Asks the target. */
    void dial() {
        guest.relays().add(this);
        if (guest.isGone()) {
            end();
            return;
        }
        try {
            SocketChannel channel = SocketChannel.open();
            outside = channel;
            channel.setOption(
                    StandardSocketOptions.TCP_NODELAY, true); // who wrote the bytes has decided how to cut them
            channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
            key = sockets.register(channel, SelectionKey.OP_CONNECT, this);
            if (channel.connect(new InetSocketAddress(flow.target().toInetAddress(), flow.targetPort()))) {
                established();
            }
        } catch (IOException | RuntimeException e) { // the latter where the host lacks that IP version
            fail(e);
        }
    }

    @Override
    public void ready() {
        SocketChannel channel = outside;
        SocketRelay between = relay;
        if (between != null || channel == null) {
            if (between != null) {
                between.ready();
            }
            carry();
            return;
        }
        try {
            if (channel.finishConnect()) {
                established();
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    /** The workload hears what the host has heard; and nothing if that was nothing. */
    private void fail(Exception reason) {
        TcpRequest asked = request;
        if (asked == null) {
            end();
            return;
        }
        boolean isRefusal = reason instanceof ConnectException;
        boolean isSilence = isRefusal && String.valueOf(reason.getMessage()).contains("timed out");
        if (isRefusal && !isSilence) {
            host.withTcp(_ -> {
                asked.refuse();
                return true;
            });
        } else if (!isSilence) {
            toWorkload.accept(Unreachable.HOST.answer(flow, IpProtocol.TCP, asked.sequence()));
        }
        end();
    }

    private void established() {
        TcpRequest asked = request;
        request = null;
        if (asked != null) {
            budget.release(DIALING_MEMORY);
        }
        SocketChannel channel = outside;
        if (asked != null && channel != null) {
            inside = host.withTcp(_ -> accept(asked)).orElse(null);
            relay = new SocketRelay(host, channel);
        }
        if (inside == null) {
            end();
        } else {
            carry();
        }
    }

    private Optional<TcpConnection> accept(TcpRequest asked) {
        TcpConnection begun = asked.accept(this::changed);
        if (begun != null) {
            begun.immediate(true);
            begun.keepAlive(SocketRelay.SILENCE);
        }
        return Optional.ofNullable(begun);
    }

    /** The workload's side has changed. Any thread, with the lock of its TCP; it does not wait. */
    private void changed() {
        SocketRelay between = relay;
        TcpConnection workload = inside;
        if (between == null || workload == null || between.isConcerned(workload)) {
            call();
        }
    }

    private void call() {
        if (isCalled.compareAndSet(false, true)) {
            sockets.execute(this::carry);
        }
    }

    private void carry() {
        isCalled.set(false); // before the look: what changes later calls again
        TcpConnection workload = inside;
        SocketChannel channel = outside;
        SocketRelay between = relay;
        if (isEnded || workload == null || channel == null || between == null) {
            return;
        }
        try {
            boolean hasMore = between.carry(workload, sockets.buffer());
            if (between.isOver()) {
                channel.close(); // the last acknowledgment is the workload's
                endOnceClosed(workload);
            } else if (key != null) {
                key.interestOps(between.operations());
            }
            if (hasMore) {
                call();
            }
        } catch (IOException e) {
            end(); // it broke off on one side, and so it does on the other
        }
    }

    private void endOnceClosed(TcpConnection workload) {
        boolean isClosed = host.withTcp(_ -> {
            if (workload.state() == TcpState.TIME_WAIT) {
                workload.abort(); // says nothing, and only forgets: on a way of one hop there are no stragglers
            }
            return workload.state() == TcpState.CLOSED;
        });
        if (isClosed) {
            end();
        }
    }

    @Override
    public void sweep(long nowNanos) {
        // both sides ask a silent peer whether it is still there
    }

    /** Ends both sides at once. One that had not ended by itself hears of a reset. */
    @Override
    public void end() {
        if (isEnded) {
            return;
        }
        isEnded = true;
        guest.relays().remove(this);
        guest.givePlaceBack();
        host.withTcp(_ -> {
            if (request != null) {
                request.ignore();
                request = null;
                budget.release(DIALING_MEMORY);
            }
            if (inside != null) {
                inside.onChange(() -> {});
                inside.abort();
            }
            return true;
        });
        try (SocketChannel channel = outside) {
            if (channel != null && channel.isOpen()) {
                channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            }
        } catch (IOException e) {
            // it is closed either way
        }
    }
}
