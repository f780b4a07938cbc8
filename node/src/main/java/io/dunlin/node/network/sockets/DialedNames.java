package io.dunlin.node.network.sockets;

import io.dunlin.common.log.PrintableText;
import io.dunlin.node.Problem;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.network.services.ServiceCatalog;
import io.dunlin.node.state.services.AddressHolders;
import io.dunlin.node.state.services.NameInNetwork;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Compares the host name that a program has dialed with the holder of the address. A program may keep a resolved
 * address for long, or get it from the host's resolver. Thread-safe, and lock-free except for {@link #problems}.
 */
public final class DialedNames {
    private static final String TASKS = "tasks.";

    /** How long the health report lists an overlap after a connection has failed because of it. */
    private static final Duration OVERLAP_LISTED = Duration.ofMinutes(10);

    private final NetworkState network;
    private final ServiceCatalog services;
    private final AddressHolders holders;
    private final LongSupplier nanoClock;

    private volatile @Nullable Overlap lastOverlap;

    private record Overlap(IpAddress address, String detail, long atNanos) {}

    public DialedNames(NetworkState network, ServiceCatalog services, AddressHolders holders, LongSupplier nanoClock) {
        this.network = network;
        this.services = services;
        this.holders = holders;
        this.nanoClock = nanoClock;
    }

    boolean hasLost(String host, IpAddress address) {
        List<NameInNetwork> readings = readingsOf(host);
        return readings.stream().anyMatch(name -> holders.hasHeld(name, address))
                ? readings.stream().anyMatch(name -> holders.hasLost(name, address))
                : holders.hasLost(firstLabelOf(host), address);
    }

    /** Explains a failed connection if the name is not the network's, but its address is. */
    Optional<String> overlap(String host, IpAddress address) {
        Optional<Cidr> subnet = network.spec().subnetOf(address);
        if (subnet.isEmpty()
                || holders.hasHeld(firstLabelOf(host), address)
                || readingsOf(host).stream().anyMatch(name -> isOurs(name, address))) {
            return Optional.empty();
        }
        String detail = PrintableText.of(host) + " is not a name in network " + network.name() + ", but its address "
                + address + " overlaps that network's subnet " + subnet.get()
                + ": to reach such a host, create the network with another subnet";
        lastOverlap = new Overlap(address, detail, nanoClock.getAsLong());
        return Optional.of(detail);
    }

    private boolean isOurs(NameInNetwork name, IpAddress address) {
        return holders.hasHeld(name, address)
                || services.zone()
                        .flatMap(zone -> zone.addressesOf(name.lowerCase()))
                        .isPresent();
    }

    /** Returns the endpoints and services that a host name such as {@code tasks.web.backend} may stand for. */
    private List<NameInNetwork> readingsOf(String host) {
        String whole = without(host.toLowerCase(Locale.ROOT), ".");
        String unqualified = without(whole, "." + network.name().toLowerCase(Locale.ROOT));
        String service = unqualified.startsWith(TASKS) ? unqualified.substring(TASKS.length()) : unqualified;
        return List.of(new NameInNetwork(network.vni(), whole), new NameInNetwork(network.vni(), service));
    }

    /** Returns the workload that a name in another domain may stand for, such as {@code web.shop.svc.cluster.local}. */
    private NameInNetwork firstLabelOf(String host) {
        return NameInNetwork.of(network.vni(), host.split("\\.", 2)[0]);
    }

    private static String without(String name, String suffix) {
        return name.endsWith(suffix) ? name.substring(0, name.length() - suffix.length()) : name;
    }

    /** Reports a recent overlap. An outside name for a member's address may be deliberate, and is no problem. */
    public List<Problem> problems() {
        Overlap last = lastOverlap;
        return last != null
                        && nanoClock.getAsLong() - last.atNanos() < OVERLAP_LISTED.toNanos()
                        && network.isUnassigned(last.address())
                ? List.of(new Problem(Problem.ERROR, "subnet of network " + network.name(), last.detail()))
                : List.of();
    }
}
