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
 * Proxies a workload's TCP connection to an external host. It first connects a kernel socket to the target, and only
 * then accepts the workload's connection in the user-space stack. Data, half-closes, resets and backpressure are
 * propagated in both directions. Confined to the {@link HostSockets} thread.
 */
final class TcpRelay implements HostSockets.Owner {
    /**
     * The heap usage of a connecting relay, including its channel and request, in bytes. Once the target has accepted,
     * the memory is charged to the connection instead.
     */
    static final int DIALING_MEMORY = 1500;

    private final HostSockets sockets;
    private final SocketHost host;
    private final BufferBudget budget;
    private final Guest guest;
    private final Flow flow;
    private final Consumer<IpPacket> toWorkload;
    private final AtomicBoolean isCalled = new AtomicBoolean();

    /** The workload's pending connection request, or null once it has been handled. */
    private @Nullable TcpRequest request;

    private @Nullable SocketChannel outside;
    private @Nullable SelectionKey key;

    /** The connection to the workload, or null until the target has accepted. */
    private volatile @Nullable TcpConnection inside;

    /** The relay, or null until the target has accepted. */
    private volatile @Nullable SocketRelay relay;

    private boolean isEnded;

    /**
     * Creates a relay for a workload that has reserved a {@linkplain Guest#takePlace connection slot}.
     *
     * @param host the user-space stack that received the request
     * @param budget the budget in which {@link #DIALING_MEMORY} has been reserved; the relay releases it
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

    /** Starts connecting to the target. */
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
                    StandardSocketOptions.TCP_NODELAY, true); // the original sender has already decided when to flush
            channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
            key = sockets.register(channel, SelectionKey.OP_CONNECT, this);
            if (channel.connect(new InetSocketAddress(flow.target().toInetAddress(), flow.targetPort()))) {
                established();
            }
            // a RuntimeException means that the host does not support this IP version
        } catch (IOException | RuntimeException e) {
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

    /**
     * Reports a failed connection attempt to the workload: a refusal as a reset, a timeout not at all, and any other
     * error as ICMP "host unreachable".
     */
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

    /**
     * Handles a state change of the workload's connection. Called on any thread with the stack's lock held; does not
     * block.
     */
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
        isCalled.set(false); // reset first, so that any later change schedules another run
        TcpConnection workload = inside;
        SocketChannel channel = outside;
        SocketRelay between = relay;
        if (isEnded || workload == null || channel == null || between == null) {
            return;
        }
        try {
            boolean hasMore = between.carry(workload, sockets.buffer());
            if (between.isOver()) {
                channel.close(); // only the workload's final ACK is outstanding
                endOnceClosed(workload);
            } else if (key != null) {
                key.interestOps(between.operations());
            }
            if (hasMore) {
                call();
            }
        } catch (IOException e) {
            end(); // propagate the failure of one side to the other
        }
    }

    private void endOnceClosed(TcpConnection workload) {
        boolean isClosed = host.withTcp(_ -> {
            if (workload.state() == TcpState.TIME_WAIT) {
                workload.abort(); // skips TIME_WAIT without sending anything: a single hop has no delayed segments
            }
            return workload.state() == TcpState.CLOSED;
        });
        if (isClosed) {
            end();
        }
    }

    @Override
    public void sweep(long nowNanos) {
        // no idle timeout: both connections use TCP keepalive
    }

    /** Closes both connections immediately. A connection that is still open is reset. */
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
            // the socket is closed regardless
        }
    }
}
