package io.dunlin.kubernetes;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The members and Services at one moment, as one pod sees them. Immutable, and each lookup takes constant time. */
public final class ClusterView {
    public static final ClusterView EMPTY = of(List.of(), Map.of());

    /** Stands for all UDP ports of an address. */
    static final int UDP = 0;

    private final Map<InetAddress, Pod> members;
    private final Map<InetSocketAddress, ServicePort> services;
    private final Map<InetAddress, String> names;
    private final Map<InetSocketAddress, String> strictPorts;

    /** The maps must never change. The names are those of ClusterIPs, and of pods that are no members. */
    ClusterView(
            Map<InetAddress, Pod> members,
            Map<InetSocketAddress, ServicePort> services,
            Map<InetAddress, String> names,
            Map<InetSocketAddress, String> strictPorts) {
        this.strictPorts = strictPorts;
        this.members = members;
        this.services = services;
        this.names = names;
    }

    /** Returns a view of exactly these members and Services. Of two members with one address, the later is kept. */
    public static ClusterView of(Collection<Pod> members, Map<InetSocketAddress, ServicePort> services) {
        var byAddress = new LinkedHashMap<InetAddress, Pod>();
        var names = new HashMap<InetAddress, String>();
        for (Pod pod : members) {
            byAddress.put(pod.address(), pod);
        }
        services.forEach((address, port) -> names.put(address.getAddress(), "service " + port.name()));
        var strictPorts = new HashMap<InetSocketAddress, String>();
        services.forEach((address, port) -> {
            if (port.members().stream().anyMatch(Pod::isStrict)) {
                strictPorts.put(address, port.name());
                strictPorts.put(new InetSocketAddress(address.getAddress(), UDP), port.name());
            }
        });
        return new ClusterView(byAddress, new HashMap<>(services), names, strictPorts);
    }

    /** Returns the member at an address. If the address was reused, that is the pod that is not terminating. */
    public Optional<Pod> member(InetAddress address) {
        return Optional.ofNullable(members.get(address));
    }

    /** Returns every pod that {@link #member} can return. */
    public Collection<Pod> members() {
        return Collections.unmodifiableCollection(members.values());
    }

    /** Returns a TCP port of a ClusterIP, unless it is unknown where kube-proxy would send a connection to it. */
    public Optional<ServicePort> service(InetSocketAddress clusterIpAndPort) {
        return Optional.ofNullable(services.get(clusterIpAndPort));
    }

    /** Returns the name of the Service with a strict pod that has this TCP port, at any of its addresses. */
    public Optional<String> strictService(InetSocketAddress addressAndPort) {
        return Optional.ofNullable(strictPorts.get(addressAndPort));
    }

    /** Describes the strict pod that a datagram to an address could reach, as in {@code pod web-abc}. */
    public Optional<String> strictReceiver(InetAddress address) {
        return member(address)
                .filter(Pod::isStrict)
                .map(pod -> "pod " + pod.name())
                .or(() -> strictService(new InetSocketAddress(address, UDP)).map("a pod of service "::concat));
    }

    /** Names any listed pod or ClusterIP for a report, as in {@code pod web-abc.shop} or {@code service web.shop}. */
    public Optional<String> nameOf(InetAddress address) {
        return Optional.ofNullable(names.get(address))
                .or(() -> member(address).map(pod -> podName(pod.name(), pod.namespace())));
    }

    static String podName(String name, String namespace) {
        return "pod " + name + "." + namespace;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ClusterView view
                && members.equals(view.members)
                && services.equals(view.services)
                && names.equals(view.names)
                && strictPorts.equals(view.strictPorts);
    }

    @Override
    public int hashCode() {
        return 31 * members.hashCode() + services.hashCode();
    }

    @Override
    public String toString() {
        return members.size() + " members and " + services.size() + " Service ports";
    }
}
