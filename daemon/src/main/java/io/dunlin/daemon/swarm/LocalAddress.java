package io.dunlin.daemon.swarm;

import io.dunlin.overlay.input.BadInput;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** An address of this host that other nodes may be able to reach, and the interface that has it. */
record LocalAddress(IpAddress address, String device) {
    /** The bridges that Docker and Podman create. Their addresses are the same on every host. */
    private static final Pattern CONTAINER_BRIDGE =
            Pattern.compile("docker0|docker_gwbridge|br-[0-9a-f]{12}|(cni-)?podman\\d+");

    /** Returns this host's addresses, except loopback and link-local ones. */
    static List<LocalAddress> all() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(each -> each.inetAddresses()
                            .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                            .map(address -> new LocalAddress(IpAddress.of(address), each.getName())))
                    .sorted(Comparator.comparing(LocalAddress::toString))
                    .toList();
        } catch (SocketException e) {
            return List.of(); // The JDK reports a host without interfaces in this way.
        }
    }

    /** Returns the entry of {@link #all} for an address. */
    static Optional<LocalAddress> of(IpAddress address) {
        return all().stream().filter(each -> each.address.equals(address)).findFirst();
    }

    /**
     * Returns the address to advertise if the user has specified none. Container bridges count only if the host has no
     * other address. The choice between IPv4 and IPv6 is made only within one interface, because nothing tells which of
     * two interfaces leads to the other nodes.
     *
     * @param routed the source address of the route to the swarm, if any, which decides between several candidates
     * @throws BadInput if there is no address, or more than one candidate
     */
    static IpAddress toAdvertise(List<LocalAddress> all, boolean prefersIpv4, Optional<IpAddress> routed) {
        if (all.isEmpty()) {
            throw new BadInput(
                    "this host has no address that other nodes could reach: specify one with --advertise-addr");
        }
        List<LocalAddress> external = all.stream()
                .filter(each -> !CONTAINER_BRIDGE.matcher(each.device).matches())
                .toList();
        List<LocalAddress> candidates = external.isEmpty() ? all : external;
        if (candidates.size() > 1
                && candidates.stream().map(LocalAddress::device).distinct().count() == 1) {
            candidates = candidates.stream()
                    .filter(each -> each.address.isIpv4() == prefersIpv4)
                    .toList();
        }
        if (candidates.size() != 1) {
            if (all.stream().anyMatch(each -> routed.equals(Optional.of(each.address)))) {
                return routed.orElseThrow();
            }
            throw new BadInput(
                    "this host has several addresses, so choose the one that other nodes can reach with --advertise-addr: "
                            + format(all));
        }
        return candidates.getFirst().address;
    }

    static String format(List<LocalAddress> addresses) {
        return addresses.stream().map(LocalAddress::toString).collect(Collectors.joining(", "));
    }

    @Override
    public String toString() {
        return address + " (" + device + ")";
    }
}
