package io.dunlin.agent.patch;

import io.dunlin.agent.firewall.HostPolicy;
import io.dunlin.nio.routing.HostFirewall;
import io.dunlin.nio.routing.Routing;
import io.dunlin.tcp.sockets.internal.SocketStack;
import java.net.InetAddress;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import java.util.Optional;

/** This JVM's endpoint on an overlay network, as the patches see it. Thread-safe, and no method blocks. */
public interface Overlay {
    /** An address of the endpoint, with the prefix length of its subnet. */
    record Address(InetAddress address, int prefixLength) {}

    /** Returns the endpoint's TCP and UDP stack. */
    SocketStack sockets();

    /** Returns the endpoint's name, which becomes the JVM's host name. */
    String name();

    /** Returns the endpoint's addresses: at least one, and always the same. */
    List<Address> addresses();

    /** Returns the size in bytes of the largest IP packet on the overlay. */
    int mtu();

    /** Returns how the JVM uses the host's networks. */
    HostPolicy hostPolicy();

    /** Returns the firewall that applies that policy and the access rules. */
    HostFirewall firewall();

    /** Returns whether every listener on the wildcard address also listens on all addresses of the host. */
    default boolean listensOnHost() {
        return hostPolicy().wildcard() == HostFirewall.Exposure.ALL;
    }

    /** Returns the rules for the JVM's sockets, given the provider of the host's channels. */
    default Routing routing(SelectorProvider host) {
        return Routing.withHost(sockets(), host, this::contains, listensOnHost(), firewall());
    }

    /** Notes that JMX is about to listen on a port, which does not mean that the application can serve. */
    default void onManagementPort(int port) {}

    /** Returns whether the address is in one of the overlay's subnets. */
    boolean contains(InetAddress address);

    /**
     * Resolves a name on the overlay, without asking the host.
     *
     * @return empty if this is not an overlay name, so that the host must be asked; an empty list if it is an overlay
     *     name that currently has no addresses, for which the host must not be asked
     */
    Optional<List<InetAddress>> lookup(String name);

    /** Returns the name of the endpoint or service that has the address, without asking the host. */
    Optional<String> nameOf(InetAddress address);
}
