package io.dunlin.engine.nodes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.host.EngineHost;
import io.dunlin.engine.host.LocalNode;
import io.dunlin.engine.host.SwarmAdministration;
import io.dunlin.engine.host.SwarmUnavailableException;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.http.Router;
import io.dunlin.engine.json.Json;
import io.dunlin.engine.json.JsonFields;
import io.dunlin.engine.json.UnknownFields;
import io.dunlin.swarm.Availability;
import io.dunlin.swarm.ClusterSettings;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmException;
import io.dunlin.swarm.SwarmRole;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Creates, joins, inspects, updates and leaves a swarm. */
public final class SwarmRoutes {
    private static final int MAX_PORT = 65_535;
    private static final int MAX_PREFIX = 128;

    /** Docker's client always sends this size. It must not override the default of an IPv6 pool. */
    private static final int DEFAULT_SUBNET_SIZE = 24;

    private final EngineHost host;

    public SwarmRoutes(EngineHost host) {
        this.host = host;
    }

    public void addTo(Router router) {
        router.add("GET", "/swarm", _ -> inspect())
                .add("POST", "/swarm/init", this::init)
                .add("POST", "/swarm/join", this::join)
                .add("POST", "/swarm/leave", this::leave)
                .add("POST", "/swarm/update", this::update)
                .add("GET", "/swarm/unlockkey", _ -> unlockKey())
                .add("POST", "/swarm/unlock", _ -> unlock());
    }

    /** This is the only answer that contains the join tokens. */
    private Response inspect() throws IOException {
        Swarm swarm = host.manager();
        SwarmAdministration administration = host.administration();
        ObjectNode answer = SwarmJson.of(swarm, administration);
        answer.putObject("JoinTokens")
                .put("Worker", administration.joinToken(SwarmRole.WORKER))
                .put("Manager", administration.joinToken(SwarmRole.MANAGER));
        return Response.json(200, answer);
    }

    private Response init(Request request) throws IOException {
        JsonFields body = request.json();
        int port = body.integer("DataPathPort", 0, MAX_PORT);
        SwarmAdministration.Addresses addresses = RequestedAddresses.read(body, port == 0 ? null : port);
        List<String> pools = body.strings("DefaultAddrPool");
        int size = body.integer("SubnetSize", 0, MAX_PREFIX);
        Integer subnetSize = size == 0 || size == DEFAULT_SUBNET_SIZE ? null : size;
        Optional<Availability> availability = NodeJson.read(body, "Availability", Availability.class);
        SwarmSpec spec = SwarmSpec.read(body.object("Spec"));
        SwarmSpec.refuseAutolock(body);
        boolean isForced = body.bool("ForceNewCluster");
        UnknownFields.log(body, "swarm init", host.log());

        LocalNode local = host.local();
        if (isForced && local.state() != LocalNode.State.INACTIVE) {
            if (!pools.isEmpty() || subnetSize != null || port != 0) {
                throw ApiException.badRequest(
                        "a forced new cluster keeps the swarm's address pools and data path port: leave them out");
            }
            RequestedAddresses.requireUnchanged(addresses, local);
            host.administration().forceNewCluster();
        } else {
            requireNoSwarm(local);
            host.administration().init(addresses, pools, subnetSize);
        }
        String id = host.local().id();
        if (availability.isPresent()) {
            host.manager().setAvailability(id, availability.get());
        }
        apply(spec, host.administration().settings());
        return Response.json(200, Json.array().textNode(id));
    }

    private static void requireNoSwarm(LocalNode local) throws SwarmUnavailableException {
        if (local.state() != LocalNode.State.INACTIVE) {
            throw local.id().isEmpty()
                    ? SwarmUnavailableException.restarting()
                    : SwarmUnavailableException.alreadyMember();
        }
    }

