package io.dunlin.node.gateway;

import io.dunlin.node.host.HostSockets;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.vxlan.wire.IpPacket;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.Consumer;
import jdk.net.ExtendedSocketOptions;

/**
 * Datagrams between a port of a workload and one of the outside, over a socket of the host that is connected to the latter: so the kernel takes nobody else's, and says when nobody listens.
 * For the thread of {@link HostSockets}.
 */
final class UdpFlow implements HostSockets.Owner {
    // As Linux's NAT: nf_conntrack_udp_timeout, and _timeout_stream once there was an answer
    private static final long UNANSWERED = Duration.ofSeconds(30).toNanos();
    private static final long ANSWERED = Duration.ofMinutes(2).toNanos();

    /** A flow has so many datagrams carried before others have their turn. */
    private static final int MOST_AT_ONCE = 64;

    /** As far as the length field of a UDP header goes, which the second half of a quoted one begins with. */
    private static final int LENGTH_IN_QUOTE = 8 << 16;

    /** The heap that a flow takes with its channel, in bytes. */
    private static final int MEMORY = 1024;

    private final HostSockets sockets;
    private final BufferBudget budget;
    private final Guest guest;
    private final Flow flow;
    private final Consumer<IpPacket> toWorkload;
    private final DatagramChannel channel;
    private boolean isAnswered;
    private long lastUsed;

    private UdpFlow(
            HostSockets sockets,
            BufferBudget budget,
            Guest guest,
            Flow flow,
            Consumer<IpPacket> toWorkload,
            DatagramChannel channel) {
        this.sockets = sockets;
        this.budget = budget;
        this.guest = guest;
        this.flow = flow;
        this.toWorkload = toWorkload;
        this.channel = channel;
    }

    /** Sends a datagram, from the port that earlier ones of the flow left from. */
    static void send(
            HostSockets sockets,
            BufferBudget budget,
            Guest guest,
            Flow flow,
            byte[] data,
            Consumer<IpPacket> toWorkload) {
        if (guest.isGone()) {
            return;
        }
        UdpFlow known = guest.flows().get(flow);
        try {
            (known == null ? open(sockets, budget, guest, flow, toWorkload) : known).send(data);
        } catch (IOException | RuntimeException e) { // the latter where the host lacks that IP version
            toWorkload.accept(Unreachable.HOST.answer(flow, IpProtocol.UDP, LENGTH_IN_QUOTE));
        }
    }

    private static UdpFlow open(
            HostSockets sockets, BufferBudget budget, Guest guest, Flow flow, Consumer<IpPacket> toWorkload)
            throws IOException {
        if (guest.flows().size() >= Guest.MOST_FLOWS) {
            guest.flows().values().iterator().next().end();
        }
        DatagramChannel channel = DatagramChannel.open(
                flow.target().isIpv4() ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6);
        try {
            var opened = new UdpFlow(sockets, budget, guest, flow, toWorkload, channel);
            if (channel.supportedOptions().contains(ExtendedSocketOptions.IP_DONTFRAGMENT)) {
                // Where the path carries less than the overlay, routers cut the datagram: the workload hears nothing of
                // it
                channel.setOption(ExtendedSocketOptions.IP_DONTFRAGMENT, false);
            }
            var _ = channel.connect(new InetSocketAddress(flow.target().toInetAddress(), flow.targetPort()));
            var _ = sockets.register(channel, SelectionKey.OP_READ, opened);
            if (!budget.tryReserveFlow(MEMORY)) {
                throw new IOException("no memory for another flow");
            }
            guest.flows().put(flow, opened);
            return opened;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private void send(byte[] data) throws IOException {
        lastUsed = sockets.now();
        try {
            var _ = channel.write(ByteBuffer.wrap(data)); // what finds no room is lost, as on any network
        } catch (PortUnreachableException e) {
            refused(); // the one before
        }
    }

    @Override
    public void ready() {
        byte[] buffer = sockets.buffer();
        if (!channel.isOpen()) {
            return; // ended in the same round
        }
        try {
            for (int i = 0; i < MOST_AT_ONCE; i++) {
                ByteBuffer into = ByteBuffer.wrap(buffer);
                if (channel.receive(into) == null) {
                    return;
                }
                isAnswered = true;
                lastUsed = sockets.now();
                toWorkload.accept(IpPacket.udp(
                        flow.target(),
                        flow.targetPort(),
                        flow.client(),
                        flow.clientPort(),
                        Arrays.copyOf(buffer, into.position())));
            }
        } catch (PortUnreachableException e) {
            refused();
        } catch (IOException e) {
            toWorkload.accept(Unreachable.HOST.answer(flow, IpProtocol.UDP, LENGTH_IN_QUOTE));
        }
    }

    private void refused() {
        toWorkload.accept(Unreachable.PORT.answer(flow, IpProtocol.UDP, LENGTH_IN_QUOTE));
    }

    @Override
    public void sweep(long nowNanos) {
        if (nowNanos - lastUsed > (isAnswered ? ANSWERED : UNANSWERED)) {
            end();
        }
    }

    @Override
    public void end() {
        if (guest.flows().remove(flow, this)) {
            budget.release(MEMORY);
        }
        try {
            channel.close();
        } catch (IOException e) {
            // it is of no use either way
        }
    }
}
