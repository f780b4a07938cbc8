package io.dunlin.node;

import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.syntax.EndpointPairs;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Additional endpoint settings that are not part of {@link EndpointSpec}. Immutable; each setter returns a modified
 * copy. This class is not a record, so that options can be added without breaking compatibility.
 */
public final class EndpointOptions {
    /**
     * The default options: no egress gateway, no address reservation, no DNS interception, no labels, and a TUN device that the node
     * configures itself.
     */
    public static final EndpointOptions DEFAULT = new EndpointOptions(
            new Gateway(Use.NONE, false, null),
            null,
            null,
            false,
            false,
            new Pairs(Map.of(), Map.of()),
            Lifetime.NODE,
            false,
            new Device(false, 0, 0));

    private static final long MIN_RATE = 1_000;
    private static final long MAX_RATE = 1_000_000_000_000L;

    private final Gateway gateway;
    private final @Nullable String looseDevice;
    private final @Nullable String reservation;
    private final boolean interceptsAllDns;
    private final boolean isIsolated;
    private final Pairs pairs;
    private final Lifetime lifetime;
    private final boolean awaitsServices;
    private final Device device;

    private record Gateway(
            Use use, boolean reachesHost, @Nullable GatewayRules rules) {}

    private record Pairs(Map<String, String> labels, Map<String, String> metadata) {}

    private record Device(boolean isTap, long sendRate, long receiveRate) {}

    private enum Use {
        NONE,
        UNLESS_ROUTED,
        ALWAYS
    }

    private enum Lifetime {
        NODE,
        OUTLIVING,
        PERSISTENT
    }

    private EndpointOptions(
            Gateway gateway,
            @Nullable String looseDevice,
            @Nullable String reservation,
            boolean interceptsAllDns,
            boolean isIsolated,
            Pairs pairs,
            Lifetime lifetime,
            boolean awaitsServices,
            Device device) {
        this.gateway = gateway;
        this.looseDevice = looseDevice;
        this.reservation = reservation;
        this.interceptsAllDns = interceptsAllDns;
        this.isIsolated = isIsolated;
        this.pairs = pairs;
        this.lifetime = lifetime;
        this.awaitsServices = awaitsServices;
        this.device = device;
    }

    /**
     * Enables the egress gateway for the workload. When the workload sends TCP, UDP or ping traffic to an address
     * outside its networks, the node proxies that traffic through host sockets. Default routes are added to the
     * workload's namespace, and take precedence over existing ones. Use {@link NodeOptions#gateway(GatewayRules)} to restrict the
     * reachable addresses.
     */
    public EndpointOptions gateway() {
        return new EndpointOptions(
                new Gateway(Use.ALWAYS, reachesHost(), gateway.rules()),
                looseDevice,
                reservation,
                interceptsAllDns,
                isIsolated,
                pairs,
                lifetime,
                awaitsServices,
                device);
    }

    /** Like {@link #gateway()}, but a workload that already has a default route keeps using that route. */
    public EndpointOptions gatewayUnlessRouted() {
        return new EndpointOptions(
                new Gateway(Use.UNLESS_ROUTED, reachesHost(), gateway.rules()),
                looseDevice,
                reservation,
                interceptsAllDns,
                isIsolated,
                pairs,
                lifetime,
                awaitsServices,
                device);
    }

    /**
     * Lets the host's firewall decide which of the host's own ports the workload reaches through its gateway, as for a
     * container. The traffic arrives on a veth interface. Without this option, or if the node lacks the privileges for that
     * interface, {@link GatewayRules#openHostPort} decides.
     *
     * @since 0.8.0
     */
    public EndpointOptions reachingHost() {
        return new EndpointOptions(
                new Gateway(gateway.use(), true, gateway.rules()),
                looseDevice,
                reservation,
                interceptsAllDns,
                isIsolated,
                pairs,
                lifetime,
                awaitsServices,
                device);
    }

    /**
     * Returns whether the host's firewall decides which of the host's own ports the workload reaches.
     *
     * @since 0.8.0
     */
    public boolean reachesHost() {
        return gateway.reachesHost();
    }

    /**
     * Delegates device configuration to a container engine. The node creates the device in the node's own network
     * namespace and leaves it down, with no addresses or routes. The engine then moves the device to the namespace
     * given in the endpoint's specification, renames it and configures it.
     *
     * @param name the initial name of the device, 1 to 15 characters
     */
    public EndpointOptions looseDevice(String name) {
        return new EndpointOptions(
                gateway,
                Objects.requireNonNull(name),
                reservation,
                interceptsAllDns,
                isIsolated,
                pairs,
                lifetime,
                awaitsServices,
                device);
    }