    private Response join(Request request) throws IOException {
        JsonFields body = request.json();
        SwarmAdministration.Addresses addresses = RequestedAddresses.read(body, null);
        List<String> managers = body.strings("RemoteAddrs");
        String token = body.string("JoinToken");
        if (NodeJson.read(body, "Availability", Availability.class).orElse(Availability.ACTIVE)
                != Availability.ACTIVE) {
            throw body.invalid(
                    "Availability",
                    "a node always joins as active: afterwards, run \"docker node update --availability\" on a manager");
        }
        UnknownFields.log(body, "swarm join", host.log());
        requireNoSwarm(host.local());
        if (managers.isEmpty()) {
            throw body.invalid("RemoteAddrs", "expected the address of at least one manager");
        }
        if (token.isEmpty()) {
            throw ApiException.badRequest(
                    "missing join token: specify --token (\"docker swarm join-token worker\" prints it on a manager)");
        }
        host.administration().join(addresses, token, managers);
        return Response.empty(200);
    }

    private Response leave(Request request) throws IOException {
        LocalNode local = host.local();
        if (local.id().isEmpty()) {
            throw local.state() == LocalNode.State.INACTIVE
                    ? SwarmUnavailableException.notMember()
                    : SwarmUnavailableException.restarting();
        }
        boolean isForced = request.flag("force");
        if (local.isManager() && !isForced) {
            throw ApiException.unavailable(
                    "You are attempting to leave the swarm on a node that is participating as a manager. "
                            + (local.managers().size() > 1
                                    ? "Demote it first with \"docker node demote\"."
                                    : "Removing the last manager erases all current state of the swarm.")
                            + " Use `--force` to ignore this message. ");
        }
        host.administration().leave(isForced);
        return Response.empty(200);
    }

    /** The lock makes the version check and the changes one step for this node's clients. */
    private Response update(Request request) throws IOException {
        JsonFields body = request.json();
        long index = Updates.expectedIndex(request, "swarm");
        SwarmSpec spec = SwarmSpec.read(body);
        UnknownFields.log(body, "swarm update", host.log());
        if (request.flag("rotateManagerUnlockKey")) {
            throw ApiException.badRequest("there is no unlock key to rotate: autolock is not supported by Dunlin");
        }
        synchronized (this) {
            // The settings are read first, so that they are those of the checked version.
            ClusterSettings before = host.administration().settings();
            if (host.manager().revision().index() != index) {
                throw new SwarmException(SwarmException.Reason.OUT_OF_SEQUENCE, "update out of sequence");
            }
            apply(spec, before);
            if (request.flag("rotateWorkerToken")) {
                host.administration().rotateJoinToken(SwarmRole.WORKER);
            }
            if (request.flag("rotateManagerToken")) {
                host.administration().rotateJoinToken(SwarmRole.MANAGER);
            }
        }
        return Response.empty(200);
    }

    /**
     * Stores the settings that differ from {@code before}. Clients send all of them, and storing an unchanged one would
     * undo a concurrent change through another manager or the control API.
     */
    private void apply(SwarmSpec spec, ClusterSettings before) throws IOException {
        SwarmAdministration administration = host.administration();
        Duration heartbeat = spec.heartbeat().orElse(before.dispatcherHeartbeat());
        if (!heartbeat.equals(before.dispatcherHeartbeat())) {
            host.manager().setDispatcherHeartbeat(heartbeat);
        }
        Duration lifetime = spec.certificateLifetime().orElse(before.certificateLifetime());
        if (!lifetime.equals(before.certificateLifetime())) {
            administration.setCertificateLifetime(lifetime);
        }
        if (spec.rotatesRoot()) {
            administration.rotateRoot();
        }
    }

    /** An empty key tells the client that autolock is off. */
    private Response unlockKey() throws IOException {
        var _ = host.manager();
        return Response.json(200, Json.object().put("UnlockKey", ""));
    }

    private static Response unlock() {
        throw ApiException.conflict("swarm is not locked: autolock is not supported by Dunlin");
    }
}
