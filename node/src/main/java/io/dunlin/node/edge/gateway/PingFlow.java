package io.dunlin.node.edge.gateway;

import io.dunlin.node.edge.gateway.HostAccess.Way;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.io.linux.internal.EchoSocket;
import io.dunlin.vxlan.io.linux.internal.IcmpError;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpPacket;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.IcmpHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Forwards the echo requests that one ping of a workload sends to one external host. Confined to the {@link HostSockets}
 * thread.
 */
final class PingFlow implements DatagramFlows.Entry {
    /** Typical ping clients wait between one and a few seconds for a reply. */
    private static final long TIMEOUT = Duration.ofSeconds(10).toNanos();

    private static final long REPLY_TIME = Duration.ofSeconds(1).toNanos();

    /** Stands for the target's port in a {@link Flow}, so that no UDP flow has the same key. */
    private static final int NO_PORT = -1;

    /** The maximum number of replies to forward before yielding to other sockets. */
    private static final int MAX_BURST = 64;

    /** The heap usage of a flow including its socket, in bytes. */
    private static final int MEMORY = 1024;

    private static final int EACCES = 13; // errno(3)

    private final HostSockets sockets;
    private final BufferBudget budget;
    private final EgressPolicy policy;
    private final GatewayClient client;
    private final Flow flow;
    private final Consumer<IpPacket> toWorkload;
    private final EchoSocket socket;

    private byte[] lastHeader = {};
    private long lastSent;
    private boolean isAwaitingReply;
    private boolean isClosed;

    private PingFlow(
            HostSockets sockets,
            BufferBudget budget,
            EgressPolicy policy,
            GatewayClient client,
            Flow flow,
            Consumer<IpPacket> toWorkload,
            EchoSocket socket) {
        this.sockets = sockets;
        this.budget = budget;
        this.policy = policy;
        this.client = client;
        this.flow = flow;
        this.toWorkload = toWorkload;
        this.socket = socket;
    }

    /** Returns the flow of an echo request, which starts with its ICMP header. The identifier serves as the client's port. */
    static Flow flowOf(IpAddress workload, IpAddress host, byte[] request) {
        return new Flow(workload, IcmpHeader.identifier(Memory.of(request), 0), host, NO_PORT);
    }

    /** Sends an echo request from the flow's host socket, which is opened on first use. Returns false if it was refused. */
    static boolean send(
            HostSockets sockets,
            BufferBudget budget,
            Dialer dialer,
            EgressPolicy policy,
            GatewayClient client,
            Flow flow,
            byte[] request,
            boolean mayFragment,
            Consumer<IpPacket> toWorkload) {
        if (client.isDetached()) {
            return false;
        }
        try {
            if (client.flows().use(flow) instanceof PingFlow known) {
                known.send(request, mayFragment);
                return true;
            }
            Way way = dialer.wayFor(client, protocol(flow), flow, sockets.now());
            if (way == Way.REFUSED) {
                toWorkload.accept(error(Unreachable.PROHIBITED, flow, request));
            } else {
                client.flows().makeRoom();
                EchoSocket socket = sockets.openEgress(() -> dialer.openEcho(way, flow.target()));
                var opened = new PingFlow(sockets, budget, policy, client, flow, toWorkload, socket);
                opened.register();
                opened.send(request, mayFragment);
                return true;
            }
        } catch (IOException e) {
            boolean isForbidden = e instanceof LinuxException failure && failure.errno() == EACCES;
            toWorkload.accept(error(isForbidden ? Unreachable.PROHIBITED : Unreachable.HOST, flow, request));
        }
        return false;
    }

    private void register() throws IOException {
        boolean isWatched = false;
        try {
            sockets.register(socket, this);
            isWatched = true;
        } finally {
            if (!isWatched) {
                socket.close();
            }
        }
        if (!budget.tryReserveFlow(MEMORY)) {
            end();
            throw new IOException("cannot forward another ping: memory limit reached");
        }
        client.flows().add(flow, this);
    }

    private void send(byte[] request, boolean mayFragment) throws IOException {
        lastHeader = Arrays.copyOf(request, Unreachable.QUOTED);
        lastSent = sockets.now();
        isAwaitingReply = true;
        socket.send(request, mayFragment);
    }

    @Override
    public void ready() {
        try {
            for (int i = 0; i < MAX_BURST && !isClosed; i++) {
                byte[] reply = socket.receive();
                if (reply == null) {
                    passOnErrors();
                    return;
                }
                isAwaitingReply = false;
                client.flows().onReply(flow);
                Memory.of(reply).u16(IcmpHeader.REST, flow.clientPort()); // The host has used another identifier.
                toWorkload.accept(new IpPacket(flow.target(), flow.client(), protocol(flow), ByteBuffer.wrap(reply)));
            }
        } catch (IOException e) {
            toWorkload.accept(error(Unreachable.HOST, flow, lastHeader));
        }
    }

    private void passOnErrors() throws IOException {
        for (int i = 0; i < MAX_BURST; i++) {
            IcmpError error = socket.receiveError();
            if (error == null) {
                return;
            }
            IpAddress sender = error.sender();
            byte[] header = sender == null ? lastHeader : error.quoted().array();
            Memory.of(header).u16(IcmpHeader.REST, flow.clientPort());
            // A router's address may mean something else to the workload.
            if (sender == null
                    || policy.isOverlay(sender.high(), sender.low())
                    || !policy.allows(sender.high(), sender.low())) {
                sender = flow.target();
            }
            var request = new IpPacket(flow.client(), flow.target(), protocol(flow), ByteBuffer.wrap(header));
            toWorkload.accept(Unreachable.error(sender, error.type(), error.code(), error.rest(), request));
        }
    }

    private static IpPacket error(Unreachable code, Flow flow, byte[] request) {
        return code.error(flow.client(), flow.target(), protocol(flow), Arrays.copyOf(request, Unreachable.QUOTED));
    }

    static int protocol(Flow flow) {
        return flow.target().isIpv4() ? IpProtocol.ICMP : IpProtocol.ICMPV6;
    }

    @Override
    public boolean isInUse() {
        return isAwaitingReply && sockets.now() - lastSent < REPLY_TIME;
    }

    @Override
    public void sweep(long nowNanos) {
        if (nowNanos - lastSent > TIMEOUT) {
            end();
        }
    }

    @Override
    public void end() {
        isClosed = true;
        if (client.flows().remove(flow, this)) {
            budget.release(MEMORY);
        }
        sockets.release(socket, socket::close);
    }
}
