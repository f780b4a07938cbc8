package io.dunlin.node.edge.mesh;

import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The published UDP ports of one network, by the local backends behind them. What such a backend sends from its own port to
 * an outside host leaves from the published port, so that a registrar sees the port at which the server can be called.
 * Confined to the {@link HostSockets} thread.
 */
public final class PublishedSenders {
    private final Map<Target, List<UdpPort>> ports = new HashMap<>();

    void add(Target backend, UdpPort port) {
        List<UdpPort> all = ports.computeIfAbsent(backend, _ -> new ArrayList<>());
        // Docker keeps the source port, so a port that is published under its own number comes first.
        all.add(port.number() == backend.port() ? 0 : all.size(), port);
    }

    void remove(Target backend, UdpPort port) {
        ports.computeIfPresent(backend, (_, all) -> all.remove(port) && all.isEmpty() ? null : all);
    }

    /** Sends a workload's datagram from its published port. Returns false if it has none that could get the replies. */
    public boolean send(IpAddress workload, int sourcePort, IpAddress host, int hostPort, byte[] data)
            throws IOException {
        if (ports.isEmpty()) {
            return false;
        }
        var backend = new Target(workload, sourcePort);
        for (UdpPort port : ports.getOrDefault(backend, List.of())) {
            if (port.sendFrom(backend, new InetSocketAddress(host.toInetAddress(), hostPort), data)) {
                return true;
            }
        }
        return false;
    }
}
