package io.dunlin.node.syntax;

import io.dunlin.common.text.Excerpt;
import io.dunlin.node.PortOptions;
import io.dunlin.node.PortOptions.Proxy;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.Locale;
import java.util.Set;

/** Parses the {@linkplain PortOptions options} in the long syntax of a published port. */
public final class PortOptionsParser {
    static final String BALANCER = "balancer";
    static final Set<String> FIELDS = Set.of("proxy", "snat", BALANCER);

    private PortOptionsParser() {}

    public static PortOptions parse(String text) {
        PortOptions options = PortOptions.DEFAULT;
        for (String field : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            String[] pair = field.split("=", 2);
            options = with(options, pair[0], pair.length < 2 ? "" : pair[1]);
        }
        return options;
    }

    /** Sets one option, or adds a load balancer range. */
    static PortOptions with(PortOptions options, String field, String value) {
        return switch (field) {
            case "proxy" -> new PortOptions(proxy(value), options.snat(), options.balancers());
            case "snat" -> new PortOptions(options.proxy(), isSet(value), options.balancers());
            case BALANCER -> {
                var more = new ArrayList<>(options.balancers());
                more.add(range(value));
                yield new PortOptions(options.proxy(), options.snat(), more);
            }
            default ->
                throw new IllegalArgumentException(
                        "invalid field \"" + Excerpt.of(field) + "\": expected proxy=, snat= or balancer=");
        };
    }

    private static Proxy proxy(String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "v1" -> Proxy.V1;
            case "v2" -> Proxy.V2;
            default -> throw new IllegalArgumentException("invalid proxy " + Excerpt.of(value) + ": expected v1 or v2");
        };
    }

    private static boolean isSet(String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default ->
                throw new IllegalArgumentException("invalid snat " + Excerpt.of(value) + ": expected true or false");
        };
    }

    /** Parses a subnet, or a single address. */
    static Cidr range(String value) {
        if (value.contains("/")) {
            return Cidr.parse(value);
        }
        IpAddress only = IpAddress.parse(value);
        return new Cidr(only, only.bits());
    }
}
