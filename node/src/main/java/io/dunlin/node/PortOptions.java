package io.dunlin.node;

import io.dunlin.node.syntax.PortOptionsParser;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Controls which client address the backends of a published TCP port see.
 *
 * @param proxy the version of the PROXY protocol header that is sent to a backend before the client's data
 * @param snat whether the node connects to backends from its own address in the network (source NAT). If false, it
 *     preserves the client's address where possible
 * @param balancers the address ranges of trusted load balancers in front of the port. Each connection from them must
 *     start with a PROXY protocol header that identifies the client
 */
public record PortOptions(Proxy proxy, boolean snat, List<Cidr> balancers) {
    /** The defaults: backends see the client's own address, and clients connect to the port directly. */
    public static final PortOptions DEFAULT = new PortOptions(Proxy.NONE, false, List.of());

    /**
     * The maximum number of trusted load balancer address ranges per published port. The limit bounds the state that
     * the swarm managers store for each port.
     */
    public static final int MAX_BALANCERS = 32;

    /** A version of the PROXY protocol. */
    public enum Proxy {
        /** No header is sent. */
        NONE,
        /** PROXY protocol version 1, which uses a text header. */
        V1,
        /** PROXY protocol version 2, which uses a binary header. */
        V2
    }

    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public PortOptions {
        balancers = List.copyOf(balancers);
        if (balancers.size() > MAX_BALANCERS) {
            throw new IllegalArgumentException(
                    "too many balancer ranges (" + balancers.size() + "): expected at most " + MAX_BALANCERS);
        }
    }

    /**
     * Parses the format produced by {@link #toString}.
     *
     * @throws IllegalArgumentException if a field or value is invalid
     */
    public static PortOptions parse(String text) {
        return PortOptionsParser.parse(text);
    }

    /**
     * Returns whether the address belongs to a trusted load balancer, whose connections must start with a PROXY
     * protocol header.
     */
    public boolean trusts(IpAddress address) {
        return balancers.stream().anyMatch(range -> range.contains(address));
    }

    /**
     * Returns the options in the long syntax of a {@linkplain PublishedPort#parse published port}, or an empty string
     * for {@link #DEFAULT}.
     */
    @Override
    public String toString() {
        var fields = new ArrayList<String>();
        if (proxy != Proxy.NONE) {
            fields.add("proxy=" + proxy.name().toLowerCase(Locale.ROOT));
        }
        if (snat) {
            fields.add("snat=true");
        }
        balancers.forEach(range -> fields.add("balancer=" + range));
        return String.join(",", fields);
    }
}
