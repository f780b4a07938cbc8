package io.dunlin.daemon.handlers;

import io.dunlin.node.OpenPort;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PublishedPort;
import java.util.List;
import java.util.stream.Stream;

/** Published ports as the host of a node has them: where it chooses their numbers itself, it has one for each backend. */
public record PortsHere(OverlayNode node) {
    /** The ports of a service, with the numbers that this host has chosen. */
    public List<PublishedPort> of(String network, String service, List<PublishedPort> published) {
        return published.stream()
                .flatMap(port -> port.published() == 0 ? numbered(network, service, port) : Stream.of(port))
                .toList();
    }

    private Stream<PublishedPort> numbered(String network, String service, PublishedPort port) {
        List<PublishedPort> chosen = node.networks().stream()
                .filter(each -> each.spec().name().equalsIgnoreCase(network))
                .flatMap(each -> each.ports().all().stream())
                .filter(open ->
                        open.service().equalsIgnoreCase(service) && open.port().equals(port))
                .map(OpenPort::numbers)
                .flatMap(List::stream)
                .map(port::at)
                .toList();
        return chosen.isEmpty() ? Stream.of(port) : chosen.stream();
    }
}
