package io.dunlin.daemon.handlers;

import io.dunlin.daemon.api.reply.WhoisReply;
import io.dunlin.daemon.api.request.CallerRequests.Whois;
import io.dunlin.daemon.handlers.plane.LocalServices;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Handles {@code whois}. A server may send one request for each connection, so no answer takes time proportional to the
 * number of endpoints.
 */
record WhoisHandler(OverlayNode node, LocalServices services) {
    /** Matches {@code IPV4:PORT}, {@code [IPV6]} and {@code [IPV6]:PORT}. */
    private static final Pattern WITH_PORT = Pattern.compile("(?<v4>[\\d.]+):\\d{1,5}|\\[(?<v6>[^]]+)](:\\d{1,5})?");

    WhoisReply whois(Whois request) {
        IpAddress address = parse(request.address());
        String name = request.network();
        List<OverlayNetwork> candidates = name == null ? node.networks() : List.of(services.network(name));
        List<OverlayNetwork> containing = candidates.stream()
                .filter(network -> network.spec().subnetOf(address).isPresent())
                .toList();
        if (containing.size() > 1) {
            throw new BadInput(address + " is in the subnets of several networks (" + names(containing)
                    + "): select one with --network");
        }
        if (containing.isEmpty()) {
            return WhoisReply.unknown(
                    address,
                    address + " is outside "
                            + (name == null ? "the networks of node " + node.name() : "network " + name)
                            + ": it may be a client of a published port, or an endpoint of another network, which only"
                            + " a node that is attached to that network knows");
        }
        OverlayNetwork network = containing.getFirst();
        return network.caller(address.toInetAddress())
                .map(caller -> WhoisReply.of(address, caller))
                .orElseGet(() -> WhoisReply.unknown(address, explain(network, address)));
    }

    private static String explain(OverlayNetwork network, IpAddress address) {
        String name = network.spec().name();
        if (network.gateways().contains(address)) {
            return address + " is the gateway address of network " + name;
        }
        return network.services()
                .zone()
                .flatMap(zone -> zone.nameOf(address))
                .map(owner -> address + " belongs to " + owner
                        + ", which is a virtual IP or an ingress endpoint, not a workload")
                .orElse("no endpoint of network " + name + " has the address " + address);
    }

    private static String names(List<OverlayNetwork> networks) {
        return networks.stream().map(network -> network.spec().name()).collect(Collectors.joining(", "));
    }

    private static IpAddress parse(String text) {
        Matcher matcher = WITH_PORT.matcher(text);
        try {
            return IpAddress.parse(matcher.matches() ? matcher.group(text.startsWith("[") ? "v6" : "v4") : text);
        } catch (IllegalArgumentException e) {
            throw new BadInput(
                    "invalid address \"" + text
                            + "\": expected an IP address with an optional port, such as 10.0.0.2 or [fd00::2]:49152",
                    e);
        }
    }
}
