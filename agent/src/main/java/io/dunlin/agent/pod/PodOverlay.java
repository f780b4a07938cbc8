package io.dunlin.agent.pod;

import io.dunlin.agent.firewall.HostPolicy;
import io.dunlin.agent.patch.Overlay;
import io.dunlin.nio.routing.HostFirewall;
import io.dunlin.tcp.sockets.SocketHost;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Presents a pod to the patches. The overlay owns no address and no name, so only the {@link #firewall} leads to it. */
record PodOverlay(SocketHost sockets, String name, int mtu, PodFirewall firewall) implements Overlay {
    @Override
    public List<Address> addresses() {
        return List.of(
                new Address(firewall.address(), IpAddress.of(firewall.address()).bits()));
    }

    @Override
    public HostPolicy hostPolicy() {
        return new HostPolicy(false, HostFirewall.Exposure.ALL, Set.of());
    }

    @Override
    public boolean contains(InetAddress address) {
        return false;
    }

    @Override
    public Optional<List<InetAddress>> lookup(String host) {
        return Optional.empty();
    }

    @Override
    public Optional<String> nameOf(InetAddress address) {
        return Optional.empty();
    }
}
