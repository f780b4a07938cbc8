package io.dunlin.node.edge.gateway;

import io.dunlin.lb.dns.internal.NameAnswer;
import io.dunlin.node.edge.gateway.HostAccess.Way;
import io.dunlin.node.edge.host.Evictions;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.node.edge.host.ReceiveBuffers;
import io.dunlin.node.edge.mesh.PublishedSenders;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.time.Duration;

/**
 * Proxies a UDP flow between a workload and an external host. The host socket is connected to the target, so the kernel
 * filters out other senders and reports closed ports. Confined to the {@link HostSockets} thread.
 */
final class UdpFlow implements DatagramFlows.Entry {
    // These idle timeouts match Linux conntrack: nf_conntrack_udp_timeout for unreplied flows, and
    // nf_conntrack_udp_timeout_stream once a reply has been seen.
    private static final long UNREPLIED_TIMEOUT = Duration.ofSeconds(30).toNanos();
    private static final long REPLIED_TIMEOUT = Duration.ofMinutes(2).toNanos();

    /** How long after a request its reply is still expected. A sender that gets none may not need one. */
    private static final long REPLY_TIME = Duration.ofSeconds(1).toNanos();

    /** The maximum number of datagrams to forward before yielding to other sockets. */
    private static final int MAX_BURST = 64;

    /** How often in a row a ready socket is read only once, after it has had only one datagram. */
    private static final int SINGLE_READS = 7;

    /**
     * The length and checksum fields of the UDP header quoted in an ICMP error, packed into one 32-bit word. The length
     * is 8 and the checksum is zero.
     */
    private static final int LENGTH_IN_QUOTE = 8 << 16;

    /** The heap usage of a flow including its channel, in bytes. */
    private static final int MEMORY = 1024;

    private final HostSockets sockets;
    private final BufferBudget budget;
    private final GatewayClient client;
    private final Flow flow;
    private final WorkloadOutput toWorkload;
    private final Way way;
    private final DatagramChannel channel;
    private final long opened;
    private boolean hasReply;
    private boolean hasSeenBurst;
    private int singleReadsLeft;
    private long lastUsed;

    private UdpFlow(
            HostSockets sockets,
            BufferBudget budget,
            GatewayClient client,
            Flow flow,
            WorkloadOutput toWorkload,
            Way way,
            DatagramChannel channel) {
        this.sockets = sockets;
        this.budget = budget;
        this.client = client;
        this.flow = flow;
        this.toWorkload = toWorkload;
        this.way = way;
        this.channel = channel;
        this.opened = sockets.now();
    }

    /**
     * Sends a datagram from the workload's published port, or else from the flow's host socket, which is opened on first use.
     *
     * @return false if the datagram was refused or dropped
     */
    static boolean send(
            HostSockets sockets,
            BufferBudget budget,
            Dialer dialer,
            PublishedSenders published,
            GatewayClient client,
            Flow flow,
            byte[] data,
            WorkloadOutput toWorkload) {
        if (client.isDetached()) {
            return false;
        }
        DatagramFlows.Entry known = client.flows().use(flow);
        try {
            Way way = known instanceof UdpFlow open
                    ? open.way
                    : dialer.wayFor(client, IpProtocol.UDP, flow, sockets.now());
            if (way == Way.REFUSED) {
                toWorkload.accept(Unreachable.PROHIBITED.error(flow, IpProtocol.UDP, LENGTH_IN_QUOTE));
                return false;
            }
            if (way != Way.HOST_LINK // A published port's socket would reach the host through loopback.
                    && published.send(flow.client(), flow.clientPort(), flow.target(), flow.targetPort(), data)) {
                return true;
            }
            return (known instanceof UdpFlow open ? open : open(sockets, budget, dialer, way, client, flow, toWorkload))
                    .send(data);
            // a RuntimeException means that the host does not support this IP version
        } catch (IOException | RuntimeException e) {
            toWorkload.accept(Unreachable.HOST.error(flow, IpProtocol.UDP, LENGTH_IN_QUOTE));
            return false;
        }
    }

