package io.dunlin.node;

import io.dunlin.lb.FlowTimeouts;
import io.dunlin.lb.Service;
import io.dunlin.lb.ServicePort;
import io.dunlin.lb.Strategy;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The specification of a service: one name for a group of backends. Endpoints make themselves backends with
 * {@link EndpointSpec#service(String)}. Immutable; each setter returns a modified copy.
 *
 * @param name the service's name, unique within the network, ignoring case
 * @param mode whether clients connect to a virtual IP or directly to the backends (DNS round robin)
 * @param vips the virtual IPs from the network's subnets, at most one per IP version, sorted with IPv4 first. If empty
 *     in VIP mode, the node allocates one from each subnet
 * @param ports up to {@value #MAX_PORTS} ports, sorted by protocol (TCP first) and number; empty means all ports
 * @param strategy the load-balancing strategy that selects the backend of a new flow
 * @param prefersLocal whether a new flow stays on the client's node if that node has a healthy backend
 * @param timeouts the idle timeouts of flows, truncated to milliseconds
 * @param health the health check of the backends, or null if they are healthy as long as they are attached
 */
public record ServiceSpec(
        String name,
        Service.Mode mode,
        List<IpAddress> vips,
        List<ServicePort> ports,
        Strategy strategy,
        boolean prefersLocal,
        FlowTimeouts timeouts,
        @Nullable HealthCheck health) {
    /**
     * The maximum number of ports per service. The limit keeps the service's gossip announcement to a few hundred
     * bytes, so that it fits in one packet.
     */
    public static final int MAX_PORTS = 64;

    private static final Vni ANY = new Vni(1);

    private static final Comparator<IpAddress> IPV4_FIRST = Comparator.comparing(address -> !address.isIpv4());

    private static final Comparator<ServicePort> BY_PORT = Comparator.comparingInt(ServicePort::protocol)
            .thenComparingInt(ServicePort::port)
            .thenComparingInt(ServicePort::target);

    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public ServiceSpec {
        LegalName.check("service", name);
        vips = vips.stream().sorted(IPV4_FIRST).toList();
        ports = ports.stream().sorted(BY_PORT).toList();
        if (ports.size() > MAX_PORTS) {
            throw new IllegalArgumentException("service \"" + name + "\" exposes " + ports.size()
                    + " ports: expected at most " + MAX_PORTS + ", or none to expose all ports");
        }
        timeouts = toMillis(timeouts);
        var _ = new Service(
                // validates the remaining components
                ANY, name, mode, vips, ports, strategy, prefersLocal, timeouts, List.of());
    }

    private static FlowTimeouts toMillis(FlowTimeouts all) {
        return new FlowTimeouts(
                toMillis(all.established()),
                toMillis(all.opening()),
                toMillis(all.halfClosed()),
                toMillis(all.closed()),
                toMillis(all.udp()),
                toMillis(all.echo()));
    }

    private static Duration toMillis(Duration time) {
        return Duration.ofMillis(time.toMillis());
    }

    /** Returns a specification with the defaults: VIP mode, round robin and all ports. */
    public static ServiceSpec named(String name) {
        return new ServiceSpec(
                name, Service.Mode.VIP, List.of(), List.of(), Strategy.ROUND_ROBIN, false, FlowTimeouts.DEFAULT, null);
    }

    /** Adds a virtual IP. */
    public ServiceSpec vip(String address) {
        var all = new ArrayList<>(vips);
        all.add(IpAddress.parse(address));
        return new ServiceSpec(name, mode, all, ports, strategy, prefersLocal, timeouts, health);
    }

    /**
     * Selects DNS round-robin mode: the service has no virtual IP, and its name resolves to the addresses of its
     * backends.
     */
    public ServiceSpec dnsRoundRobin() {
        return new ServiceSpec(
                name, Service.Mode.DNS_ROUND_ROBIN, vips, ports, strategy, prefersLocal, timeouts, health);
    }

    /** Exposes a TCP port. If any ports are specified, the service exposes only those ports. */
    public ServiceSpec port(int port) {
        return port(ServicePort.tcp(port));
    }

    /** Exposes a port. If any ports are specified, the service exposes only those ports. */
    public ServiceSpec port(ServicePort port) {
        var all = new ArrayList<>(ports);
        all.add(port);
        return new ServiceSpec(name, mode, vips, all, strategy, prefersLocal, timeouts, health);
    }

    /** Sets the load-balancing strategy. */
    public ServiceSpec strategy(Strategy strategy) {
        return new ServiceSpec(name, mode, vips, ports, strategy, prefersLocal, timeouts, health);
    }

    /**
     * Enables local preference: a new flow is sent to a backend on the client's own node, if that node has a healthy
     * one.
     */
    public ServiceSpec preferLocal() {
        return new ServiceSpec(name, mode, vips, ports, strategy, true, timeouts, health);
    }

    /** Sets the idle timeouts of the service's flows. */
    public ServiceSpec timeouts(FlowTimeouts timeouts) {
        return new ServiceSpec(name, mode, vips, ports, strategy, prefersLocal, timeouts, health);
    }

    /**
     * Sets the health check that backends must pass to receive flows. If null, backends receive flows as long as they
     * are attached.
     */
    public ServiceSpec health(@Nullable HealthCheck health) {
        return new ServiceSpec(name, mode, vips, ports, strategy, prefersLocal, timeouts, health);
    }

    /**
     * Restricts who may call the service, with rules in the syntax of {@link AccessRule}. Call this after the other
     * setters.
     *
     * @throws IllegalArgumentException if a rule is invalid, or there are too many
     */
    public RestrictedServiceSpec allowFrom(String... rules) {
        return policy(AccessPolicy.allowFrom(rules));
    }

    /** Sets the policy that says who may call the service. Call this after the other setters. */
    public RestrictedServiceSpec policy(AccessPolicy policy) {
        return new RestrictedServiceSpec(this, policy);
    }
}
