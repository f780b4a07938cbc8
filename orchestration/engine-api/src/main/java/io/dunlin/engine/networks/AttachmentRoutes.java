package io.dunlin.engine.networks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.docker.engine.EngineReply;
import io.dunlin.docker.engine.StandIns;
import io.dunlin.docker.engine.StandIns.StandIn;
import io.dunlin.engine.containers.ContainerHealth;
import io.dunlin.engine.host.EngineHost;
import io.dunlin.engine.host.LocalNode;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Filters;
import io.dunlin.engine.http.Handler;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.http.Router;
import io.dunlin.engine.json.JsonFields;
import io.dunlin.engine.proxy.HostEngine;
import io.dunlin.engine.proxy.TaskContainerNames;
import io.dunlin.swarm.SwarmNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Lets the engine's containers use swarm networks, which the engine knows only as {@link StandIns}:
 * <ol>
 *   <li>A request that names a swarm network is refused unless the network is attachable.
 *   <li>The network's stand-in is created if this host has none, and takes its place in the request.
 *   <li>When the container starts, the node's network driver joins the network and obtains an address.
 *   <li>In the engine's answers, {@link StandInNames} puts the swarm network back, and {@link
 *       ContainerHealth} adds the health of tasks.
 * </ol>
 */
public final class AttachmentRoutes {
    private static final Set<String> BUILT_IN_MODES = Set.of("", "default", "bridge", "host", "none");
    private static final String NETWORK_FILTER = "network";

    private final EngineHost host;
    private final HostEngine engine;

    public AttachmentRoutes(EngineHost host, HostEngine engine) {
        this.host = host;
        this.engine = engine;
    }

    public void addTo(Router router) {
        router.add("POST", "/containers/create", inSwarm(this::create))
                .add("GET", "/containers/json", inSwarm(this::list))
                .add("GET", "/containers/{id}/json", inSwarm(this::inspect))
                .add("POST", "/networks/{id}/connect", inSwarm(this::connect))
                .add("POST", "/networks/{id}/disconnect", inSwarm(this::disconnect));
    }

    private Handler inSwarm(Handler handler) {
        return request -> host.local().state() == LocalNode.State.INACTIVE
                        || engine.socket().isEmpty()
                ? Response.PASS
                : handler.handle(request);
    }

    private Response create(Request request) throws IOException {
        JsonFields body = request.json();
        JsonFields hostConfig = body.object("HostConfig");
        String mode = hostConfig.string("NetworkMode");
        ObjectNode endpoints =
                body.object("NetworkingConfig").object("EndpointsConfig").tree();
        var terms = new LinkedHashSet<>(List.of(mode));
        endpoints.fieldNames().forEachRemaining(terms::add);
        terms.removeIf(term -> BUILT_IN_MODES.contains(term) || term.contains(":"));
        Map<String, StandIn> standIns = standIns(terms, request);
        if (standIns.isEmpty()) {
            return Response.PASS;
        }
        standIns.forEach((term, standIn) -> {
            if (term.equals(mode)) {
                remove(hostConfig.tree(), "NetworkMode").put("NetworkMode", standIn.name());
            }
            JsonNode endpoint = endpoints.remove(term);
            if (endpoint != null) {
                endpoints.set(standIn.name(), endpoint instanceof ObjectNode set ? remove(set, "NetworkID") : endpoint);
            }
        });
        return Response.of(engine.forward(request, request.target().unversioned(), body.tree()));
    }

    /** Returns the stand-in for each name or ID that refers to a swarm network. */
    private Map<String, StandIn> standIns(Set<String> terms, Request request) throws IOException {
        var standIns = new LinkedHashMap<String, StandIn>();
        if (!terms.isEmpty()) {
            NetworkCatalog catalog = NetworkCatalog.read(host, engine, request.version());
            for (String term : terms) {
                Optional<SwarmNetwork> network = catalog.forContainer(term);
                if (network.isPresent()) {
                    standIns.put(term, obtain(network.get()));
                }
            }
        }
        return standIns;
    }

