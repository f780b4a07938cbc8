package io.dunlin.daemon.config;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.node.settings.Setting;
import io.dunlin.node.settings.Settings;
import io.dunlin.node.settings.ValueType;
import io.dunlin.overlay.input.InterfaceAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The parsed configuration of a node. Each part records its location in the file, as a prefix for error messages.
 *
 * @param settings all settings except the networks, keyed by dotted path such as {@code dataPath.port}; changing any of
 *     them requires a restart
 * @param values the settings of the node itself
 * @param associations the static security associations; the code that runs the node wipes their keys on shutdown
 * @param control the path of the control socket, if configured
 * @param warnings warnings for the user that do not prevent the node from starting, one line each
 * @param docker the Docker daemon's runtime directory, or empty if the node does not act as a Docker network driver
 */
public record NodePlan(
        String location,
        Map<String, String> settings,
        Settings values,
        Optional<Path> control,
        SecurityAssociations associations,
        List<DesiredNetwork> networks,
        List<String> warnings,
        Optional<Path> docker) {
    public NodePlan {
        settings = Map.copyOf(settings);
        warnings = List.copyOf(warnings);
        networks = List.copyOf(networks);
    }

    /** Returns the plan of a node that has neither a file nor networks. */
    public static NodePlan of(Map<String, String> settings, Settings values) {
        return new NodePlan(
                "",
                settings,
                values,
                Optional.empty(),
                SecurityAssociations.NONE,
                List.of(),
                List.of(),
                Optional.empty());
    }

    public NodeConfig node() {
        return NodeConfig.of(values);
    }

    /** Returns the options of a daemon's node, which waits for its relays only so long that a restart stays short. */
    public NodeOptions options() {
        return NodeOptions.of(values).drainTimeout(Duration.ofSeconds(20));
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
        return new NodePlan(
                location, settings, values.with(overrides), control, associations, networks, warnings, docker);
    }

    public <T> NodePlan with(Setting<T> setting, T value) {
        return with(Settings.NONE.with(setting, value));
    }

    /** Returns a copy that enables the network driver for the Docker daemon with the given runtime directory. */
    public NodePlan docker(Path run) {
        return new NodePlan(location, settings, values, control, associations, networks, warnings, Optional.of(run));
    }

    public NodePlan networks(List<DesiredNetwork> networks) {
        return new NodePlan(location, settings, values, control, associations, networks, warnings, docker);
    }
}
