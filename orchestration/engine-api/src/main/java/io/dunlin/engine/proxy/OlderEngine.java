package io.dunlin.engine.proxy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.docker.engine.ApiVersion;
import io.dunlin.docker.engine.NoEngineException;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Filters;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.http.RequestTarget;
import io.dunlin.engine.json.JsonFields;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Keeps the meaning of a request that is newer than the host's engine. An engine ignores the fields and parameters that
 * it does not know, and applies its own defaults, so such a request is translated or refused.
 *
 * <p>The list follows the version history of Docker's API from 1.42 to {@link ApiVersion#CURRENT}. It leaves out what an
 * older engine refuses itself (several networks in a new container, new filters and mount types), what only adds to an
 * answer, and {@code ConsoleSize}, since clients also resize the terminal.
 */
public final class OlderEngine {
    private static final String CREATE = "POST /containers/create";
    private static final String MOUNTS = "HostConfig.Mounts[].";
    private static final String ENDPOINTS = "NetworkingConfig.EndpointsConfig.*.";
    private static final String MAC_ADDRESS = "MacAddress";

    private static final List<Change> CHANGES = List.of(
            new Change(42, "POST /volumes/prune", OlderEngine::pruneVolumes),
            parameter(42, "POST /containers/.+/(stop|restart)", "signal"),
            field(42, "POST /volumes/create", "ClusterVolumeSpec"),
            field(43, CREATE, "HostConfig.Annotations"),
            field(44, CREATE, "Healthcheck.StartInterval"),
            field(44, CREATE, MOUNTS + "BindOptions.ReadOnlyForceRecursive"),
            new Change(44, CREATE, OlderEngine::moveMacAddress),
            field(45, CREATE, MOUNTS + "VolumeOptions.Subpath"),
            field(46, CREATE, MOUNTS + "TmpfsOptions.Options"),
            parameter(46, "POST /images/.+/push", "platform"),
            field(48, CREATE, ENDPOINTS + "GwPriority"),
            field(48, "POST /networks/.+/connect", "EndpointConfig.GwPriority"),
            refusal(
                    48,
                    "POST /networks/create",
                    "EnableIPv4=false",
                    request -> !request.json().optionalBool("EnableIPv4").orElse(true)),
            refusal(
                    48,
                    "POST /build/prune",
                    "reserved-space",
                    request -> request.flag("reserved-space") && !request.flag("keep-storage")),
            parameter(48, "POST /build/prune", "max-used-space"),
            parameter(48, "POST /build/prune", "min-free-space"),
            parameter(48, "POST /images/load|GET /images/(get|.+/get|.+/history)", "platform"),
            parameter(49, "GET /images/.+/json", "platform"),
            parameter(50, "DELETE /images/.+", "platforms"));

    /** A change in the API, and the requests, as method and path, that it concerns. */
    private record Change(ApiVersion since, Pattern requests, Translation translation) {
        Change(int minorVersion, String requests, Translation translation) {
            this(new ApiVersion(1, minorVersion), Pattern.compile(requests), translation);
        }
    }

    private interface Translation {
        Request apply(Request request) throws IOException;
    }

    private interface Condition {
        boolean test(Request request) throws IOException;
    }

    private OlderEngine() {}

    /**
     * Returns a request that means to the engine what the given one means in its own version.
     *
     * @throws ApiException if the engine cannot do what the request asks for
     */
    public static Request adapt(Request request, HostEngine engine) throws IOException {
        String line = request.method() + " " + request.target().path();
        List<Change> changes = CHANGES.stream()
                .filter(change -> change.since().compareTo(request.version()) <= 0
                        && change.requests().matcher(line).matches())
                .toList();
        if (changes.isEmpty()) {
            return request;
        }
        ApiVersion newest;
        try {
            newest = engine.newestVersion();
        } catch (NoEngineException e) {
            if (request.method().equals("GET") || line.startsWith("POST /networks/")) {
                return request; // These have answers of their own on a host without an engine.
            }
            throw e;
        }
        Request adapted = request;
        for (Change change : changes) {
            if (newest.compareTo(change.since()) < 0) {
                adapted = change.translation().apply(adapted);
            }
        }
        return adapted;
    }

    /** An older engine does not record which volumes are anonymous. It prunes all, and refuses the filter "all". */
    private static Request pruneVolumes(Request request) {
        Filters filters = request.anyFilters();
        if (!filters.has("all") || !Set.of("true", "1").containsAll(filters.values("all"))) {
            throw ApiException.badRequest("the host's container engine is older than API 1.42, and cannot prune only"
                    + " anonymous volumes: use \"docker volume prune --all\" to remove unused named volumes too");
        }
        RequestTarget target = request.target();
        RequestTarget changed = RequestTarget.parse(
                target.path() + "?filters=" + filters.with("all", List.of()).toQueryValue());
        return request.withTarget(
                new RequestTarget(target.version(), changed.segments(), changed.rawQuery(), changed.query()));
    }

    /** An older engine creates a container in one network, and takes the address from the container's own field. */
    private static Request moveMacAddress(Request request) throws IOException {
        JsonFields body = request.json();
        List<JsonFields> endpoints = parents(body, ENDPOINTS);
        if (endpoints.size() != 1 || !endpoints.getFirst().isSet(MAC_ADDRESS) || body.isSet(MAC_ADDRESS)) {
            return request;
        }
        ObjectNode changed = body.tree().put(MAC_ADDRESS, endpoints.getFirst().string(MAC_ADDRESS));
        return request.withBody(changed);
    }

    private static Change parameter(int since, String requests, String name) {
        // The signal 0 and a limit of 0 bytes mean the same as no value.
        return refusal(since, requests, "the parameter " + name, request -> request.flag(name));
    }

    private static Change field(int since, String requests, String path) {
        int name = path.lastIndexOf('.') + 1;
        return refusal(
                since,
                requests,
                path,
                request -> parents(request.json(), path.substring(0, name)).stream()
                        .anyMatch(parent -> parent.isSet(path.substring(name))));
    }

    private static Change refusal(int since, String requests, String what, Condition isUsed) {
        return new Change(since, requests, request -> {
            if (isUsed.test(request)) {
                throw ApiException.badRequest(what + " requires API 1." + since
                        + ", but the host's container engine is older: omit it, or upgrade the engine");
            }
            return request;
        });
    }

    /** Returns the objects at a path whose steps end with a dot. "[]" enters an array, and "*" every field. */
    private static List<JsonFields> parents(JsonFields object, String path) {
        if (path.isEmpty()) {
            return List.of(object);
        }
        String step = path.substring(0, path.indexOf('.'));
        List<JsonFields> children;
        if (step.equals("*")) {
            children = object.tree()
                    .propertyStream()
                    .map(field -> object.object(field.getKey()))
                    .toList();
        } else {
            children = step.endsWith("[]") ? object.objects(step.replace("[]", "")) : List.of(object.object(step));
        }
        return children.stream()
                .flatMap(child -> parents(child, path.substring(step.length() + 1)).stream())
                .toList();
    }
}
