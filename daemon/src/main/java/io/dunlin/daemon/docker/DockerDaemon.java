package io.dunlin.daemon.docker;

import io.dunlin.common.host.PrivateFiles;
import io.dunlin.daemon.api.Route;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.swarm.ClusterMode;
import io.dunlin.daemon.swarm.Integration;
import io.dunlin.docker.DockerPlugin;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PoolsConfig;
import io.dunlin.node.reconcile.JoinPolicy;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.runners.containers.DockerDriver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs the network driver for the host's Docker daemon, if the node's configuration enables it.
 *
 * @param directory the directory for state that must survive a node restart
 */
public record DockerDaemon(Path directory) implements Integration {

    private static final String GRANTS = "grants";

    /**
     * Adds a state file for address allocations if none is configured. Allocations must be persistent, because
     * containers keep running while the node restarts.
     */
    @Override
    public NodePlan configure(NodePlan plan) throws IOException {
        PoolsConfig pools = plan.node().pools();
        if (plan.docker().isEmpty() || pools.stateFile() != null) {
            return plan;
        }
        PrivateFiles.createDirectories(directory);
        return plan.with(NodeSettings.POOLS, pools.stateFile(directory.resolve(GRANTS)));
    }

    @Override
    public void prepare(OverlayNode node, NodePlan plan) {
        plan.docker().ifPresent(run -> DockerDriver.prepare(node, run, directory));
    }

    @Override
    public ClusterMode.Session startSession(
            OverlayNode node, JoinPolicy joinPolicy, NetworkReconciler networks, NodePlan plan, Consumer<String> log) {
        if (plan.docker().isEmpty()) {
            return List::of;
        }
        try {
            return new RunningPlugin(
                    DockerDriver.start(node, networks, joinPolicy, plan.docker().get(), directory, log));
        } catch (IOException e) {
            throw new BadInput("docker: " + OneLine.reason(e), e);
        }
    }

    private record RunningPlugin(DockerPlugin plugin) implements ClusterMode.Session {
        @Override
        public List<Route> routes() {
            return List.of();
        }

        @Override
        public List<String> failures() {
            return plugin.troubles();
        }

        @Override
        public Optional<DockerPlugin> dockerDriver() {
            return Optional.of(plugin);
        }

        @Override
        public void close() {
            plugin.close();
        }
    }
}
