package io.dunlin.engine.spec.fields;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.json.Json;
import io.dunlin.node.PortOptions;
import io.dunlin.node.PublishedPort;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.vxlan.wire.IpProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Translates published ports. A specification does not show a port number that the managers have assigned, and an
 * update that omits the number keeps it.
 */
public final class PortFields implements Subject {
    private static final String PORTS = "/EndpointSpec/Ports";

    /** The annotation that lists the targets for which the client has requested no number, such as "80/tcp". */
    private static final String ASSIGNED = "docker.assigned-ports";

    private static final int FIRST_ASSIGNED = 30_000;
    private static final int LAST_ASSIGNED = 32_767;

    @Override
    public void write(Rendering out) {
        ArrayNode ports = out.spec().withObjectProperty("EndpointSpec").putArray("Ports");
        requested(out.service()).forEach(port -> ports.add(json(port)));
    }

    /** Returns a port as Docker's {@code PortConfig}. */
    public static ObjectNode json(PublishedPort port) {
        ObjectNode json = Json.object().put("Protocol", port.protocolName()).put("TargetPort", port.target());
        if (port.published() != 0) {
            json.put("PublishedPort", port.published());
        }
        return json.put("PublishMode", port.isOnHost() ? "host" : "ingress");
    }

    /** Returns a service's ports without the numbers that the managers have assigned. */
    static List<PublishedPort> requested(ServiceDefinition service) {
        List<String> assigned =
                List.of(service.annotations().getOrDefault(ASSIGNED, "").split(",", -1));
        return service.published().stream()
                .map(port -> mayBeAssigned(port) && assigned.contains(target(port)) ? port.at(0) : port)
                .toList();
    }

    private static boolean mayBeAssigned(PublishedPort port) {
        return !port.isOnHost() && port.published() >= FIRST_ASSIGNED && port.published() <= LAST_ASSIGNED;
    }

    private static String target(PublishedPort port) {
        return port.target() + "/" + port.protocolName();
    }

    @Override
    public void read(Draft draft) {
        var labels = new PortLabels(draft.written(LabelFields.LABELS));
        if (!draft.isChanged(PORTS) && labels.hasSameSettings(new PortLabels(draft.shown(LabelFields.LABELS)))) {
            return;
        }
        var plain = new ArrayList<PublishedPort>();
        draft.read(PORTS, ports -> ports.forEach(port -> plain.add(parse(port))));
        List<PublishedPort> ports = plain.stream().map(labels::applyTo).toList();
        for (String key : labels.unused()) {
            // A label that was valid must not prevent the removal of its port.
            if (!draft.shown(LabelFields.LABELS).has(key)) {
                throw new IllegalArgumentException(
                        "label " + key + " applies to no published port: expected a"
                                + " published number, or target-PORT for a port without one; only address applies to UDP and SCTP");
            }
            draft.warn(LabelFields.LABELS, "has " + key + ", which applies to no published port");
        }
        var annotations = new TreeMap<>(draft.service().annotations());
        annotations.put(
                ASSIGNED,
                ports.stream()
                        .filter(PortFields::needsNumber)
                        .map(PortFields::target)
                        .collect(Collectors.joining(",")));
        annotations.remove(ASSIGNED, "");
        draft.change(service ->
                service.published(keepNumbers(ports, service.published())).annotations(annotations));
    }

    private static PublishedPort parse(JsonNode port) {
        int protocol = switch (port.path("Protocol").asText()) {
            case "udp" -> IpProtocol.UDP;
            case "sctp" -> IpProtocol.SCTP;
            default -> IpProtocol.TCP;
        };
        return new PublishedPort(
                protocol,
                null,
                Draft.count(port.path("PublishedPort")),
                Draft.count(port.path("TargetPort")),
                port.path("PublishMode").asText().equals("host"),
                PortOptions.DEFAULT);
    }

    private static boolean needsNumber(PublishedPort port) {
        return port.published() == 0 && !port.isOnHost();
    }

    private static List<PublishedPort> keepNumbers(List<PublishedPort> ports, List<PublishedPort> before) {
        var available = new ArrayList<>(before);
        available.removeIf(old -> !mayBeAssigned(old)
                || ports.stream()
                        .anyMatch(port -> port.protocol() == old.protocol() && port.published() == old.published()));
        var numbered = new ArrayList<PublishedPort>();
        for (PublishedPort port : ports) {
            Optional<PublishedPort> kept = available.stream()
                    .filter(old ->
                            needsNumber(port) && old.protocol() == port.protocol() && old.target() == port.target())
                    .findFirst();
            kept.ifPresent(available::remove);
            numbered.add(kept.map(old -> port.at(old.published())).orElse(port));
        }
        return numbered;
    }
}
