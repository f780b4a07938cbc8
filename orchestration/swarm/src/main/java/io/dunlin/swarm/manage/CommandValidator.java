package io.dunlin.swarm.manage;

import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.PublishedPort;
import io.dunlin.cluster.state.Request;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.swarm.overlay.FailureLog;
import io.dunlin.swarm.service.stored.ParsedService;
import io.dunlin.swarm.service.stored.ServiceCodec;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Validates a command before it is proposed to the Raft log, to ensure that every manager and worker can parse and
 * apply it. These checks cannot run during log replay, because that would change the meaning of logs written by earlier
 * releases.
 */
final class CommandValidator {
    private CommandValidator() {}

    /** Returns an error message if the command does not survive a serialization round trip, or empty if it does. */
    static Optional<String> unreadable(Command command) {
        var request = new Request("", 0, 0, 0, command);
        try {
            return Request.read(request.toBytes()).equals(request)
                    ? Optional.empty()
                    : Optional.of("the change contains text that is not valid Unicode, and cannot be stored");
        } catch (MalformedBytesException e) {
            return Optional.of("cannot parse the Raft log entry for this change: " + e.getMessage());
        }
    }

    /** Returns why the command must not be proposed in the given cluster state, or empty if it is valid. */
    static Optional<String> violation(ClusterState state, Command command) {
        return content(state, command).or(() -> StateSize.violation(state, command));
    }

    private static Optional<String> content(ClusterState state, Command command) {
        return switch (command) {
            case Command.CreateService create -> service(state, create.service());
            case Command.UpdateService update ->
                state.service(update.service()).flatMap(before -> service(state, update.applyTo(before)));
            case Command.CreateNetwork create ->
                TextRules.labels(Map.of(), create.network().ownLabels());
            case Command.CreateSecret create ->
                TextRules.labels(Map.of(), create.secret().labels());
            case Command.UpdateSecret update -> TextRules.labels(Map.of(), update.labels());
            case Command.CreateToken create ->
                TextRules.labels(Map.of(), create.token().scope().labels());
            case Command.SetNode set -> nodeLabels(state, set.node(), set.labels());
            case Command.UpdateNode update -> nodeLabels(state, update.node(), update.labels());
            default -> Optional.empty();
        };
    }

    private static Optional<String> nodeLabels(ClusterState state, String node, Map<String, String> labels) {
        return TextRules.labels(
                state.node(node).<Map<String, String>>map(NodeEntry::labels).orElse(Map.of()), labels);
    }

    /**
     * Returns an error message for a new label that is meant as access rules. Docker's API never stores the label that
     * it translates, so this one would silently leave the service open.
     */
    private static Optional<String> rulesAsLabel(Map<String, String> before, Map<String, String> after) {
        return after.keySet().stream()
                .filter(key -> key.matches("(?i)(io\\.)?dunlin\\.allow[-_.]?from") && !before.containsKey(key))
                .findFirst()
                .map(key -> "the label " + key + " would not restrict the service: use --allow-from, or with Docker's"
                        + " tools the label io.dunlin.allow-from");
    }

    private static Optional<String> service(ClusterState state, ServiceEntry service) {
        Optional<String> error = new ParsedService(service).failure().map(FailureLog::describe);
        if (error.isPresent()) {
            return Optional.of("cannot parse the settings of service " + service.name() + ": " + error.get());
        }
        Map<String, String> oldLabels =
                state.service(service.id()).map(ServiceCodec::labels).orElse(Map.of());
        Map<String, String> newLabels = ServiceCodec.labels(service);
        Optional<String> labels = TextRules.labels(oldLabels, newLabels).or(() -> rulesAsLabel(oldLabels, newLabels));
        if (labels.isPresent()) {
            return labels;
        }
        boolean hasSamePorts = state.service(service.id())
                .filter(before -> before.ports().equals(service.ports()))
                .isPresent();
        return hasSamePorts ? Optional.empty() : ports(state, service);
    }

    /**
     * Returns an error message if the service publishes a port that no node could open. The managers would otherwise
     * accept such a port.
     */
    private static Optional<String> ports(ClusterState state, ServiceEntry service) {
        // A node identifies a dynamically assigned port by the service name, the target port and the protocol.
        Set<PublishedPort> unnumbered = state.services().stream()
                .filter(other ->
                        !other.id().equals(service.id()) && other.name().equals(service.name()))
                .flatMap(other -> other.ports().stream())
                .collect(Collectors.toCollection(HashSet::new));
        for (PublishedPort port : service.ports()) {
            if (port.protocol() == PublishedPort.Protocol.UDP && port.published() == state.dataPathPort()) {
                return Optional.of("published port " + port.published()
                        + "/udp is the data-path port of the swarm: choose another one");
            }
            if (port.isHostMode() && port.published() == 0 && !unnumbered.add(port)) {
                return Optional.of(
                        "target port " + port.target() + " of a service named " + service.name()
                                + " is published twice in host mode without a published port number: specify one with published=PORT");
            }
        }
        return Optional.empty();
    }
}
