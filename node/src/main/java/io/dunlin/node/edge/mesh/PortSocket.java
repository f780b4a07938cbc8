package io.dunlin.node.edge.mesh;

import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.node.edge.host.TaskLane;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The socket for a published UDP or SCTP port, bound to one host address. Confined to the {@link HostSockets} thread.
 */
interface PortSocket {
    /**
     * Opens a socket and registers a handler to be called when data arrives.
     *
     * @param number the port number, or 0 for an ephemeral port
     * @return the socket, or null if the address is not currently assigned to the host
     * @throws BindException if another process has bound the port, or binding it requires root
     */
    static @Nullable PortSocket open(
            HostSockets sockets,
            TaskLane lane,
            int protocol,
            InetAddress address,
            int number,
            EventLoop.Handler handler)
            throws IOException {
        return protocol == IpProtocol.SCTP
                ? SctpPortSocket.open(sockets, address, number, handler)
                : UdpPortSocket.open(sockets, lane, address, number, handler);
    }

    int number();

    /**
     * Receives the next datagram.
     *
     * @param into the buffer to fill, which is left ready for reading
     * @return the sender's address, or null if no datagram is pending
     */
    @Nullable
    InetSocketAddress receive(ByteBuffer into) throws IOException;

    void send(ByteBuffer data, InetSocketAddress client) throws IOException;

    /**
     * Returns whether a backend's reply shows that the flow is established. A reply alone is not proof, because the
     * backend may be responding to a packet with a spoofed source address.
     */
    boolean indicatesEstablished(ByteBuffer reply);

    /**
     * Checks that the host's configuration still allows this socket to serve clients.
     *
     * @throws IOException if the socket can no longer serve clients; the message gives the remedy
     */
    default void check() throws IOException {}

    boolean isOpen();

    void close() throws IOException;
}
