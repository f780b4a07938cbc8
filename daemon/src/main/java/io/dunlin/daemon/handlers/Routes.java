package io.dunlin.daemon.handlers;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.Route;
import io.dunlin.daemon.api.RouteTable;
import io.dunlin.daemon.api.request.CallerRequests.Whois;
import io.dunlin.daemon.api.request.CaptureRequests.CapturePackets;
import io.dunlin.daemon.api.request.ConfigRequests.CreateConfig;
import io.dunlin.daemon.api.request.ConfigRequests.ListConfigs;
import io.dunlin.daemon.api.request.ConfigRequests.RemoveConfig;
import io.dunlin.daemon.api.request.EndpointRequests.AttachEndpoint;
import io.dunlin.daemon.api.request.EndpointRequests.DetachEndpoint;
import io.dunlin.daemon.api.request.EndpointRequests.ForwardPort;
import io.dunlin.daemon.api.request.EndpointRequests.ListEndpoints;
import io.dunlin.daemon.api.request.FlowRequests.GetServiceMap;
import io.dunlin.daemon.api.request.FlowRequests.ListFlows;
import io.dunlin.daemon.api.request.LogRequests.GetLogPage;
import io.dunlin.daemon.api.request.LogRequests.ListLogSources;
import io.dunlin.daemon.api.request.MemberRequests.ListNodes;
import io.dunlin.daemon.api.request.MemberRequests.RemoveNode;
import io.dunlin.daemon.api.request.MemberRequests.UpdateNode;
import io.dunlin.daemon.api.request.NetworkRequests.CreateNetwork;
import io.dunlin.daemon.api.request.NetworkRequests.ListNetworks;
import io.dunlin.daemon.api.request.NetworkRequests.RemoveNetwork;
import io.dunlin.daemon.api.request.NodeRequests.Explain;
import io.dunlin.daemon.api.request.NodeRequests.GetEngineApi;
import io.dunlin.daemon.api.request.NodeRequests.GetKeys;
import io.dunlin.daemon.api.request.NodeRequests.GetMetrics;
import io.dunlin.daemon.api.request.NodeRequests.GetPools;
import io.dunlin.daemon.api.request.NodeRequests.GetStats;
import io.dunlin.daemon.api.request.NodeRequests.GetStatus;
import io.dunlin.daemon.api.request.NodeRequests.Netcheck;
import io.dunlin.daemon.api.request.NodeRequests.Ping;
import io.dunlin.daemon.api.request.NodeRequests.ReclaimAddresses;
import io.dunlin.daemon.api.request.NodeRequests.Reload;
import io.dunlin.daemon.api.request.NodeRequests.RevealKeys;
import io.dunlin.daemon.api.request.NodeRequests.RotateKeys;
import io.dunlin.daemon.api.request.NodeRequests.TracePackets;
import io.dunlin.daemon.api.request.SecretRequests.CreateSecret;
import io.dunlin.daemon.api.request.SecretRequests.ListSecrets;
import io.dunlin.daemon.api.request.SecretRequests.RemoveSecret;
import io.dunlin.daemon.api.request.ServiceRequests.CreateService;
import io.dunlin.daemon.api.request.ServiceRequests.DrainBackend;
import io.dunlin.daemon.api.request.ServiceRequests.GetTaskOutput;
import io.dunlin.daemon.api.request.ServiceRequests.InspectService;
import io.dunlin.daemon.api.request.ServiceRequests.ListServices;
import io.dunlin.daemon.api.request.ServiceRequests.ListTasks;
import io.dunlin.daemon.api.request.ServiceRequests.RemoveService;
import io.dunlin.daemon.api.request.ServiceRequests.UpdateService;
import io.dunlin.daemon.api.request.SwarmRequests.BackUpSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.ConfigureCa;
import io.dunlin.daemon.api.request.SwarmRequests.GetJoinToken;
import io.dunlin.daemon.api.request.SwarmRequests.GetSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.InitSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.JoinSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.LeaveSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.RequireVerified;
import io.dunlin.daemon.api.request.SwarmRequests.RestoreSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.SetHeartbeat;
import io.dunlin.daemon.api.request.SwarmRequests.StopTasks;
import io.dunlin.daemon.api.request.TokenRequests.CreateToken;
import io.dunlin.daemon.api.request.TokenRequests.ListTokens;
import io.dunlin.daemon.api.request.TokenRequests.RemoveToken;
import io.dunlin.daemon.desired.FileReload;
import io.dunlin.daemon.handlers.flows.FlowHandler;
import io.dunlin.daemon.handlers.paths.ExplainHandler;
import io.dunlin.daemon.handlers.paths.PathHandler;
import io.dunlin.daemon.handlers.plane.ControlPlane;
import io.dunlin.daemon.handlers.plane.LocalNetworks;
import io.dunlin.daemon.handlers.plane.LocalServices;
import io.dunlin.daemon.handlers.plane.StandaloneControlPlane;
import io.dunlin.daemon.handlers.plane.SwarmControlPlane;
import io.dunlin.daemon.swarm.SwarmControl;
import io.dunlin.daemon.swarm.SwarmHost;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Problem;
import io.dunlin.node.reconcile.JoinPolicy;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.swarm.Swarm;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The control API's route table, which maps each request type to its handler. */
public final class Routes {
    private Routes() {}