    /**
     * Attaches the endpoint with the addresses that {@link OverlayNetwork#reserveAddresses} reserved under the given
     * name. They remain reserved after the endpoint is closed.
     */
    public EndpointOptions reservation(String name) {
        LegalName.check("reservation", name);
        return new EndpointOptions(
                gateway, looseDevice, name, interceptsAllDns, isIsolated, pairs, lifetime, awaitsServices, device);
    }

    /**
     * Intercepts all of the workload's DNS queries, regardless of their destination, and answers them as if they had
     * been sent to the gateway address. This is intended for workloads that use a container engine's embedded resolver,
     * which forwards queries to the host's DNS servers. The queries must leave through the endpoint's interface, so a
     * default route is added if the workload has none.
     */
    public EndpointOptions interceptAllDns() {
        return new EndpointOptions(
                gateway, looseDevice, reservation, true, isIsolated, pairs, lifetime, awaitsServices, device);
    }

    /**
     * Isolates the endpoint. It neither reaches nor resolves the other endpoints and the virtual IPs of its network, and
     * they do not reach it. Published ports, the egress gateway and the workload's other networks keep working.
     */
    public EndpointOptions isolated() {
        return new EndpointOptions(
                gateway, looseDevice, reservation, interceptsAllDns, true, pairs, lifetime, awaitsServices, device);
    }

    /**
     * Declares that the workload keeps running while its node restarts. Its device then stays in its namespace when the
     * node is closed or killed, with its routes and multicast memberships, so that its traffic takes no other way out.
     * The next node takes the device over when it attaches the workload with the same addresses. Closing the endpoint or
     * its network still deletes the device. This has no effect in the node's own network namespace. To keep the
     * workload's resolv.conf and its names too, use {@link #persistent}.
     *
     * <p>Such an endpoint is also attached several times faster, because its device is created inside the workload's
     * namespace. In return, it keeps that namespace alive until it is closed. The device is deleted within two seconds
     * after the namespace's path or process has gone, even if other processes remain in the namespace.
     */
    public EndpointOptions outlivingNode() {
        return new EndpointOptions(
                gateway,
                looseDevice,
                reservation,
                interceptsAllDns,
                isIsolated,
                pairs,
                isPersistent() ? lifetime : Lifetime.OUTLIVING,
                awaitsServices,
                device);
    }

    boolean outlivesNode() {
        return lifetime != Lifetime.NODE;
    }

    /**
     * Keeps the workload's device, addresses, routes and resolv.conf in place when the node is closed or killed.
     * Its packets are lost until the next node attaches the endpoint again and adopts the device, but
     * nothing becomes "unreachable". Closing the endpoint or its network still deletes the device, so close only the node before
     * a restart. Afterwards, call {@link OverlayNode#removeLeftovers}. Until then, an adopted backend accepts
     * connections only once its service has been declared on some node, or its access rules are known. A node that is closed with a persistent endpoint does
     * not leave its cluster, so its peers keep its routes and names, and report it as failed unless it returns.
     *
     * <p>The endpoint needs a {@linkplain EndpointSpec#namespace namespace} or a {@linkplain EndpointSpec#pid process},
     * and cannot have a {@linkplain #looseDevice(String) loose device}. This option implies {@link #outlivingNode}.
     *
     * @since 0.7.0
     */
    public EndpointOptions persistent() {
        return new EndpointOptions(
                gateway,
                looseDevice,
                reservation,
                interceptsAllDns,
                isIsolated,
                pairs,
                Lifetime.PERSISTENT,
                awaitsServices,
                device);
    }

    /**
     * Returns whether the workload's device stays in place while the node restarts.
     *
     * @since 0.7.0
     */
    public boolean isPersistent() {
        return lifetime == Lifetime.PERSISTENT;
    }

    /**
     * Declares that the endpoint's services, and therefore its access rules, are not known yet. Until
     * {@link NetworkServices#confirm} is called, it receives only the replies to its own flows. Other packets are dropped
     * without an answer, so TCP retransmits them. This has no effect on an endpoint whose services have been
     * {@linkplain NetworkServices#expect declared}.
     *
     * @since 0.8.0
     */
    public EndpointOptions awaitingServices() {
        return new EndpointOptions(
                gateway, looseDevice, reservation, interceptsAllDns, isIsolated, pairs, lifetime, true, device);
    }

