package io.dunlin.tcp.sockets;

import java.net.BindException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import javax.net.ServerSocketFactory;
import javax.net.SocketFactory;

/**
 * The sockets of one endpoint, on TCP and UDP in user space. Thread-safe. A virtual thread that blocks on a socket does not
 * pin its carrier thread.
 */
public abstract class SocketHost implements AutoCloseable {
    /** Only Dunlin implements this class. */
    protected SocketHost() {}

    /** Resolves a host name on the overlay network. May block. */
    public abstract InetAddress resolve(String host) throws UnknownHostException;

    /** Returns a factory for sockets that connect through the overlay network. */
    public abstract SocketFactory socketFactory();

    /** Returns a factory for server sockets that listen on the overlay network. */
    public abstract ServerSocketFactory serverSocketFactory();

    /**
     * Opens a UDP socket.
     *
     * @param port the local port, or 0 for any free port
     * @throws BindException if the port is in use
     */
    public abstract OverlayDatagramSocket datagramSocket(int port) throws BindException;

    /**
     * Closes all TCP sockets gracefully, as a kernel does when a process exits. Listeners stop, every connection sends
     * its pending data and then a FIN, and further socket calls fail. Unlike a kernel, the stack discards unread and
     * later input instead of resetting the connection, so the pending data arrives even if the peer keeps sending.
     *
     * <p>This method does not block. Close the endpoint or the node afterwards, which waits for the data to arrive.
     */
    public abstract void closeConnections();

    /**
     * Closes all sockets immediately, without waiting for pending data or RSTs to be sent. For a graceful shutdown,
     * close the endpoint instead.
     */
    @Override
    public abstract void close();

    /** Returns whether this socket stack has been closed. */
    public abstract boolean isClosed();
}