    private StandIn obtain(SwarmNetwork network) throws IOException {
        if (!network.isAttachable()) {
            throw ApiException.forbidden("Could not attach to network " + network.name() + ": network " + network.name()
                    + " not manually attachable: create it with --attachable");
        }
        Path socket = engine.socket().orElseThrow(() -> new IOException("the host's container engine has stopped"));
        if (socket.toRealPath().endsWith("podman.sock")) {
            throw ApiException.notImplemented("Podman cannot attach a container to the swarm network " + network.name()
                    + " through this API: run it as a service, or use the CNI plugin");
        }
        return new StandIns(engine.client()).obtain(network.name(), network.isInternal(), true);
    }

    /** Removes a field whose name, as in Go, may have any case. */
    private static ObjectNode remove(ObjectNode object, String name) {
        object.properties().removeIf(field -> field.getKey().equalsIgnoreCase(name));
        return object;
    }

    private Response connect(Request request) throws IOException {
        JsonFields body = request.json();
        String term = request.parameter("id");
        StandIn standIn = standIns(Set.of(term), request).get(term);
        if (standIn == null) {
            return Response.PASS;
        }
        var _ = remove(body.object("EndpointConfig").tree(), "NetworkID");
        return Response.of(engine.forward(request, "/networks/" + standIn.name() + "/connect", body.tree()));
    }

    private Response disconnect(Request request) throws IOException {
        NetworkCatalog catalog = NetworkCatalog.read(host, engine, request.version());
        Optional<SwarmNetwork> network = catalog.forContainer(request.parameter("id"));
        if (network.isEmpty()) {
            return Response.PASS;
        }
        Response response = Response.error(
                403,
                "no container on this host is connected to network "
                        + network.get().name());
        for (StandIn standIn : catalog.standIns(network.get())) {
            EngineReply reply = engine.forward(request, "/networks/" + standIn.name() + "/disconnect", null);
            if (reply.isSuccess()) {
                return Response.of(reply);
            }
            response = Response.error(
                    reply.status(),
                    reply.message().replace(standIn.name(), network.get().name()));
        }
        return response;
    }

    private Response list(Request request) throws IOException {
        NetworkCatalog catalog = NetworkCatalog.read(host, engine, request.version());
        var health = new ContainerHealth(host);
        if (catalog.standIns().isEmpty() && health.isEmpty()) {
            return Response.PASS;
        }
        Filters filters = TaskContainerNames.resolve(request.anyFilters(), request, engine);
        JsonNode containers = health.list(engine, request, withStandIns(filters, catalog));
        containers.forEach(new StandInNames(catalog)::replaceIn);
        return Response.json(200, containers);
    }

    /** Adds the stand-ins to a filter that names swarm networks. */
    private static Filters withStandIns(Filters filters, NetworkCatalog catalog) throws IOException {
        var networks = new ArrayList<>(filters.values(NETWORK_FILTER));
        for (String term : filters.values(NETWORK_FILTER)) {
            catalog.forContainer(term).stream()
                    .flatMap(network -> catalog.standIns(network).stream())
                    .forEach(standIn -> networks.add(standIn.name()));
        }
        return filters.with(NETWORK_FILTER, networks);
    }

    private Response inspect(Request request) throws IOException {
        EngineReply reply = engine.forward(request);
        if (!reply.isSuccess()) {
            return Response.of(reply);
        }
        NetworkCatalog catalog = NetworkCatalog.read(host, engine, request.version());
        JsonNode container = reply.json();
        if (!new ContainerHealth(host).addTo(container) && catalog.standIns().isEmpty()) {
            return Response.of(reply);
        }
        new StandInNames(catalog).replaceIn(container);
        return Response.json(reply.status(), container);
    }
}
