package io.dunlin.node.network.endpoints;

import io.dunlin.node.state.services.KernelSocket;
import io.dunlin.vxlan.wire.InternetChecksum;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.TcpHeader;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The TCP connections that a workload already has when it is attached, as after a restart of the node. Their relays and
 * flows are gone, so a program that only reads would wait forever. A probe makes the workload's kernel send an ACK,
 * which is answered with a RST exactly if the connection is lost (RFC 9293 section 3.5.1).
 */
public final class InheritedConnections {
    /** The pauses before the probes of translated connections. A service may still be unknown at the first. */
    private static final List<Duration> EARLY_PAUSES = List.of(Duration.ofSeconds(2), Duration.ofSeconds(13));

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
                .filter(socket -> socket.peerPort() != 0 && socket.state() != KernelSocket.TIME_WAIT)
                .filter(socket -> addresses.contains(socket.address()) && !addresses.contains(socket.peer()))
                .toList();
        listeningPorts = sockets.stream()
                .filter(socket -> socket.state() == KernelSocket.LISTEN)
                .map(KernelSocket::port)
                .collect(Collectors.toSet());
    }

    public boolean isEmpty() {
        return connections.isEmpty();
    }

    /**
     * Sends the probes, and returns after the last.
     *
     * @param isTranslated tests whether an address is a virtual IP, or is reached through the gateway
     */
    public void probe(Pause pause, Predicate<IpAddress> isTranslated, Consumer<byte[]> toWorkload) {
        try {
            for (Duration time : EARLY_PAUSES) {
                if (!pause.await(time)) {
                    return;
                }
                Set<IpAddress> translated = connections.stream()
                        .map(KernelSocket::peer)
                        .distinct()
                        .filter(isTranslated)
                        .collect(Collectors.toSet());
                connections.stream()
                        .filter(socket -> !listeningPorts.contains(socket.port()) && translated.contains(socket.peer()))
                        .forEach(socket -> toWorkload.accept(probeOf(socket)));
            }
            if (pause.await(LAST_PAUSE)) {
                connections.forEach(socket -> toWorkload.accept(probeOf(socket)));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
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
