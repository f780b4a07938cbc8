package io.dunlin.node.state.services;

import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpStack;
import io.dunlin.tcp.TcpState;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the local ports of the TCP connections that a workload has opened. The data path tracks no flows of an endpoint
 * without rules, so it needs these ports to let the replies pass once the endpoint gets its first rule.
 */
public final class ClientPorts {
    private ClientPorts() {}

    /** Returns the ports of an in-process stack. The caller must hold the stack's lock. */
    public static Set<Integer> of(TcpStack stack) {
        return stack.connections().stream()
                .filter(connection -> connection.isOutgoing() && connection.state() != TcpState.TIME_WAIT)
                .map(TcpConnection::localPort)
                .filter(port -> !stack.isListening(port))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the ports that the given addresses use in the calling thread's network namespace. */
    public static Set<Integer> ofNamespace(List<IpAddress> addresses) throws IOException {
        return among(KernelSocket.read("tcp", _ -> true), addresses);
    }

    /** The kernel does not tell who opened a connection, so a port counts as a client's if nothing listens on it. */
    static Set<Integer> among(List<KernelSocket> sockets, List<IpAddress> addresses) {
        var connected = new HashSet<Integer>();
        var listening = new HashSet<Integer>();
        for (KernelSocket socket : sockets) {
            if (socket.state() == KernelSocket.LISTEN) {
                listening.add(socket.port());
            } else if (socket.state() != KernelSocket.TIME_WAIT && addresses.contains(socket.address())) {
                connected.add(socket.port());
            }
        }
        connected.removeAll(listening);
        return Set.copyOf(connected);
    }
}