    /** Returns the daemon-level routes, which are available even when no node is running. */
    public static RouteTable forHost(SwarmHost host) {
        return new RouteTable(() -> {
            var swarm = new SwarmHandler(host);
            var routes = new ArrayList<>(List.of(
                    Route.of(GetSwarm.class, _ -> swarm.status()),
                    Route.of(GetEngineApi.class, _ -> swarm.engineApi()),
                    Route.of(InitSwarm.class, swarm::init),
                    Route.of(JoinSwarm.class, swarm::join),
                    Route.of(LeaveSwarm.class, swarm::leave),
                    Route.of(StopTasks.class, _ -> swarm.stopTasks()),
                    Route.of(GetJoinToken.class, swarm::joinToken),
                    Route.of(ConfigureCa.class, swarm::configureCa).rejectingConflicts(),
                    Route.of(RequireVerified.class, _ -> swarm.requireVerified())
                            .rejectingConflicts(),
                    Route.of(SetHeartbeat.class, swarm::setHeartbeat).rejectingConflicts(),
                    Route.of(BackUpSwarm.class, swarm::backUp),
                    Route.of(RestoreSwarm.class, swarm::restore)));
            // Placeholder routes that return an error explaining why the swarm is unavailable. A running swarm node
            // overrides them.
            routes.addAll(swarmResources(
                    () -> {
                        throw swarm.unavailable();
                    },
                    List::of));
            return routes;
        });
    }

    /**
     * Returns the control API routes of a running node. As a side effect, makes the node's health report include
     * pending resources.
     *
     * @param reload reloads the node's configuration file
     * @param mayReveal whether clients may read encryption keys
     * @param joinPolicy decides which networks the node joins and leaves as endpoints are attached and detached
     * @param swarm the node's swarm, or empty if it is not in one
     */
    public static RouteTable forNode(
            OverlayNode node,
            FileReload reload,
            boolean mayReveal,
            JoinPolicy joinPolicy,
            Optional<SwarmControl> swarm) {
        NetworkReconciler reconciler = reload.networks();
        node.health()
                .include(() -> reconciler.waiting().stream()
                        .map(each -> new Problem(Problem.WAITING, each.what(), each.why()))
                        .toList());
        return new RouteTable(() -> {
            var networks = new LocalNetworks(reconciler, joinPolicy);
            var services = new LocalServices(node, reconciler);
            ControlPlane plane = swarm.isPresent()
                    ? new SwarmControlPlane(swarm.get(), networks, services)
                    : new StandaloneControlPlane(reconciler, networks, services);
            var handler = new NodeHandler(node, reload, services);
            var routes =
                    new ArrayList<>(nodeResources(handler, new KeyHandler(node, mayReveal), new PathHandler(node)));
            routes.add(Route.of(Reload.class, handler::reload));
            routes.add(Route.of(Explain.class, new ExplainHandler(node, networks)::explain)
                    .rejectingConflicts());
            routes.add(Route.of(Whois.class, new WhoisHandler(node, services)::whois));
            var flows = new FlowHandler(node, plane);
            routes.add(Route.of(ListFlows.class, flows::list));
            routes.add(Route.of(GetServiceMap.class, _ -> flows.map()).rejectingConflicts());
            routes.add(Route.streaming(CapturePackets.class, new CaptureHandler(node, networks)::capture)
                    .rejectingConflicts());
            routes.addAll(networkResources(node.supervisor(), plane, networks, services));
            swarm.ifPresent(control -> routes.addAll(swarmResources(control::swarm, node.health()::problems)));
            return routes;
        });
    }

