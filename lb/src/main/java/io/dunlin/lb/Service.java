package io.dunlin.lb;

import io.dunlin.common.text.Excerpt;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A named group of backends across which traffic is load balanced. Immutable; the modifier methods return a copy.
 *
 * @param network the network in which the service is available
 * @param name the name, which is unique in the network, ignoring case
 * @param mode whether clients connect to a virtual IP or directly to the backends
 * @param vips the virtual IPs, at most one per IP version; empty in mode {@link Mode#DNS_ROUND_ROBIN}
 * @param ports the ports exposed at the VIPs; if empty, every port is forwarded to the same port of a backend
 * @param strategy the load balancing strategy for new flows
 * @param prefersLocal whether new flows go to a healthy backend on the client's node, if there is one
 * @param timeouts the idle timeouts of the service's flows
 * @param backends the backends in any state, at most {@value #MAX_BACKENDS}
 */
public record Service(
        Vni network,
        String name,
        Mode mode,
        List<IpAddress> vips,
        List<ServicePort> ports,
        Strategy strategy,
        boolean prefersLocal,
        FlowTimeouts timeouts,
        List<Backend> backends) {
    public static final int MAX_BACKENDS = 4096;

    /** How clients reach a service. */
    public enum Mode {
        /** Clients connect to a virtual IP address, and the client's node translates each flow to a backend. */
        VIP,
        /** Clients connect directly to the backends. The service name resolves to their addresses in rotating order. */
        DNS_ROUND_ROBIN;

        /**
         * Parses {@code vip} or {@code dnsrr}.
         *
         * @throws IllegalArgumentException if the string is neither
         */
        public static Mode parse(String text) {
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "vip" -> VIP;
                case "dnsrr" -> DNS_ROUND_ROBIN;
                default ->
                    throw new IllegalArgumentException(
                            "unknown mode \"" + Excerpt.of(text) + "\": expected vip or dnsrr");
            };
        }

        /** Returns the string representation of this mode: {@code vip} or {@code dnsrr}. */
        public String text() {
            return switch (this) {
                case VIP -> "vip";
                case DNS_ROUND_ROBIN -> "dnsrr";
            };
        }
    }

    public Service {
        Objects.requireNonNull(network, "network");
        Objects.requireNonNull(mode, "mode");
        Objects.requireNonNull(strategy, "strategy");
        Objects.requireNonNull(timeouts, "timeouts");
        LegalName.check("service", name);
        vips = checkAddresses("service \"" + name + "\"", vips);
        ports = List.copyOf(ports);
        backends = List.copyOf(backends);
        if (mode == Mode.DNS_ROUND_ROBIN && !vips.isEmpty()) {
            throw new IllegalArgumentException("service \"" + name + "\" has VIPs " + vips
                    + " in DNS round robin mode: remove the VIPs or use VIP mode");
        }
        if (backends.size() > MAX_BACKENDS) {
            throw new IllegalArgumentException(
                    "service \"" + name + "\" has " + backends.size() + " backends: the maximum is " + MAX_BACKENDS);
        }
        Predicate<Backend> isDistinct = Backend.distinct();
        for (Backend backend : backends) {
            if (!isDistinct.test(backend)) {
                throw new IllegalArgumentException("service \"" + name + "\" has two backends \"" + backend.name()
                        + "\" on the same node or with the same addresses: use different names");
            }
        }
        var offered = new HashSet<Integer>();
        for (ServicePort port : ports) {
            if (!offered.add(port.protocol() << 16 | port.port())) {
                throw new IllegalArgumentException("service \"" + name + "\" lists port " + port.port()
                        + " twice for the same protocol: remove the duplicate");
            }
        }
    }

    /** Creates a service in VIP mode with all ports forwarded. It initially has no VIPs or backends. */
    public static Service named(Vni network, String name) {
        return new Service(
                network,
                name,
                Mode.VIP,
                List.of(),
                List.of(),
                Strategy.ROUND_ROBIN,
                false,
                FlowTimeouts.DEFAULT,
                List.of());
    }

    /** Returns a copy with an additional virtual IP address. */
    public Service vip(String address) {
        return new Service(
                network,
                name,
                mode,
                with(vips, IpAddress.parse(address)),
                ports,
                strategy,
                prefersLocal,
                timeouts,
                backends);
    }

    /** Returns a copy in DNS round robin mode: it has no VIPs, and its name resolves to the backends. */
    public Service dnsRoundRobin() {
        return new Service(
                network, name, Mode.DNS_ROUND_ROBIN, List.of(), ports, strategy, prefersLocal, timeouts, backends);
    }

    /**
     * Returns a copy that also exposes the given port. Once a service lists a port, it forwards only the listed ports.
     */
    public Service port(ServicePort port) {
        return new Service(network, name, mode, vips, with(ports, port), strategy, prefersLocal, timeouts, backends);
    }

    public Service strategy(Strategy strategy) {
        return new Service(network, name, mode, vips, ports, strategy, prefersLocal, timeouts, backends);
    }

    /** Returns a copy that sends new flows to a healthy backend on the client's node, if there is one. */
    public Service preferLocal() {
        return new Service(network, name, mode, vips, ports, strategy, true, timeouts, backends);
    }

    public Service timeouts(FlowTimeouts timeouts) {
        return new Service(network, name, mode, vips, ports, strategy, prefersLocal, timeouts, backends);
    }

    /** Returns a copy with these backends in place of the current ones. */
    public Service backends(List<Backend> backends) {
        return new Service(network, name, mode, vips, ports, strategy, prefersLocal, timeouts, backends);
    }

    /**
     * Returns a copy with the given backend added, replacing all backends of the same name. To keep backends that have
     * the same name on different nodes, use {@link #backends(List)}.
     */
    public Service backend(Backend backend) {
        var all = new ArrayList<>(backends);
        all.replaceAll(other -> other.name().equals(backend.name()) ? backend : other);
        return backends(all.contains(backend) ? all.stream().distinct().toList() : with(all, backend));
    }

    /** Returns a copy without the backends of the given name, if there are any. */
    public Service withoutBackend(String backend) {
        return backends(backends.stream().filter(b -> !b.name().equals(backend)).toList());
    }

    /** Returns the first backend with the given name, or null if there is none. */
    public @Nullable Backend backend(String backend) {
        for (Backend candidate : backends) {
            if (candidate.name().equals(backend)) {
                return candidate;
            }
        }
        return null;
    }

    /**
     * Returns whether the given backend port is a target port of this service, that is, whether VIP traffic is
     * forwarded to it.
     */
    public boolean isTarget(int protocol, int port) {
        for (int i = 0; i < ports.size(); i++) {
            if (ports.get(i).target() == port && ports.get(i).protocol() == protocol) {
                return true;
            }
        }
        return ports.isEmpty();
    }

    /** Returns the VIP of the given IP version, or null if there is none. */
    public @Nullable IpAddress vip(boolean ipv4) {
        return ofVersion(vips, ipv4);
    }

    /** Converts a name to lower case for use as a lookup key, because DNS names are case-insensitive (RFC 4343). */
    static String folded(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    static List<IpAddress> checkAddresses(String owner, List<IpAddress> addresses) {
        if (addresses.size() > 2
                || addresses.size() == 2
                        && addresses.get(0).isIpv4() == addresses.get(1).isIpv4()) {
            throw new IllegalArgumentException(
                    owner + " has addresses " + addresses + ": expected at most one of each IP version");
        }
        return List.copyOf(addresses);
    }

    static @Nullable IpAddress ofVersion(List<IpAddress> addresses, boolean ipv4) {
        for (int i = 0; i < addresses.size(); i++) {
            if (addresses.get(i).isIpv4() == ipv4) {
                return addresses.get(i);
            }
        }
        return null;
    }

    private static <T> List<T> with(List<T> list, T added) {
        var all = new ArrayList<>(list);
        all.add(added);
        return all;
    }
}
