package io.dunlin.engine.networks;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.dunlin.docker.engine.StandIns;
import io.dunlin.engine.host.EngineHost;
import io.dunlin.engine.host.LocalNode;
import io.dunlin.engine.host.SwarmUnavailableException;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.http.Router;
import io.dunlin.engine.json.Json;
import io.dunlin.engine.json.JsonFields;
import io.dunlin.engine.networks.NetworkCatalog.InSwarm;
import io.dunlin.engine.networks.NetworkCatalog.Local;
import io.dunlin.engine.proxy.HostEngine;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmNetwork;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;

/**
 * Serves {@code /networks}. The driver {@code overlay} means a network of the swarm, and every other driver a network
 * of the host's engine. Outside a swarm, the engine answers.
 */
public final class NetworkRoutes {
    private static final Set<String> PREDEFINED = Set.of("bridge", "default", "host", "none");

    private final EngineHost host;
    private final HostEngine engine;
    private final InstantSource clock;
    private final NetworkRemoval removal;

    public NetworkRoutes(EngineHost host, HostEngine engine, InstantSource clock) {
        this.host = host;
        this.engine = engine;
        this.clock = clock;
        this.removal = new NetworkRemoval(host, engine);
    }

    public void addTo(Router router) {
        router.add("GET", "/networks", this::list)
                .add("GET", "/networks/{id...}", this::inspect)
                .add("POST", "/networks/create", this::create)
                .add("POST", "/networks/prune", this::prune)
                .add("DELETE", "/networks/{id...}", this::delete);
    }

    private boolean isInSwarm() {
        return host.local().state() != LocalNode.State.INACTIVE;
    }

    private Response list(Request request) throws IOException {
        var filters = new NetworkFilters(request);
        if (!isInSwarm()) {
            return engine.socket().isPresent() ? Response.PASS : Response.json(200, Json.array());
        }
        List<Local> local = filters.mayMatchLocal()
                ? NetworkCatalog.local(
                        engine, request.version(), request.target().unversioned())
                : List.of();
        var catalog = new NetworkCatalog(host, local);
        Set<String> withServices = filters.asksForUsage()
                ? NetworkRemoval.usedByServices(host.swarm().orElseThrow(SwarmUnavailableException::restarting))
                : Set.of();
        ArrayNode all = Json.array();
        for (SwarmNetwork network : catalog.inSwarm()) {
            boolean isUsed = !host.local().isManager() // A worker lists only the networks that it uses.
                    || network.isIngress()
                    || !network.attached().isEmpty()
                    || withServices.contains(network.name());
            if (filters.matches(network, isUsed)) {
                all.add(NetworkJson.of(network, request.version()));
            }
        }
        catalog.visible().forEach(network -> all.add(network.json()));
        return Response.json(200, all);
    }

    private Response inspect(Request request) throws IOException {
        if (!isInSwarm()) {
            return passOrNotFound(request);
        }
        NetworkCatalog catalog = NetworkCatalog.read(host, engine, request.version());
        return switch (require(catalog, request, request.query("scope").orElse(""))) {
            case InSwarm(var network) ->
                Response.json(200, new NetworkDetails(host, engine).of(network, catalog.standIns(network), request));
            case Local local -> forward(request, local);
        };
    }

    private Response delete(Request request) throws IOException {
        if (!isInSwarm()) {
            return passOrNotFound(request);
        }
        NetworkCatalog catalog = NetworkCatalog.read(host, engine, request.version());
        return switch (require(catalog, request, "")) {
            case InSwarm(var network) -> {
                removal.remove(network, catalog.standIns(network), request.version());
                yield Response.empty(204);
            }
            case Local local -> forward(request, local);
        };
    }

    private static NetworkCatalog.Entry require(NetworkCatalog catalog, Request request, String scope)
            throws IOException {
        return catalog.find(request.parameter("id"), scope).orElseThrow(() -> notFound(request));
    }

    private Response forward(Request request, Local network) throws IOException {
        String target = "/networks/" + network.id() + "?" + request.target().rawQuery();
        return Response.of(engine.forward(request, target, null));
    }

    private Response passOrNotFound(Request request) {
        if (engine.socket().isEmpty()) {
            throw notFound(request);
        }
        return Response.PASS;
    }

    private static ApiException notFound(Request request) {
        return ApiException.notFound("network " + request.parameter("id") + " not found");
    }

    private Response create(Request request) throws IOException {
        JsonFields body = request.json();
        String name = body.string("Name");
        String driver = body.string("Driver");
        if (!driver.equals(NetworkJson.DRIVER) || body.bool("ConfigOnly")) {
            return createLocal(body, name, driver);
        }
        if (PREDEFINED.contains(name)) {
            throw ApiException.forbidden(name + " is a pre-defined network and cannot be created");
        }
        Swarm swarm = host.manager();
        var overlay = new OverlayRequest(body, swarm.id());
        NetworkCatalog catalog = NetworkCatalog.read(host, engine, request.version());
        if (catalog.lookUp(name).isPresent()
                || catalog.visible().stream()
                        .anyMatch(local ->
                                local.name().equals(name) && local.standIn().isEmpty())) {
            throw nameTaken(name);
        }
        SwarmNetwork created = swarm.createNetwork(overlay.spec());
        return Response.json(201, Json.object().put("Id", created.id()).put("Warning", overlay.warning()));
    }

    private Response createLocal(JsonFields body, String name, String driver) throws IOException {
        if (body.string("Scope").equals(NetworkJson.SCOPE)) {
            throw body.invalid(
                    "Scope", "only overlay networks span the swarm: use --driver overlay, or omit --scope swarm");
        }
        // A network with the node's own driver is meant to have the name of a swarm network.
        if (host.swarm().isPresent()
                && !driver.equals(StandIns.DRIVER)
                && new NetworkCatalog(host, List.of())
                        .inSwarm().stream().anyMatch(network -> network.name().equalsIgnoreCase(name))) {
            throw nameTaken(name);
        }
        return Response.PASS;
    }

    private static ApiException nameTaken(String name) {
        return ApiException.conflict("network with name " + name + " already exists");
    }

    private Response prune(Request request) throws IOException {
        if (!isInSwarm() && engine.socket().isPresent()) {
            return Response.PASS;
        }
        var filters = new PruneFilters(request, clock.instant());
        List<String> names = isInSwarm() ? removal.prune(filters, request.version()) : List.of();
        return Response.json(200, Json.object().set("NetworksDeleted", names.isEmpty() ? null : Json.array(names)));
    }
}
