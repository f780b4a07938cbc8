package io.dunlin.agent.node;

import io.dunlin.agent.log.Console;
import io.dunlin.daemon.api.ControlPath;
import io.dunlin.daemon.api.ControlSocket;
import io.dunlin.daemon.api.Route;
import io.dunlin.daemon.api.RouteTable;
import io.dunlin.daemon.api.reply.EndpointsReply;
import io.dunlin.daemon.api.reply.ExplainReply;
import io.dunlin.daemon.api.reply.SwarmReply;
import io.dunlin.daemon.api.request.EndpointRequests.ListEndpoints;
import io.dunlin.daemon.api.request.NodeRequests.Explain;
import io.dunlin.daemon.api.request.Operation;
import io.dunlin.daemon.api.request.SwarmRequests.GetSwarm;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.desired.FileReload;
import io.dunlin.daemon.handlers.Routes;
import io.dunlin.daemon.handlers.paths.ExplainHandler;
import io.dunlin.daemon.handlers.plane.LocalNetworks;
import io.dunlin.daemon.swarm.SwarmControl;
import io.dunlin.daemon.swarm.SwarmHost;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.JoinPolicy;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.swarm.assembly.SwarmMembership;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Serves the daemon's control API for the JVM's node, without the commands that would take the endpoint away from the
 * application. The routes, and Jackson with them, are loaded by the first request.
 *
 * @param reload the node's desired state
 * @param network the name of the JVM's network
 * @param endpoint the JVM's endpoint, with its current addresses
 * @param labels the labels of that endpoint
 * @param targets translates a target as the application would dial it into one that the node knows
 * @param modules loads a JDK module on demand, and returns whether the runtime has it
 */
record AgentControl(
        OverlayNode node,
        FileReload reload,
        Optional<SwarmMembership> membership,
        Optional<SwarmControl> swarm,
        String network,
        Supplier<EndpointSpec> endpoint,
        Map<String, String> labels,
        UnaryOperator<String> targets,
        Predicate<String> modules)
        implements SwarmHost.Node {
    /** The requests that are allowed besides queries. Any other one is refused, including those that are added later. */
    private static final Set<String> HARMLESS = Set.of(
            "trace",
            "capture",
            "forward",
            "rotate",
            "reclaim",
            "drain",
            "create-service",
            "update-service",
            "remove-service");

    /** Opens the control socket. The application does not depend on it, so a failure is only a warning. */
    Optional<ControlSocket> open(NodePlan plan) {
        RouteTable nodeRoutes = Routes.forNode(node, reload, false, JoinPolicy.STATIC, swarm);
        try {
            Path path = plan.control().isPresent()
                    ? plan.control().get()
                    : ControlPath.writable(plan.node().name(), System.getenv());
            var socket = new ControlSocket(node.supervisor(), ControlPath.checked(path), RouteTable.of());
            socket.serve(new RouteTable(() -> routes(nodeRoutes, path)));
            Console.info("control socket " + path);
            return Optional.of(socket);
        } catch (IOException | BadInput e) {
            Console.warn("\"overlay-node status\" cannot query this JVM: " + OneLine.of(e));
            return Optional.empty();
        }
    }

    private List<Route> routes(RouteTable nodeRoutes, Path path) {
        boolean hasMetrics = modules.test(AgentStatus.METRICS_MODULE);
        var routes = new ArrayList<Route>();
        var withoutSwarm = new SwarmHost(node.name(), path, this, Console::info);
        for (Route route : Routes.forHost(withoutSwarm).and(nodeRoutes).all()) {
            if (route.name().equals("metrics") && !hasMetrics) {
                routes.add(refused(route, AgentStatus.NO_METRICS));
            } else if (route.kind() == Operation.Kind.QUERY || HARMLESS.contains(route.name())) {
                routes.add(route);
            } else {
                routes.add(
                        refused(
                                route,
                                "node " + node.name() + " is the agent of a running program, so it refuses \""
                                        + route.name()
                                        + "\": change the agent's options and restart the program, or use a node of \"overlay-node run\""));
            }
        }
        routes.add(Route.of(ListEndpoints.class, this::listEndpoints));
        routes.add(Route.of(Explain.class, this::explain).rejectingConflicts());
        if (swarm.isPresent()) {
            routes.add(Route.of(
                    GetSwarm.class, _ -> SwarmReply.of(membership.orElseThrow().status(), null)));
        }
        return routes;
    }

    private static Route refused(Route route, String reason) {
        return new Route(route.name(), route.kind(), _ -> {
            throw new BadInput(reason);
        });
    }

    /** The client is the application, unless the request names another. */
    private ExplainReply explain(Explain request) throws IOException, InterruptedException {
        String from = Objects.requireNonNullElse(request.from(), endpoint.get().name());
        return new ExplainHandler(node, new LocalNetworks(reload.networks(), JoinPolicy.STATIC))
                .explain(new Explain(targets.apply(request.target()), from, request.network()));
    }

    private EndpointsReply listEndpoints(ListEndpoints request) {
        var all = new ArrayList<>(new LocalNetworks(reload.networks(), JoinPolicy.STATIC)
                .describeEndpoints(request.network(), null)
                .endpoints());
        if (request.network() == null || network.equals(request.network())) {
            all.addFirst(EndpointsReply.Endpoint.ofAgent(network, endpoint.get(), labels));
        }
        return new EndpointsReply(all);
    }

    @Override
    public Optional<OverlayNode> running() {
        return Optional.of(node);
    }

    @Override
    public void restart(String reason) throws IOException {
        throw new IOException("the node of a running program cannot be restarted");
    }
}
