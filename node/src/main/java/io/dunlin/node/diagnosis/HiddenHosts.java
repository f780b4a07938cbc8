package io.dunlin.node.diagnosis;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.ipam.AddressPool;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.PeerStatus;
import io.dunlin.node.Problem;
import io.dunlin.node.nat.PeerStatuses;
import io.dunlin.node.network.AttachedNetwork;
import io.dunlin.node.network.NodeNetworks;
import io.dunlin.node.platform.HostRanges;
import io.dunlin.node.platform.HostSurvey;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.state.addresses.IpamAddresses;
import io.dunlin.vxlan.wire.Cidr;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reports each open network whose subnet overlaps an address, a route or a name server of this host, or the address of
 * another node. The network's workloads cannot reach the real hosts there, and other workloads answer in their place.
 * Thread-safe.
 */
public record HiddenHosts(
        NodeEnvironment env, HostSurvey survey, NodeNetworks networks, PeerStatuses peers, boolean isInSwarm)
        implements Supplier<List<Problem>> {
    private static final PrintableLog LOG = PrintableLog.of(HiddenHosts.class);

    /** A subnet with a shorter prefix mirrors the underlay on purpose, as that of a labeled pod does. */
    private static final int MIN_PREFIX = 8;

    private static final Cidr DEFAULT_POOL = IpamAddresses.cidr(AddressPool.DEFAULT.range());

    @Override
    public List<Problem> get() {
        return of(networks.snapshot());
    }

    /** Logs the problems of networks that have just been opened. */
    public void warnOf(List<AttachedNetwork> opened) {
        of(opened).forEach(problem -> LOG.warn("{}: {}", problem.subject(), problem.detail()));
    }

    private List<Problem> of(List<AttachedNetwork> open) {
        List<NetworkSpec> specs = open.stream()
                .map(network -> network.state().spec())
                .filter(spec -> spec.subnets().stream().allMatch(subnet -> subnet.prefix() >= MIN_PREFIX))
                .toList();
        if (specs.isEmpty() || !env.platform().hasRealAddresses()) {
            return List.of();
        }
        HostRanges host;
        try {
            host = survey.get().ranges();
        } catch (IOException e) {
            return List.of(new Problem(Problem.ERROR, "host routes", "cannot compare them with the subnets: " + e));
        }
        HostRanges nodes = otherNodes();
        var problems = new ArrayList<Problem>();
        for (NetworkSpec spec : specs) {
            for (Cidr subnet : spec.subnets()) {
                overlap(host, subnet)
                        .or(() -> nodes.overlap(subnet))
                        .ifPresent(overlap -> problems.add(new Problem(
                                Problem.ERROR,
                                "network " + spec.name() + " (" + subnet + ")",
                                overlap + ", so its workloads cannot reach the real hosts in that subnet:"
                                        + " create the network with another subnet")));
            }
        }
        return List.copyOf(problems);
    }

    /** Only a swarm's managers know its pools. Outside the default pool, a wider route may therefore cover a whole pool. */
    private Optional<String> overlap(HostRanges host, Cidr subnet) {
        return isInSwarm && !DEFAULT_POOL.overlaps(subnet) ? host.overlapWithin(subnet) : host.overlap(subnet);
    }

    /** An outbound-only node has no address that others could dial. */
    private HostRanges otherNodes() {
        List<HostRanges.Range> addresses = peers.all().stream()
                .filter(peer -> peer.state() != PeerStatus.State.FAILED && !peers.isOutboundOnly(peer.name()))
                .filter(peer -> !peer.path().vtep().toInetAddress().isLoopbackAddress())
                .map(peer -> HostRanges.Range.of(
                        peer.path().vtep(), "the address " + peer.path().vtep() + " of node " + peer.name()))
                .toList();
        return new HostRanges(addresses, List.of(), List.of());
    }
}