    /**
     * Returns whether the endpoint accepts nothing until its services are confirmed.
     *
     * @since 0.8.0
     */
    public boolean awaitsServices() {
        return awaitsServices;
    }

    /**
     * Gives the workload a TAP device instead of a TUN device, for programs that derive an ID from their MAC address. That
     * address is 02:42 followed by the last four bytes of the endpoint's first IP address. The device still carries only
     * IP, and has ARP turned off. A device that is taken over from an earlier node keeps its type. This has no effect on an
     * in-memory endpoint.
     *
     * @since 0.8.0
     */
    public EndpointOptions tap() {
        return with(gateway, new Device(true, sendRate(), receiveRate()));
    }

    private EndpointOptions with(Gateway gateway, Device device) {
        return new EndpointOptions(
                gateway,
                looseDevice,
                reservation,
                interceptsAllDns,
                isIsolated,
                pairs,
                lifetime,
                awaitsServices,
                device);
    }

    /**
     * Returns whether a new device is a TAP device.
     *
     * @since 0.8.0
     */
    public boolean isTap() {
        return device.isTap();
    }

    /**
     * Narrows what the workload reaches through its {@linkplain #gateway() gateway}. A destination, or a port of the host, must
     * be allowed by these rules, by the {@linkplain NetworkOptions#egress(GatewayRules) network's} and by the node's. The rules
     * do not enable the gateway, and do not apply to the workload's other interfaces.
     *
     * @since 0.8.0
     */
    public EndpointOptions egress(GatewayRules rules) {
        return withEgress(Objects.requireNonNull(rules, "rules"));
    }

    /** Returns these options with other egress rules, or without any. */
    EndpointOptions withEgress(@Nullable GatewayRules rules) {
        return with(new Gateway(gateway.use(), reachesHost(), rules), device);
    }

    /**
     * Returns the endpoint's own egress rules, if it has any.
     *
     * @since 0.8.0
     */
    public Optional<GatewayRules> egress() {
        return Optional.ofNullable(gateway.rules());
    }

    /**
     * Limits the rate of all IP packets that the workload sends through this endpoint. The node enforces the limit, so the
     * workload cannot remove it. It allows a burst of 100 ms at that rate, then delays packets briefly, and drops the rest.
     *
     * @param bitsPerSecond from 1,000 to 10<sup>12</sup>, or 0 for no limit
     * @throws IllegalArgumentException if the rate is outside that range
     * @since 0.8.0
     */
    public EndpointOptions sendRate(long bitsPerSecond) {
        return with(gateway, new Device(isTap(), checkedRate("send", bitsPerSecond), receiveRate()));
    }

    /**
     * Returns the limit on what the workload sends, in bits per second, or 0 if there is none.
     *
     * @since 0.8.0
     */
    public long sendRate() {
        return device.sendRate();
    }

    /**
     * Like {@link #sendRate(long)}, for the packets that the workload receives.
     *
     * @since 0.8.0
     */
    public EndpointOptions receiveRate(long bitsPerSecond) {
        return with(gateway, new Device(isTap(), sendRate(), checkedRate("receive", bitsPerSecond)));
    }

    /**
     * Returns the limit on what the workload receives, in bits per second, or 0 if there is none.
     *
     * @since 0.8.0
     */
    public long receiveRate() {
        return device.receiveRate();
    }

    private static long checkedRate(String direction, long bitsPerSecond) {
        if (bitsPerSecond != 0 && (bitsPerSecond < MIN_RATE || bitsPerSecond > MAX_RATE)) {
            throw new IllegalArgumentException("invalid " + direction + " rate of " + bitsPerSecond
                    + " bit/s: expected " + MIN_RATE + " to " + MAX_RATE + ", or 0 for no limit");
        }
        return bitsPerSecond;
    }

    /**
     * Adds a label, or replaces its value. Labels are announced to all nodes, where access rules can match them and
     * servers can read them from a {@link Caller}. An endpoint has at most 16 labels, whose keys and values total at most
     * 512 bytes of UTF-8.
     *
     * @param key 1 to 128 letters, digits, dots, slashes, underscores or hyphens, starting with a letter or digit
     * @param value up to 255 bytes without control characters; may be empty
     * @throws IllegalArgumentException if the label is invalid, or exceeds a limit
     */
    public EndpointOptions label(String key, String value) {
        var all = new HashMap<>(labels());
        all.put(key, value);
        return labels(all);
    }

