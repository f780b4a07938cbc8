package io.dunlin.agent.patch;

import io.dunlin.tcp.sockets.SocketHost;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/** This JVM's endpoint on an overlay network, as the patches see it. Thread-safe, and no method blocks. */
public interface Overlay {
    /** An address of the endpoint, with the prefix length of its subnet. */
    record Address(InetAddress address, int prefixLength) {}

    /** Returns the endpoint's TCP and UDP stack. */
    SocketHost sockets();

    /** Returns the endpoint's name, which becomes the JVM's host name. */
    String name();

    /** Returns the endpoint's addresses: at least one, and always the same. */
    List<Address> addresses();

    /** Returns the size in bytes of the largest IP packet on the overlay. */
    int mtu();

    /** Returns whether a listener on the wildcard address also accepts connections on the host. */
    boolean listensOnHost();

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
