package io.dunlin.node.nat;

import io.dunlin.common.log.LogOnce;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.links.Link;
import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.node.packet.workers.DataPaths;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.function.Predicate;

/**
 * Keeps the data path listening on the {@link LocalAddresses}. Further sockets are opened only once a path needs them,
 * so that a node of an ordinary cluster leaves the port free at the host's other addresses. Not thread-safe.
 */
final class PathSockets {
    private static final PrintableLog LOG = PrintableLog.of(PathSockets.class);

    private final String name;
    private final IpAddress configured;
    private final DataPaths dataPaths;
    private final Predicate<IpAddress> isOverlay;
    private final LocalAddresses addresses;
    private final LogOnce warned = new LogOnce();

    private volatile List<IpAddress> listening;

    PathSockets(String name, IpAddress configured, DataPaths dataPaths, Predicate<IpAddress> isOverlay) {
        this.name = name;
        this.configured = configured;
        this.dataPaths = dataPaths;
        this.isOverlay = isOverlay;
        this.addresses = new LocalAddresses(configured, new HostRoutes(), isOverlay);
        this.listening = List.of(configured);
    }

    /** Returns whether the route to one of the home nodes has a new source address. */
    boolean hasRoamed(List<Link> homeLinks) {
        var routes = new HashMap<InetSocketAddress, IpAddress>();
        for (Link link : homeLinks) {
            if (!link.remoteAddress().isUnresolved()) {
                routes.put(
                        link.remoteAddress(), IpAddress.of(link.localAddress().getAddress()));
            }
        }
        addresses.watch(routes);
        return addresses.hasRoamed();
    }

    /** Opens and closes sockets to match the host's addresses. Returns whether anything changed. */
    boolean update() {
        List<IpAddress> wanted = addresses.list();
        List<IpAddress> before = listening;
        if (!wanted.equals(listening)
                && !listenOn(wanted)
                && !listening.getFirst().equals(wanted.getFirst())) {
            var _ = listenOn(wanted.subList(0, 1)); // The main address matters even if the other one is unavailable.
        }
        if (!before.getFirst().equals(listening.getFirst())) {
            LOG.info("node {}: its address has changed from {} to {}", name, before.getFirst(), listening.getFirst());
        }
        return !before.equals(listening);
    }

    private boolean listenOn(List<IpAddress> wanted) {
        try {
            dataPaths.setExtraAddresses(wanted.stream()
                    .filter(address -> !address.equals(configured))
                    .toList());
            listening = wanted;
            return true;
        } catch (IOException e) {
            if (warned.isNew(wanted.toString())) {
                LOG.warn("node {}: the data path cannot listen on all of {}: {}", name, wanted, e.getMessage());
            }
            return false;
        }
    }

    /** Returns whether a peer's candidate can be a host on this node's underlay. */
    boolean mayProbe(IpAddress candidate) {
        InetAddress address = candidate.toInetAddress();
        return !isOverlay.test(candidate)
                && !StandInAddress.is(candidate.high())
                && !address.isAnyLocalAddress()
                && !address.isMulticastAddress()
                && !address.isLinkLocalAddress()
                && address.isLoopbackAddress() == configured.toInetAddress().isLoopbackAddress();
    }

    /** Returns the main local address. Unlike the other methods, it may be called by any thread. */
    IpAddress current() {
        return listening.getFirst();
    }

    /** Returns the addresses other than the configured one at which the data path listens. */
    List<IpAddress> extra() {
        return listening.stream().filter(address -> !address.equals(configured)).toList();
    }

    /**
     * Returns the addresses at which peers may try to reach this node.
     *
     * @param advertised the addresses to list before the local ones
     */
    List<NextHop.Udp> candidates(List<IpAddress> advertised) {
        var all = new ArrayList<>(advertised);
        all.addAll(listening);
        return all.stream()
                .distinct()
                .map(address -> new NextHop.Udp(address, dataPaths.port()))
                .toList();
    }
}
