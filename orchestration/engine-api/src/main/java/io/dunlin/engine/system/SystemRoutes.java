package io.dunlin.engine.system;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.docker.engine.ApiVersion;
import io.dunlin.docker.engine.EngineReply;
import io.dunlin.engine.host.EngineHost;
import io.dunlin.engine.host.LocalNode;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.http.Router;
import io.dunlin.engine.proxy.HostEngine;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Describes the server. Each answer is that of the host's engine with this API's versions and this node's swarm, or a
 * shorter one if the host has no engine.
 */
public final class SystemRoutes {
    /** The headers with which an engine tells clients how to build images, and which commands to offer. */
    private static final List<String> ENGINE_HEADERS = List.of("Builder-Version", "Docker-Experimental", "Ostype");

    private final EngineHost host;
    private final HostEngine engine;

    public SystemRoutes(EngineHost host, HostEngine engine) {
        this.host = host;
        this.engine = engine;
    }

    public void addTo(Router router) {
        router.add("GET", "/_ping", _ -> ping("OK"))
                .add("HEAD", "/_ping", _ -> ping(""))
                .add("GET", "/version", this::version)
                .add("GET", "/info", this::info);
    }

    private Response ping(String body) {
        LocalNode local = host.local();
        String role = local.state() != LocalNode.State.ACTIVE ? "" : local.isManager() ? "/manager" : "/worker";
        Optional<EngineReply> ping = engine.ping();
        Response.Complete answer = Response.text(200, body)
                .withHeader("Api-Version", HostEngine.advertisedVersion(ping).toString())
                .withHeader("Swarm", SwarmInfo.state(local) + role)
                .withHeader("Cache-Control", "no-cache, no-store, must-revalidate")
                .withHeader("Pragma", "no-cache")
                .withHeader("Docker-Experimental", "false")
                .withHeader("Ostype", Platform.os());
        for (String name : ENGINE_HEADERS) {
            Optional<String> value = ping.flatMap(reply -> reply.header(name));
            if (value.isPresent()) {
                answer = answer.withHeader(name, value.get());
            }
        }
        return answer;
    }

    private Response version(Request request) throws IOException {
        Optional<EngineReply> ping = engine.ping();
        ObjectNode version = ping.isPresent() ? askEngine(request) : Platform.version();
        String newest = HostEngine.advertisedVersion(ping).toString();
        String oldest = ApiVersion.MINIMUM.toString();
        version.put("ApiVersion", newest).put("MinAPIVersion", oldest);
        version.withArrayProperty("Components")
                .addObject()
                .put("Name", "Dunlin")
                .put("Version", Platform.dunlinVersion())
                .putObject("Details")
                .put("ApiVersion", newest)
                .put("MinAPIVersion", oldest);
        return Response.json(200, version);
    }

    /** Swarm commands ask for this first, so it must not fail only because the engine does. */
    private Response info(Request request) throws IOException {
        ObjectNode info;
        try {
            info = engine.isPresent()
                    ? askEngine(request)
                    : infoWithoutEngine("no container engine answers on this host, so only swarm commands work");
        } catch (IOException e) {
            info = infoWithoutEngine(String.valueOf(e.getMessage()));
        }
        info.set("Swarm", SwarmInfo.of(host));
        return Response.json(200, info);
    }

    private static ObjectNode infoWithoutEngine(String reason) throws IOException {
        ObjectNode info = Platform.info();
        info.putArray("Warnings").add("WARNING: " + reason);
        return info;
    }

    private ObjectNode askEngine(Request request) throws IOException {
        EngineReply reply = engine.forward(request);
        if (!reply.isSuccess()) {
            throw new IOException("the host's container engine reports an error: " + reply.message());
        }
        if (reply.json() instanceof ObjectNode answer) {
            return answer;
        }
        throw new IOException("the answer of the host's container engine is not a JSON object");
    }
}