    /** Returns the routes of a node that is still waiting to open its networks. */
    public static RouteTable forWaitingNode(OverlayNode node, FileReload reload, boolean mayReveal) {
        return new RouteTable(() -> nodeResources(
                new NodeHandler(node, reload, new LocalServices(node, reload.networks())),
                new KeyHandler(node, mayReveal),
                new PathHandler(node)));
    }

    private static List<Route> nodeResources(NodeHandler node, KeyHandler keys, PathHandler paths) {
        return List.of(
                Route.of(GetStatus.class, _ -> node.status()),
                Route.of(GetStats.class, _ -> node.stats()),
                Route.of(GetMetrics.class, node::metrics),
                Route.streaming(TracePackets.class, node::trace),
                Route.of(Ping.class, paths::ping).rejectingConflicts(),
                Route.of(Netcheck.class, paths::netcheck).rejectingConflicts(),
                Route.of(GetPools.class, _ -> node.pools()),
                Route.of(ReclaimAddresses.class, node::reclaim).rejectingConflicts(),
                Route.of(GetKeys.class, _ -> keys.status()),
                Route.of(RotateKeys.class, _ -> keys.rotate()),
                Route.of(RevealKeys.class, _ -> keys.reveal()));
    }

    private static List<Route> networkResources(
            Supervisor supervisor, ControlPlane plane, LocalNetworks localNetworks, LocalServices localServices) {
        var endpoints = new EndpointHandler(localNetworks);
        var forwarding = new ForwardHandler(supervisor, localNetworks);
        var services = new ServiceHandler(plane, localServices);
        return rejectingConflicts(
                Route.of(ListNetworks.class, request -> plane.networks(request.network())),
                Route.of(CreateNetwork.class, request -> plane.createNetwork(request.network())),
                Route.of(RemoveNetwork.class, request -> plane.removeNetwork(request.network(), request.force())),
                Route.of(ListEndpoints.class, endpoints::list),
                Route.of(AttachEndpoint.class, endpoints::attach),
                Route.of(DetachEndpoint.class, endpoints::detach),
                Route.streaming(ForwardPort.class, forwarding::forward),
                Route.of(ListServices.class, _ -> services.list()),
                Route.of(InspectService.class, services::inspect),
                Route.of(CreateService.class, services::create),
                Route.of(UpdateService.class, services::update),
                Route.of(RemoveService.class, services::remove),
                Route.of(DrainBackend.class, services::drain));
    }

    private static List<Route> swarmResources(Supplier<Swarm> swarm, Supplier<List<Problem>> problems) {
        var tasks = new TaskHandler(swarm);
        var logs = new LogHandler(swarm);
        var secrets = new SecretHandler(swarm);
        var tokens = new TokenHandler(swarm);
        var configs = new ConfigHandler(swarm);
        var members = new MemberHandler(swarm, problems);
        return rejectingConflicts(
                Route.of(ListTasks.class, tasks::list),
                Route.of(GetTaskOutput.class, logs::output),
                Route.of(ListLogSources.class, logs::sources),
                Route.of(GetLogPage.class, logs::page),
                Route.of(ListSecrets.class, secrets::list),
                Route.of(CreateSecret.class, secrets::create),
                Route.of(RemoveSecret.class, secrets::remove),
                Route.of(ListConfigs.class, configs::list),
                Route.of(CreateConfig.class, configs::create),
                Route.of(RemoveConfig.class, configs::remove),
                Route.of(ListTokens.class, tokens::list),
                Route.of(CreateToken.class, tokens::create),
                Route.of(RemoveToken.class, tokens::remove),
                Route.of(ListNodes.class, members::list),
                Route.of(UpdateNode.class, members::update),
                Route.of(RemoveNode.class, members::remove));
    }

    private static List<Route> rejectingConflicts(Route... routes) {
        return Stream.of(routes).map(Route::rejectingConflicts).toList();
    }
}
