package io.dunlin.daemon.config;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.ipsec.SecurityAssociations;
import io.dunlin.node.NamesConfig;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.PoolsConfig;
import io.dunlin.node.reconcile.DesiredNetwork;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a node's file asks for. Each part carries the place it was read from, to begin a message about it with.
 *
 * @param settings everything in the file but its networks, as text by its key, such as {@code dataPath.port}: what only a restart can change
 * @param associations those that are configured by hand; whoever runs the plan wipes their keys at the end
 * @param control path of the control socket, where the file names one
 * @param notes what the user should know and the node can do without, each a line
 * @param docker the run-time directory of Docker's daemon that the node serves; empty: it serves none
 */
public record NodePlan(
        String place,
        Map<String, String> settings,
        NodeConfig node,
        NodeOptions options,
        Optional<Path> control,
        SecurityAssociations associations,
        List<DesiredNetwork> networks,
        List<String> notes,
        Optional<Path> docker) {
    /** A node that does not serve Docker. */
    public NodePlan(
            String place,
            Map<String, String> settings,
            NodeConfig node,
            NodeOptions options,
            Optional<Path> control,
            SecurityAssociations associations,
            List<DesiredNetwork> networks,
            List<String> notes) {
        this(place, settings, node, options, control, associations, networks, notes, Optional.empty());
    }

    public NodePlan {
        settings = Map.copyOf(settings);
        notes = List.copyOf(notes);
        networks = List.copyOf(networks);
    }

    /** The interface whose address the node is to have, where the file names one. */
    public Optional<String> device() {
        return Optional.ofNullable(settings.get("dataPath.address")).filter(InterfaceAddress::isName);
    }

    /** Where the node's metrics are to be read, if the file says so. */
    public Optional<HostPort> metrics() {
        return Optional.ofNullable(settings.get("metrics")).map(ListenAddress::parse);
    }

    /** Where the page about the node is to be seen, if the file says so. */
    public Optional<HostPort> ui() {
        return Optional.ofNullable(settings.get("ui")).map(ListenAddress::parse);
    }

    /** With other pools. */
    public NodePlan pools(PoolsConfig pools) {
        return new NodePlan(
                place, settings, node.pools(pools), options, control, associations, networks, notes, docker);
    }

    /** With other names. */
    public NodePlan names(NamesConfig names) {
        return new NodePlan(
                place, settings, node.names(names), options, control, associations, networks, notes, docker);
    }

    /** Serving Docker's daemon with this run-time directory. */
    public NodePlan docker(Path run) {
        return new NodePlan(place, settings, node, options, control, associations, networks, notes, Optional.of(run));
    }

    /** With other networks. */
    public NodePlan networks(List<DesiredNetwork> networks) {
        return new NodePlan(place, settings, node, options, control, associations, networks, notes, docker);
    }
}
