package io.dunlin.node.network.endpoints;

import io.dunlin.node.state.services.KernelSocket;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The TCP connections that a workload already has when it is attached, as after a restart of the node. Their relays and
 * flows are gone, so a program that only reads would wait forever. A probe makes the workload's kernel send an ACK,
 * which is answered with a RST exactly if the connection is lost (RFC 9293 section 3.5.1).
 */
public final class InheritedConnections {
    /** The pause before the first probes of translated connections. */
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(2);

    /** The pause before they are probed again, because a service may still have been unknown. */
    private static final Duration SECOND_PAUSE = Duration.ofSeconds(13);

    /** The states that need no probe. A handshake has its own retransmissions, and would answer a probe with a RST. */
    private static final Set<Integer> UNPROBED =
            Set.of(KernelSocket.SYN_SENT, KernelSocket.SYN_RECEIVED, KernelSocket.TIME_WAIT);

    /**
     * The further pause before all connections are probed. One from another node's published port survives only if that
     * node sends first, which its keep-alive does within 75 s.
     */
    private static final Duration LAST_PAUSE = Duration.ofSeconds(75);

    private static final int HOP_LIMIT = 64;

    private final List<KernelSocket> connections;
    private final Set<Integer> listeningPorts;

    /** Waits, and returns whether the endpoint is still attached. */
    @FunctionalInterface
    public interface Pause {
        boolean await(Duration time) throws InterruptedException;
    }

    /** Selects the connections of an endpoint's addresses among the TCP sockets of its namespace. */
    public InheritedConnections(List<KernelSocket> sockets, List<IpAddress> addresses) {
        connections = sockets.stream()
                .filter(socket -> socket.peerPort() != 0 && !UNPROBED.contains(socket.state()))
                .filter(socket -> addresses.contains(socket.address()) && !addresses.contains(socket.peer()))
                .toList();
        listeningPorts = sockets.stream()
                .filter(socket -> socket.state() == KernelSocket.LISTEN)
                .map(KernelSocket::port)
                .collect(Collectors.toSet());
    }

    /**
     * Sends the probes, and returns after the last.
     *
     * @param listing is called after the first pause. A connection that has been opened since the attach is not harmed
     * @param isTranslated tests whether an address is a virtual IP, or is reached through the gateway
     */
    public static void probe(
            Supplier<InheritedConnections> listing,
            Pause pause,
            Predicate<IpAddress> isTranslated,
            Consumer<byte[]> toWorkload) {
        try {
            if (!pause.await(FIRST_PAUSE)) {
                return;
            }
            InheritedConnections found = listing.get();
            found.probeTranslated(isTranslated, toWorkload);
            if (found.connections.isEmpty() || !pause.await(SECOND_PAUSE)) {
                return;
            }
            found.probeTranslated(isTranslated, toWorkload);
            if (pause.await(LAST_PAUSE)) {
                found.connections.forEach(socket -> toWorkload.accept(probeOf(socket)));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void probeTranslated(Predicate<IpAddress> isTranslated, Consumer<byte[]> toWorkload) {
        Set<IpAddress> translated = connections.stream()
                .map(KernelSocket::peer)
                .distinct()
                .filter(isTranslated)
                .collect(Collectors.toSet());
        connections.stream()
                .filter(socket -> !listeningPorts.contains(socket.port()) && translated.contains(socket.peer()))
                .forEach(socket -> toWorkload.accept(probeOf(socket)));
    }

    /** Builds an ACK from the peer. Its numbers are zero, and so almost certainly outside the windows. */
    private static byte[] probeOf(KernelSocket socket) {
        Memory packet = Memory.of(new byte[IpHeader.length(socket.peer()) + TcpHeader.LENGTH]);
        int tcp =
                IpHeader.write(packet, 0, TcpHeader.LENGTH, HOP_LIMIT, IpProtocol.TCP, socket.peer(), socket.address());
        TcpHeader.write(packet, tcp, socket.peerPort(), socket.port(), 0, 0, TcpHeader.FLAG_ACK);
        long sum = InternetChecksum.pseudoHeader(packet, 0, IpProtocol.TCP, TcpHeader.LENGTH)
                + InternetChecksum.sum(packet, tcp, TcpHeader.LENGTH);
        TcpHeader.setChecksum(packet, tcp, InternetChecksum.finish(sum));
        return packet.toArray();
    }
}
