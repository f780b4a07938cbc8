package io.dunlin.node.edge.gateway;

import io.dunlin.node.EndpointSpec;
import io.dunlin.vxlan.wire.Cidr;
import java.util.ArrayList;
import java.util.List;

/** Selects the default routes that send a workload's external traffic to the gateway. */
public final class DefaultRoutes {
    private static final List<Cidr> IPV4 = List.of(Cidr.parse("0.0.0.0/0"));
    private static final List<Cidr> IPV6 = List.of(Cidr.parse("::/0"));

    // Two /1 routes are more specific than an existing default route, so they override it without replacing it. The
    // default route applies again when they are removed.
    private static final List<Cidr> IPV4_HALVES = List.of(Cidr.parse("0.0.0.0/1"), Cidr.parse("128.0.0.0/1"));
    private static final List<Cidr> IPV6_HALVES = List.of(Cidr.parse("::/1"), Cidr.parse("8000::/1"));

    private DefaultRoutes() {}

    /**
     * Returns the default routes that still need to be added for an endpoint. Only the IP versions of the endpoint's
     * addresses are considered.
     *
     * @param keepsExistingDefault whether the workload's existing default route takes precedence
     * @param hasIpv4 whether the workload already has an IPv4 default route
     */
    public static List<Cidr> missing(
            EndpointSpec endpoint, boolean keepsExistingDefault, boolean hasIpv4, boolean hasIpv6) {
        var missing = new ArrayList<Cidr>();
        for (var address : endpoint.addresses()) {
            boolean isIpv4 = address.isIpv4();
            boolean isConfigured = endpoint.routes().stream()
                    .anyMatch(route -> route.prefix() == 0 && route.base().isIpv4() == isIpv4);
            boolean exists = isIpv4 ? hasIpv4 : hasIpv6;
            if (!isConfigured && !exists) {
                missing.addAll(isIpv4 ? IPV4 : IPV6);
            } else if (!isConfigured && !keepsExistingDefault) {
                missing.addAll(isIpv4 ? IPV4_HALVES : IPV6_HALVES);
            }
        }
        return missing;
    }
}
