package io.dunlin.daemon.handlers.paths;

import io.dunlin.daemon.errors.Suggestion;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.ServiceStatus;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The nodes that the argument of {@code ping} refers to. The first of these that matches is used:
 * <ol>
 *   <li>The name or data-path address of a node.
 *   <li>The name, {@code NAME.NETWORK} or address of services and endpoints in the node's networks. A service refers to
 *       the nodes of its backends.
 * </ol>
 *
 * @param description what matched, such as {@code service web.backend}
 * @param nodes the names of the nodes, sorted
 */
record PingTarget(String description, List<String> nodes) {
    /** Something that can be named. Its network is empty if it is a node. */
    private record Candidate(String kind, String name, String network, List<IpAddress> addresses, List<String> nodes) {
        String fullName() {
            return network.isEmpty() ? name : name + "." + network;
        }

        boolean matches(String text, Optional<IpAddress> address) {
            return name.equalsIgnoreCase(text)
                    || fullName().equalsIgnoreCase(text)
                    || address.filter(addresses::contains).isPresent();
        }
    }

    /**
     * Resolves a name or an address.
     *
     * @throws BadInput if it refers to no node
     */
    static PingTarget resolve(OverlayNode node, String text) {
        List<Candidate> known = nodesOf(node);
        List<Candidate> found = matching(known, text);
        if (found.isEmpty()) {
            node.networks().forEach(network -> addWorkloads(known, node.name(), network));
            found = matching(known, text);
        }
        if (found.isEmpty()) {
            throw new BadInput("\"" + text + "\" is not a known node, or an endpoint or service in a network of node "
                    + node.name() + ": "
                    + Suggestion.of(text, known.stream().map(Candidate::name).toList())
                            .map(name -> "did you mean \"" + name + "\"?")
                            .orElse("\"overlay-node status\" lists them"));
        }
        String description = found.stream()
                .map(each -> each.kind() + " " + each.fullName())
                .distinct()
                .collect(Collectors.joining(", "));
        List<String> nodes = found.stream()
                .flatMap(each -> each.nodes().stream())
                .distinct()
                .sorted()
                .toList();
        if (nodes.isEmpty()) {
            throw new BadInput(description
                    + (found.getFirst().kind().equals("service")
                            ? " has no backends, so there is no node to ping"
                            : " is not on a node of the cluster: use ping(8) from a workload instead"));
        }
        return new PingTarget(description, nodes);
    }

    private static List<Candidate> matching(List<Candidate> known, String text) {
        Optional<IpAddress> address = address(text);
        return known.stream().filter(each -> each.matches(text, address)).toList();
    }

    static Optional<IpAddress> address(String text) {
        try {
            return Optional.of(IpAddress.parse(text));
        } catch (IllegalArgumentException _) {
            return Optional.empty(); // The text is a name.
        }
    }

    private static List<Candidate> nodesOf(OverlayNode node) {
        var nodes = new ArrayList<Candidate>();
        nodes.add(new Candidate("node", node.name(), "", List.of(node.dataPath()), List.of(node.name())));
        node.peers()
                .all()
                .forEach(peer -> nodes.add(new Candidate(
                        "node", peer.name(), "", List.of(peer.path().vtep()), List.of(peer.name()))));
        return nodes;
    }

    private static void addWorkloads(List<Candidate> known, String self, OverlayNetwork network) {
        String in = network.spec().name();
        for (ServiceStatus service : network.services().all()) {
            List<String> nodes = service.backends().stream()
                    .map(ServiceStatus.BackendStatus::node)
                    .toList();
            known.add(new Candidate(
                    "service", service.spec().name(), in, service.spec().vips(), nodes));
        }
        network.endpoints()
                .forEach(each -> known.add(new Candidate(
                        "endpoint", each.spec().name(), in, each.spec().addresses(), List.of(self))));
        network.peers()
                .all()
                .forEach(each ->
                        known.add(new Candidate("endpoint", each.name(), in, each.addresses(), List.of(each.node()))));
        network.remotes()
                .forEach(each -> known.add(new Candidate(
                        "static remote", each.spec().name(), in, each.spec().addresses(), List.of())));
    }
}
