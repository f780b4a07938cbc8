package io.dunlin.vxlan.io.linux.internal;

import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.io.linux.TunDevice;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a device configured in the kernel (docs/adr/0125). Not thread-safe, and the device must stay open during a call.
 * {@link #reconcile} takes these steps:
 *
 * <ol>
 *   <li>It enters the namespace that the device is in. A device that is down, or has been moved, is only reported.
 *   <li>It adds the addresses, the routes and the {@link ReplyRoutes}. The kernel refuses each one that exists, also if the
 *       workload has replaced it with its own. Nothing is ever listed, because a workload decides how long a list is.
 *   <li>It adds the default routes only if the kernel has flushed them, because the workload may delete them. A
 *       persistent device's {@linkplain TunAlias alias} tells the next process which ones were in effect.
 * </ol>
 */
public final class DeviceConfiguration {
    private static final long TUNGETDEVNETNS = 0x54e3; // _IO('T', 227), since Linux 5.2
    private static final Path THREAD_NAMESPACE = Path.of("/proc/thread-self/ns/net");

    /** The metric that the kernel gives to the route of an IPv6 address's subnet (IP6_RT_PRIO_ADDRCONF). */
    private static final int IPV6_SUBNET_METRIC = 256;

    private static final List<Cidr> MULTICAST_ROUTES =
            List.of(Cidr.parse("224.0.0.0/4"), Cidr.parse("255.255.255.255/32"));

    /**
     * What a device should have.
     *
     * @param namespace where the device is, for kernels that cannot tell
     * @param subnets each address with its subnet
     * @param routes further routes. Those with a prefix of 0 or 1 bits are default routes
     * @param multicastMetric the metric of the routes for IPv4 multicast and limited broadcast, or null for no such routes
     * @param isLoose whether another program has yet to move and configure the device
     */
    public record Desired(
            NetworkNamespace namespace,
            Map<IpAddress, Cidr> subnets,
            List<Cidr> routes,
            @Nullable Integer multicastMetric,
            boolean isLoose) {}

    /** What was wrong with a device, as text that completes "its device …". */
    public record Fault(Kind kind, String text) {
        public enum Kind {
            RESTORED,
            IMPAIRED,
            DOWN
        }
    }

    private record Location(Object namespace, int index) {}

    private interface Addition {
        /** Throws EEXIST if there is nothing to add. */
        void run() throws LinuxException;
    }

    private final TunDevice device;
    private final Desired desired;

    /** The default routes that were in effect when they were last seen, as {@link TunAlias#gateways}. */
    private final List<IpAddress> gateways = new ArrayList<>();

    /** The {@code NextHop.OUTSIDE_*} of each IP version whose default route a resumed device had before. */
    private final Set<IpAddress> inherited = new HashSet<>();

    // The results of the current call.
    private final List<String> restored = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    /** The namespace in which a loose device waits to be moved. */
    private @Nullable Object origin;

    /** Where the device was when it was first up. Whatever has its name elsewhere is not this class's to configure. */
    private @Nullable Location home;

    private boolean isConfigured;
    private boolean wantsReplyRoutes;
    private boolean hasReplyRoutes;

    public DeviceConfiguration(TunDevice device, Desired desired) {
        this.device = Objects.requireNonNull(device, "device");
        this.desired = Objects.requireNonNull(desired, "desired");
    }

    /** Makes the next {@link #reconcile} add the {@link ReplyRoutes}. */
    public void routeReplies() {
        wantsReplyRoutes = true;
    }

    /** Returns whether the device has reply routes or is to get them. A resumed device keeps those that it had. */
    public boolean routesReplies() {
        return wantsReplyRoutes;
    }

    /** Restores what the device has lost. Returns what was wrong with it, or empty if nothing was. */
    public Optional<Fault> reconcile() {
        int descriptor = openNamespace();
        try {
            return callIn(descriptor, () -> reconcileIn(identity(THREAD_NAMESPACE)));
        } catch (IOException e) {
            boolean isUnmoved = descriptor < 0 && desired.isLoose() && home == null;
            return isUnmoved ? Optional.empty() : fault(Fault.Kind.IMPAIRED, "cannot be checked: " + e.getMessage());
        }
    }

    /**
     * Runs a few system calls in the namespace that the device is in, even if that has lost its path.
     *
     * @since 0.9.0
     */
    public <T> T callInNamespace(Callable<T> code) throws IOException {
        return callIn(openNamespace(), code);
    }

    /** Returns a descriptor of the device's namespace, or a negative value if the kernel cannot tell. */
    private int openNamespace() {
        return FileCalls.ioctl(new CallState(), device.descriptor(), TUNGETDEVNETNS, MemorySegment.NULL);
    }

    /** Runs code in the result of {@link #openNamespace}, and closes that, because it would keep the namespace alive. */
    private <T> T callIn(int descriptor, Callable<T> code) throws IOException {
        if (descriptor < 0) {
            return desired.namespace().callBriefly(code);
        }
        try {
            Path path = Path.of("/proc/self/fd/" + descriptor);
            // A node that has devices only in its own namespace may lack the privileges for setns(2).
            boolean isCurrent = identity(path).equals(identity(THREAD_NAMESPACE));
            return (isCurrent ? NetworkNamespace.current() : NetworkNamespace.of(path)).callBriefly(code);
        } finally {
            FileCalls.close(descriptor);
        }
    }

    private static Object identity(Path namespace) throws IOException {
        return Objects.requireNonNull(
                Files.readAttributes(namespace, BasicFileAttributes.class).fileKey());
    }

    private static Optional<Fault> fault(Fault.Kind kind, String text) {
        return Optional.of(new Fault(kind, text));
    }

    private Optional<Fault> reconcileIn(Object namespace) throws LinuxException {
        String name = device.interfaceName();
        try (var netlink = NetlinkSocket.open()) {
            Link link = Link.named(netlink, name);
            var here = new Location(namespace, link.index());
            origin = origin == null ? namespace : origin;
            if (!link.isUp()) {
                return desired.isLoose() && home == null && namespace.equals(origin)
                        ? Optional.empty()
                        : fault(Fault.Kind.DOWN, "is down: run \"ip link set " + name + " up\" in its namespace");
            }
            if (home != null && !home.equals(here)) {
                return fault(Fault.Kind.IMPAIRED, "has been moved out of its namespace: attach the endpoint again");
            }
            // The program that has just set a loose device up may be about to add its addresses, and fails if they
            // exist.
            boolean mayBeUnfinished = desired.isLoose() && home == null;
            if (home == null) {
                gateways.addAll(TunAlias.gatewaysOf(link));
            }
            home = here;
            return restore(netlink, link, !mayBeUnfinished);
        }
    }

    private Optional<Fault> restore(NetlinkSocket netlink, Link link, boolean withAddresses) throws LinuxException {
        restored.clear();
        failures.clear();
        device.refreshMacAddress();
        if (link.usesArp()) {
            var _ = add("the flag NOARP", link::disableArp);
        }
        if (withAddresses) {
            desired.subnets().forEach((address, subnet) -> restoreAddress(link, address, subnet));
        }
        for (Cidr route : desired.routes()) {
            if (!isDefault(route)) {
                addRoute(link, route, 0);
            }
        }
        Integer metric = desired.multicastMetric();
        if (metric != null) {
            MULTICAST_ROUTES.forEach(route -> addRoute(link, route, metric));
        }
        restoreDefaultRoutes(netlink, link, NextHop.OUTSIDE_IPV4);
        restoreDefaultRoutes(netlink, link, NextHop.OUTSIDE_IPV6);
        recordGateways(link);
        restoreReplyRoutes(new ReplyRoutes(netlink, link));

        boolean hasLost = isConfigured && !restored.isEmpty();
        isConfigured = true;
        if (!failures.isEmpty()) {
            return fault(Fault.Kind.IMPAIRED, "cannot be configured: " + failures.getFirst());
        }
        return hasLost ? fault(Fault.Kind.RESTORED, "has lost " + restored.getFirst()) : Optional.empty();
    }

    private void restoreAddress(Link link, IpAddress address, Cidr subnet) {
        var _ = add("the address " + address, () -> link.addAddress(address, subnet.prefix()));
        addRoute(link, subnet, address.isIpv4() ? 0 : IPV6_SUBNET_METRIC);
    }

    private static boolean isDefault(Cidr route) {
        return route.prefix() <= 1;
    }

    /**
     * Restores one IP version's default routes if the kernel has flushed them while they were in effect, and the workload has
     * added none since. The kernel flushes a device's routes when it goes down or loses its address, and that also removes
     * the marker. A loose or resumed device may have its default route from another program, so it gets back the one that
     * it had.
     */
    private void restoreDefaultRoutes(NetlinkSocket netlink, Link link, IpAddress outside) throws LinuxException {
        List<Cidr> routes = desired.routes().stream()
                .filter(route -> isDefault(route) && route.base().isIpv4() == outside.isIpv4())
                .toList();
        boolean hasVersion = desired.subnets().keySet().stream().anyMatch(each -> each.isIpv4() == outside.isIpv4());
        IpAddress any = IpAddress.parse(outside.isIpv4() ? "0.0.0.0" : "::");
        Optional<IpAddress> before =
                gateways.stream().filter(each -> each.isIpv4() == any.isIpv4()).findFirst();
        if (!isConfigured
                && device.isResumed()
                && (before.isPresent() || NextHop.to(netlink, outside).index() == link.index())) {
            inherited.add(outside);
        }
        boolean isForeign = routes.isEmpty() && (desired.isLoose() || inherited.contains(outside)) && hasVersion;
        if (routes.isEmpty() && !isForeign) {
            return;
        }
        // The lookup comes first, so that a marker that still exists vouches for it.
        NextHop hop = NextHop.to(netlink, outside);
        boolean wasFlushed = add("its routes", () -> new ReplyRoutes(netlink, link).addMarker(outside));
        if (wasFlushed && before.isPresent()) {
            hop = NextHop.to(netlink, outside);
            if (isForeign && !hop.exists()) {
                IpAddress gateway = before.get().equals(any) ? null : before.get();
                var _ = add("its default route", () -> link.addRoute(any, 0, gateway));
            }
            for (Cidr route : routes) {
                if (route.prefix() == 1 || !hop.exists()) { // The halves are meant to override another default route.
                    addRoute(link, route, 0);
                }
            }
        } else {
            before.ifPresent(gateways::remove);
            if (hop.index() == link.index() && (isForeign || hop.gateway() == null)) {
                gateways.add(Objects.requireNonNullElse(hop.gateway(), any));
            }
        }
    }

    private void recordGateways(Link link) throws LinuxException {
        Optional<TunAlias> alias = TunAlias.parse(link.alias());
        if (alias.isPresent() && !Set.copyOf(alias.get().gateways()).equals(Set.copyOf(gateways))) {
            link.setAlias(alias.get().withGateways(List.copyOf(gateways)).toString());
        }
    }

    private void restoreReplyRoutes(ReplyRoutes replies) {
        try {
            if (!hasReplyRoutes && (wantsReplyRoutes || !isConfigured && device.isResumed())) {
                // The rules of an earlier interface or version are replaced.
                wantsReplyRoutes |= replies.remove(desired.subnets().keySet());
            }
            if (wantsReplyRoutes && replies.add(desired.subnets()) && hasReplyRoutes) {
                restored.add("its routing rules for replies");
            }
            hasReplyRoutes = wantsReplyRoutes;
        } catch (LinuxException e) {
            if (e.errno() == Errno.EOPNOTSUPP || e.errno() == Errno.EAFNOSUPPORT) { // This kernel has no rules.
                if (!wantsReplyRoutes) {
                    return;
                }
                wantsReplyRoutes = false;
            }
            failures.add(e.getMessage());
        }
    }

    private void addRoute(Link link, Cidr route, int metric) {
        var _ = add("the route to " + route, () -> link.addRoute(route.base(), route.prefix(), null, metric));
    }

    /** Returns whether something was missing, and has been added. A failure does not keep the rest from being restored. */
    private boolean add(String what, Addition addition) {
        try {
            addition.run();
            restored.add(what);
            return true;
        } catch (LinuxException e) {
            if (e.errno() != Errno.EEXIST) {
                failures.add(e.getMessage());
            }
            return false;
        }
    }
}
