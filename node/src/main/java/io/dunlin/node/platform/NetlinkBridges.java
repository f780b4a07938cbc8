package io.dunlin.node.platform;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.io.linux.internal.Errno;
import io.dunlin.vxlan.io.linux.internal.LinkEntry;
import io.dunlin.vxlan.io.linux.internal.LocalRoutes;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds guest bridges through netlink, which follows routing rules, and describes the calling thread's network namespace. */
final class NetlinkBridges extends GuestBridges {
    private static final PrintableLog LOG = PrintableLog.of(NetlinkBridges.class);
    private static final Set<String> VIRTUAL_CABLES = Set.of("veth", "netkit", "tun", "dummy");

    private final GuestBridges fallback;

    /** The names of guest bridges by interface index, and empty for other interfaces. */
    private final Map<Integer, Optional<String>> interfaces = new HashMap<>();

    /** @param fallback answers in a sandbox that refuses netlink */
    NetlinkBridges(GuestBridges fallback) {
        this.fallback = fallback;
    }

    @Override
    public Optional<Subnet> subnetOf(IpAddress address) throws IOException {
        try {
            Optional<Cidr> range = LocalRoutes.prefixOf(address).filter(prefix -> !isDefault(prefix));
            return range.isEmpty()
                    ? Optional.empty()
                    : guestBridge(LocalRoutes.interfaceOf(address)).map(name -> new Subnet(range.get(), name));
        } catch (LinuxException e) {
            LOG.debug("{}", e.getMessage());
            return switch (e.errno()) {
                case Errno.ENETUNREACH, Errno.EHOSTUNREACH -> Optional.empty();
                case Errno.EINTR -> throw e; // The bridge's ports keep changing, and sysfs may show another namespace.
                default -> fallback.subnetOf(address);
            };
        }
    }

    private Optional<String> guestBridge(int index) throws IOException {
        if (index != 0 && !interfaces.containsKey(index)) {
            LinkEntry link = LinkEntry.withIndex(index);
            boolean hasGuests = link.kind().equals("bridge") && isGuestBridge(link.name(), () -> portsOf(index));
            interfaces.put(index, hasGuests ? Optional.of(link.name()) : Optional.empty());
        }
        return interfaces.getOrDefault(index, Optional.empty());
    }

    private static List<Port> portsOf(int bridge) throws IOException {
        return LinkEntry.portsOf(bridge).stream()
                .map(port -> new Port(port.name(), VIRTUAL_CABLES.contains(port.kind())))
                .toList();
    }
}
