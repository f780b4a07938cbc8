package io.dunlin.node.edge.mesh;

import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.node.edge.host.ReceiveBuffers;
import io.dunlin.node.edge.host.TaskLane;
import io.dunlin.vxlan.errors.SocketError;
import java.io.IOException;
import java.net.BindException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import org.jspecify.annotations.Nullable;

/** A {@link PortSocket} backed by a kernel UDP socket. */
record UdpPortSocket(HostSockets sockets, DatagramChannel channel, int number) implements PortSocket {
    static @Nullable UdpPortSocket open(
            HostSockets sockets, TaskLane lane, InetAddress address, int number, EventLoop.Handler owner)
            throws IOException {
        DatagramChannel channel = DatagramChannel.open(
                address instanceof Inet4Address ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6);
        try {
            channel.bind(new InetSocketAddress(address, number));
            ReceiveBuffers.enlarge(channel);
            int chosen = ((InetSocketAddress) channel.getLocalAddress()).getPort();
            var _ = sockets.register(channel, SelectionKey.OP_READ, lane, owner);
            return new UdpPortSocket(sockets, channel, chosen);
        } catch (BindException e) {
            channel.close();
            if (SocketError.EADDRNOTAVAIL.isCauseOf(e)) {
                return null;
            }
            throw e;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public @Nullable InetSocketAddress receive(ByteBuffer into) throws IOException {
        var from = (InetSocketAddress) channel.receive(into);
        into.flip();
        return from;
    }

    @Override
    public void send(ByteBuffer data, InetSocketAddress client) throws IOException {
        var _ = channel.send(data, client);
    }

    @Override
    public boolean indicatesEstablished(ByteBuffer reply) {
        return true;
    }

    @Override
    public boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void close() throws IOException {
        sockets.unbind(channel);
    }
}