    /**
     * Replaces all labels.
     *
     * @throws IllegalArgumentException as for {@link #label}
     */
    public EndpointOptions labels(Map<String, String> labels) {
        return with(new Pairs(EndpointPairs.LABELS.checked(labels), metadata()));
    }

    /**
     * Sets the endpoint's first {@linkplain Endpoint#setMetadata metadata}, which is announced together with the endpoint.
     *
     * @throws IllegalArgumentException if an entry is invalid, or exceeds a limit
     * @since 0.9.0
     */
    public EndpointOptions metadata(Map<String, String> metadata) {
        return with(new Pairs(labels(), EndpointPairs.METADATA.checked(metadata)));
    }

    /**
     * Returns the endpoint's first metadata, as an immutable map.
     *
     * @since 0.9.0
     */
    public Map<String, String> metadata() {
        return pairs.metadata();
    }

    private EndpointOptions with(Pairs pairs) {
        return new EndpointOptions(
                gateway,
                looseDevice,
                reservation,
                interceptsAllDns,
                isIsolated,
                pairs,
                lifetime,
                awaitsServices,
                device);
    }

    /** Returns the endpoint's labels, as an immutable map. */
    public Map<String, String> labels() {
        return pairs.labels();
    }

    /** Returns whether the endpoint is isolated from the rest of its network. */
    public boolean isIsolated() {
        return isIsolated;
    }

    /** Returns whether the workload may use the node's egress gateway. */
    public boolean hasGateway() {
        return gateway.use() != Use.NONE;
    }

    /** Returns whether the workload's existing default route takes precedence over the egress gateway. */
    public boolean yieldsToRoutes() {
        return gateway.use() == Use.UNLESS_ROUTED;
    }

    /**
     * Returns the initial device name if device configuration is delegated to another program, or empty if the node
     * configures the device.
     */
    public Optional<String> looseDevice() {
        return Optional.ofNullable(looseDevice);
    }

    /**
     * Returns the name of the endpoint's address reservation, or empty if the addresses are allocated under the
     * endpoint's own name.
     */
    public Optional<String> reservation() {
        return Optional.ofNullable(reservation);
    }

    /** Returns whether all of the workload's DNS queries are intercepted, regardless of their destination. */
    public boolean interceptsAllDns() {
        return interceptsAllDns;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof EndpointOptions that
                && gateway.equals(that.gateway)
                && Objects.equals(looseDevice, that.looseDevice)
                && Objects.equals(reservation, that.reservation)
                && interceptsAllDns == that.interceptsAllDns
                && isIsolated == that.isIsolated
                && lifetime == that.lifetime
                && awaitsServices == that.awaitsServices
                && device.equals(that.device)
                && pairs.equals(that.pairs);
    }

    @Override
    public int hashCode() {
        return Objects.hash(
                gateway,
                looseDevice,
                reservation,
                interceptsAllDns,
                isIsolated,
                pairs,
                lifetime,
                awaitsServices,
                device);
    }

    @Override
    public String toString() {
        String text = switch (gateway.use()) {
            case NONE -> "no gateway";
            case UNLESS_ROUTED -> "gateway unless routed";
            case ALWAYS -> "gateway";
        };
        return text
                + (reachesHost() ? ", reaching its host" : "")
                + (looseDevice == null ? "" : ", loose device " + looseDevice)
                + (reservation == null ? "" : ", reservation " + reservation)
                + (interceptsAllDns ? ", answered anywhere" : "")
                + (isIsolated ? ", isolated" : "")
                + (lifetime == Lifetime.OUTLIVING ? ", outliving its node" : "")
                + (isPersistent() ? ", persistent" : "")
                + (awaitsServices ? ", awaiting its services" : "")
                + (isTap() ? ", TAP" : "")
                + egress().map(rules -> ", egress " + rules).orElse("")
                + (sendRate() == 0 ? "" : ", sending " + sendRate() + " bit/s")
                + (receiveRate() == 0 ? "" : ", receiving " + receiveRate() + " bit/s")
                + (labels().isEmpty() ? "" : ", labels " + new TreeMap<>(labels()))
                + (metadata().isEmpty() ? "" : ", metadata " + new TreeMap<>(metadata()));
    }
}