    private static UdpFlow open(
            HostSockets sockets,
            BufferBudget budget,
            Dialer dialer,
            Way way,
            GatewayClient client,
            Flow flow,
            WorkloadOutput toWorkload)
            throws IOException {
        client.flows().makeRoom();
        DatagramChannel channel = sockets.openEgress(() -> dialer.openUdp(way, flow.target()));
        try {
            var opened = new UdpFlow(sockets, budget, client, flow, toWorkload, way, channel);
            // The path MTU may be below the overlay MTU, and the workload would never see the ICMP error that it needs
            // for path MTU discovery.
            Dialer.disable(channel, "IP_DONTFRAGMENT");
            var _ = channel.connect(new InetSocketAddress(flow.target().toInetAddress(), flow.targetPort()));
            var _ = sockets.register(channel, SelectionKey.OP_READ, sockets.laneOf(client.shares()), opened);
            if (!budget.tryReserveFlow(MEMORY)) {
                throw new IOException("cannot open another UDP flow: memory limit reached");
            }
            client.flows().add(flow, opened);
            return opened;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private boolean send(byte[] data) throws IOException {
        lastUsed = sockets.now();
        if (data.length == 0) {
            sendEmpty();
            return true;
        }
        try {
            return channel.write(sockets.buffer().put(data).flip()) > 0; // dropped if the socket buffer is full
        } catch (PortUnreachableException e) {
            sendPortUnreachable(); // The ICMP "port unreachable" error was caused by an earlier datagram.
            return false;
        }
    }

    /** A connected channel sends nothing for an empty buffer. It keeps its port while it is disconnected. */
    private void sendEmpty() throws IOException {
        // Connecting discards the datagrams that have arrived, including those of other senders.
        var _ = receive(MAX_BURST);
        SocketAddress target = channel.getRemoteAddress();
        try {
            var _ = channel.disconnect().send(ByteBuffer.allocate(0), target);
            var _ = channel.connect(target);
        } catch (IOException e) {
            end();
            throw e;
        }
    }

    /** A flow that gets one datagram at a time mostly skips the second read, which would find nothing. */
    @Override
    public void ready() {
        if (singleReadsLeft > 0) {
            singleReadsLeft--;
            var _ = receive(1);
        } else {
            int received = receive(MAX_BURST);
            singleReadsLeft = received == 1 ? SINGLE_READS : 0;
            if (received == MAX_BURST && !hasSeenBurst) { // Most flows carry one request, and need no larger buffer.
                hasSeenBurst = true;
                ReceiveBuffers.enlarge(channel);
            }
        }
    }

    /** Forwards at most the given number of replies, and returns their number. */
    private int receive(int most) {
        int offset = WorkloadOutput.dataOffset(flow);
        int received = 0;
        try {
            for (; received < most; received++) {
                ByteBuffer into = sockets.buffer().position(offset);
                if (channel.receive(into) == null) {
                    break;
                }
                hasReply = true;
                client.flows().onReply(flow);
                lastUsed = sockets.now();
                toWorkload.reply(flow, sockets.bufferMemory(), into.position() - offset);
            }
        } catch (PortUnreachableException e) {
            sendPortUnreachable();
        } catch (IOException e) {
            toWorkload.accept(Unreachable.HOST.error(flow, IpProtocol.UDP, LENGTH_IN_QUOTE));
        }
        return received;
    }

    private void sendPortUnreachable() {
        toWorkload.accept(Unreachable.PORT.error(flow, IpProtocol.UDP, LENGTH_IN_QUOTE));
    }

    @Override
    public boolean isInUse() {
        long idle = sockets.now() - lastUsed;
        return (!hasReply && idle < REPLY_TIME) || Evictions.isInUse(lastUsed - opened, idle);
    }

    @Override
    public void sweep(long nowNanos) {
        // A resolver uses a new port for each query, so a flow to a name server is soon finished.
        boolean isConversation = hasReply && flow.targetPort() != NameAnswer.PORT;
        if (nowNanos - lastUsed > (isConversation ? REPLIED_TIMEOUT : UNREPLIED_TIMEOUT)) {
            end();
        }
    }

    @Override
    public void end() {
        if (client.flows().remove(flow, this)) {
            budget.release(MEMORY);
        }
        try {
            channel.close();
        } catch (IOException e) {
            // Ignored: the socket is unusable even if closing it fails.
        }
    }
}
