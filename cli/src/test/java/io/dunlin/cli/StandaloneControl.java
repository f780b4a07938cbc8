package io.dunlin.cli;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.ControlServer;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.desired.FileReload;
import io.dunlin.daemon.handlers.Routes;
import io.dunlin.daemon.swarm.SwarmControl;
import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.JoinPolicy;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Serves the control socket of a node that a test has started itself, so that commands can be run against it. */
final class StandaloneControl {
    private StandaloneControl() {}

    static ControlServer serve(OverlayNode node, ReconcileLoop loop, boolean mayRevealKeys, Path socket)
            throws IOException {
        return serve(node, loop, mayRevealKeys, Optional.empty(), socket);
    }

    static ControlServer serve(
            OverlayNode node, ReconcileLoop loop, boolean mayRevealKeys, Optional<SwarmControl> swarm, Path socket)
            throws IOException {
        var plan = new NodePlan(
                "node.yaml:1: ",
                Map.of(),
                node.config().settings(),
                Optional.empty(),
                SecurityAssociations.NONE,
                List.of(),
                List.of(),
                Optional.empty());
        var reload = FileReload.of(node, plan, () -> plan, loop, _ -> {});
        return ControlServer.start(
                Supervisor.standalone(), Routes.forNode(node, reload, mayRevealKeys, JoinPolicy.STATIC, swarm), socket);
    }
}
