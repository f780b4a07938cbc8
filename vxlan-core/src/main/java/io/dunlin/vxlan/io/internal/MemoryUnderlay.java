package io.dunlin.vxlan.io.internal;

import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;

/**
 * An in-memory underlay for nodes in the same JVM, so that tests need no ports, privileges or host networking. A sent
 * datagram is placed directly in the receiver's queue. A full queue drops datagrams, as a network does. Thread-safe.
 */
public final class MemoryUnderlay {
    private final BiPredicate<InetAddress, InetAddress> passes;
    private final Map<InetSocketAddress, MemoryUdpSocket> sockets = new ConcurrentHashMap<>();

    /**
     * Creates an underlay with no sockets.
     *
     * @param passes a predicate that tests whether packets from a source address can currently reach a destination
     *     address
     */
    public MemoryUnderlay(BiPredicate<InetAddress, InetAddress> passes) {
        this.passes = Objects.requireNonNull(passes, "passes");
    }

    /**
     * Opens a socket. The local port number is also the destination port, unless a packet specifies another one.
     *
     * @throws IOException if the address and port are already in use
     */
    public UdpBatchSocket open(IpAddress address, int port) throws IOException {
        var local = new InetSocketAddress(address.toInetAddress(), port);
        var socket = new MemoryUdpSocket(this, address, local);
        if (sockets.putIfAbsent(local, socket) != null) {
            throw new IOException(
                    "another node is bound to " + address + " port " + port + ": give each node its own address");
        }
        return socket;
    }

    /** Delivers a datagram. Returns false if it was dropped because the receiver's queue is full. */
    boolean send(MemoryUdpSocket from, InetSocketAddress to, byte[] datagram) {
        MemoryUdpSocket receiver = sockets.get(to);
        return receiver == null
                || !passes.test(from.localAddress().getAddress(), to.getAddress())
                || receiver.offer(from.address(), from.localAddress().getPort(), datagram);
    }

    void closed(MemoryUdpSocket socket) {
        sockets.remove(socket.localAddress(), socket);
    }
}
