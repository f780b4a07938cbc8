package io.dunlin.daemon.config;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.node.NamesConfig;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.PoolsConfig;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.settings.Settings;
import io.dunlin.node.settings.ValueType;
import io.dunlin.overlay.input.InterfaceAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The parsed configuration of a node. Each part records its location in the file, as a prefix for error messages.
 *
 * @param settings all settings except the networks, keyed by dotted path such as {@code dataPath.port}; changing any of
 *     them requires a restart
 * @param associations the static security associations; the code that runs the node wipes their keys on shutdown
 * @param control the path of the control socket, if configured
 * @param warnings warnings for the user that do not prevent the node from starting, one line each
 * @param docker the Docker daemon's runtime directory, or empty if the node does not act as a Docker network driver
 */
public record NodePlan(
        String location,
        Map<String, String> settings,
        NodeConfig node,
        NodeOptions options,
        Optional<Path> control,
        SecurityAssociations associations,
        List<DesiredNetwork> networks,
        List<String> warnings,
        Optional<Path> docker) {
    /** Creates the configuration of a node that is not a Docker network driver. */
    public NodePlan(
            String location,
            Map<String, String> settings,
            NodeConfig node,
            NodeOptions options,
            Optional<Path> control,
            SecurityAssociations associations,
            List<DesiredNetwork> networks,
            List<String> warnings) {
        this(location, settings, node, options, control, associations, networks, warnings, Optional.empty());
    }

    public NodePlan {
        settings = Map.copyOf(settings);
        warnings = List.copyOf(warnings);
        networks = List.copyOf(networks);
    }

    /**
     * Returns the network interface that provides the data-path address, if the configuration specifies an interface
     * name rather than an address.
     */
    public Optional<String> device() {
        return Optional.ofNullable(settings.get("dataPath.address")).filter(InterfaceAddress::isName);
    }

    /** Returns the listen address of the metrics endpoint, if configured. */
    public Optional<HostPort> metrics() {
        return Optional.ofNullable(settings.get("metrics")).map(ListenAddress::parse);
    }

    /** Returns the listen address of the web UI, if configured. */
    public Optional<HostPort> ui() {
        return Optional.ofNullable(settings.get("ui")).map(ListenAddress::parse);
    }

    /** Returns where to serve Docker's Engine API, if configured. */
    public Optional<EngineApiSetting> engineApi() {
        return Optional.ofNullable(settings.get("engineApi")).map(EngineApiSetting::parse);
    }

    /** Returns whether the host's tasks keep running when the daemon stops. */
    public boolean hasLiveRestore() {
        return ValueType.parseBoolean(settings.getOrDefault("liveRestore", "false"));
    }

    /** Returns a copy in which the given node settings replace those of the file. */
    public NodePlan with(Settings overrides) {
        Settings all = node.settings().with(options.settings()).with(overrides);
        return new NodePlan(
                location,
                settings,
                NodeConfig.of(all),
                NodeOptions.of(all),
                control,
                associations,
                networks,
                warnings,
                docker);
    }

    public NodePlan pools(PoolsConfig pools) {
        return with(Settings.NONE.with(NodeSettings.POOLS, pools));
    }

    public NodePlan options(NodeOptions options) {
        return new NodePlan(location, settings, node, options, control, associations, networks, warnings, docker);
    }

    public NodePlan names(NamesConfig names) {
        return with(Settings.NONE.with(NodeSettings.NAMES, names));
    }

    /** Returns a copy that enables the network driver for the Docker daemon with the given runtime directory. */
    public NodePlan docker(Path run) {
        return new NodePlan(
                location, settings, node, options, control, associations, networks, warnings, Optional.of(run));
    }

    public NodePlan networks(List<DesiredNetwork> networks) {
        return new NodePlan(location, settings, node, options, control, associations, networks, warnings, docker);
    }
}
