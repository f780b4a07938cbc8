package io.dunlin.agent.pod;

import io.dunlin.agent.firewall.HostPolicy;
import io.dunlin.agent.patch.Overlay;
import io.dunlin.nio.routing.HostFirewall;
import io.dunlin.nio.routing.Routing;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetAddress;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Presents a pod to the patches. The overlay owns no address and no name, so only the {@link #firewall} leads to it. */
record PodOverlay(PodGate firewall) implements Overlay {
    @Override
    public Routing routing(SelectorProvider host) {
        return Routing.shared(host, firewall);
    }

    @Override
    public SocketStack sockets() {
        return firewall.sockets().orElseThrow();
    }

    /** A pod keeps its host name and its interfaces, so no patch asks for this. */
    @Override
    public String name() {
        throw new UnsupportedOperationException("a pod has no name on the overlay");
    }

    @Override
    public int mtu() {
        throw new UnsupportedOperationException("a pod has no interface on the overlay");
    }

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
