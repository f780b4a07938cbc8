package io.dunlin.vxlan.io.linux.internal;

import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.wire.Cidr;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/**
 * The routes that use a network interface. The kernel deletes them when the interface goes down, and does not restore
 * them when it comes back up ({@code fib_disable_ip} in net/ipv4/fib_frontend.c).
 *
 * @param device the name of the interface in the namespace
 */
public record InterfaceRoutes(NetworkNamespace namespace, String device, List<Cidr> routes) {
    public InterfaceRoutes {
        Objects.requireNonNull(namespace, "namespace");
        Objects.requireNonNull(device, "device");
        routes = List.copyOf(routes);
    }

    /**
     * Adds any missing routes. Adds nothing while the interface is down.
     *
     * @throws IOException if the namespace or interface does not exist, or the kernel rejects a route
     */
    public void restore() throws IOException {
        restore(0);
    }

    /**
     * Like {@link #restore()}, but gives the routes a metric, so that several interfaces can have routes to the same
     * destination.
     */
    public void restore(int metric) throws IOException {
        namespace.callBriefly(() -> {
            try (var netlink = NetlinkSocket.open()) {
                var link = Link.named(netlink, device);
                for (Cidr route : routes) {
                    restore(link, route, metric);
                }
            }
            return true;
        });
    }

    private static void restore(Link link, Cidr route, int metric) throws LinuxException {
        try {
            link.addRoute(route.base(), route.prefix(), null, metric);
        } catch (LinuxException e) {
            if (e.errno() != Errno.EEXIST && e.errno() != Errno.ENETDOWN) {
                throw e;
            }
        }
    }
}
