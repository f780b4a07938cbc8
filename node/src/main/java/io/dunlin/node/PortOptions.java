package io.dunlin.node;

import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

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
    public static final int MOST_BALANCERS = 32;

    static final String BALANCER = "balancer";
    static final Set<String> FIELDS = Set.of("proxy", "snat", BALANCER);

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
        if (balancers.size() > MOST_BALANCERS) {
            throw new IllegalArgumentException(
                    "too many balancer ranges (" + balancers.size() + "): expected at most " + MOST_BALANCERS);
        }
    }

    /**
     * Parses the format produced by {@link #toString}.
     *
     * @throws IllegalArgumentException if a field or value is invalid
     */
    public static PortOptions parse(String text) {
        PortOptions options = DEFAULT;
        for (String field : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            String[] pair = field.split("=", 2);
            options = options.with(pair[0], pair.length < 2 ? "" : pair[1]);
        }
        return options;
    }

    /** Sets one option, or adds a load balancer range. */
    PortOptions with(String field, String value) {
        return switch (field) {
            case "proxy" -> new PortOptions(proxy(value), snat, balancers);
            case "snat" -> new PortOptions(proxy, isSet(value), balancers);
            case BALANCER -> {
                var more = new ArrayList<>(balancers);
                more.add(range(value));
                yield new PortOptions(proxy, snat, more);
            }
            default ->
                throw new IllegalArgumentException(
                        "invalid field \"" + field + "\": expected proxy=, snat= or balancer=");
        };
    }

    private static Proxy proxy(String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "v1" -> Proxy.V1;
            case "v2" -> Proxy.V2;
            default -> throw new IllegalArgumentException("invalid proxy " + value + ": expected v1 or v2");
        };
    }

    private static boolean isSet(String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException("invalid snat " + value + ": expected true or false");
        };
    }

    private static Cidr range(String value) {
        if (value.contains("/")) {
            return Cidr.parse(value);
        }
        IpAddress only = IpAddress.parse(value);
        return new Cidr(only, only.bits());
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
        balancers.forEach(range -> fields.add(BALANCER + "=" + range));
        return String.join(",", fields);
    }
}
