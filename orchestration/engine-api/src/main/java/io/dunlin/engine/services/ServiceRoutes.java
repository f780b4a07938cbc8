package io.dunlin.engine.services;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.host.EngineHost;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Filters;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.http.Router;
import io.dunlin.engine.json.Json;
import io.dunlin.engine.json.JsonFields;
import io.dunlin.engine.spec.SpecReader;
import io.dunlin.engine.spec.SpecWriter;
import io.dunlin.swarm.RegistryCredentials;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmService;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists, inspects, creates, updates and removes services. Thread-safe. */
public final class ServiceRoutes {
    private static final int OK = 200;
    private static final int CREATED = 201;
    private static final int MAX_GENERATED_NAME = 40;

    private final EngineHost host;
    private final ServiceList list = new ServiceList();

    /** Makes the check for a free name and the creation one step. The swarm checks names only within a network. */
    private final ReentrantLock creation = new ReentrantLock();

    public ServiceRoutes(EngineHost host) {
        this.host = host;
    }

    public void addTo(Router router) {
        router.add("GET", "/services", this::list)
                .add("POST", "/services/create", this::create)
                .add("GET", "/services/{id}", this::inspect)
                .add("POST", "/services/{id}/update", this::update)
                .add("DELETE", "/services/{id}", this::remove);
    }

    private Response list(Request request) throws IOException {
        Swarm swarm = host.manager();
        Filters filters = request.filters("id", "name", "label", "mode", "runtime");
        List<SwarmService> services = swarm.services();
        byte[] body =
                list.serialize(services, each -> matches(filters, each), SpecWriter.of(swarm), request.flag("status"));
        return new Response.Complete(OK, Map.of("Content-Type", "application/json"), body);
    }

    private static boolean matches(Filters filters, SwarmService service) {
        String name = service.spec().name().toLowerCase(Locale.ROOT);
        return filters.matchesPrefix("id", service.id())
                && filters.matchesAny("name", prefix -> name.startsWith(prefix.toLowerCase(Locale.ROOT)))
                && filters.matches("mode", service.replicas().mode().text())
                && filters.matches("runtime", "container")
                && (!filters.has("label")
                        || filters.matchesSwarmLabels("label", SpecWriter.labels(service.definition())));
    }

    private Response inspect(Request request) throws IOException {
        Swarm swarm = host.manager();
        SwarmService service = ServiceLookup.find(swarm, request.parameter("id"));
        return Response.json(OK, ServiceJson.render(service, SpecWriter.of(swarm), request.flag("insertDefaults")));
    }

    private Response create(Request request) throws IOException {
        Swarm swarm = host.manager();
        var reader = new SpecReader(request.json(), request.version(), SpecWriter.of(swarm));
        var warnings = new ArrayList<String>();
        Optional<RegistryCredentials> credentials = credentials(request, reader, warnings);
        creation.lock();
        try {
            String name = reader.name().isEmpty() ? freeName(swarm, reader.image()) : reader.name();
            SpecReader.Result result = reader.create(name);
            if (!ServiceLookup.exact(swarm, name).isEmpty()) {
                throw ApiException.conflict(
                        "name conflicts with an existing object: service " + name + " already exists");
            }
            ServiceDefinition service = result.service();
            ObjectNode answer = Json.object()
                    .put(
                            "ID",
                            swarm.createService(credentials
                                            .map(service::registryCredentials)
                                            .orElse(service))
                                    .id());
            warnings.addAll(result.warnings());
            if (!warnings.isEmpty()) {
                answer.set("Warnings", Json.array(warnings));
            }
            return Response.json(CREATED, answer);
        } finally {
            creation.unlock();
        }
    }

    /** Names a service after its image, as in {@code nginx_1}. */
    private static String freeName(Swarm swarm, String image) throws IOException {
        String path = image.split("@", 2)[0];
        String base = path.substring(path.lastIndexOf('/') + 1).split(":", 2)[0].replace('.', '-');
        boolean isUsable = base.length() <= MAX_GENERATED_NAME && base.matches("[a-z0-9][a-z0-9_-]*");
        Set<String> taken = swarm.services().stream()
                .map(service -> service.spec().name().toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
        return Stream.iterate(1, number -> number + 1)
                .map(number -> (isUsable ? base : "service") + "_" + number)
                .filter(name -> !taken.contains(name))
                .findFirst()
                .orElseThrow();
    }

    private Response update(Request request) throws IOException {
        Swarm swarm = host.manager();
        long version = version(request);
        boolean isRollback = choice(request, "rollback", "none", "previous");
        boolean wantsPreviousCredentials = choice(request, "registryAuthFrom", "spec", "previous-spec");
        JsonFields body = request.json();
        SwarmService service = ServiceLookup.find(swarm, request.parameter("id"));
        if ((isRollback || wantsPreviousCredentials) && service.previous().isEmpty()) {
            throw ApiException.badRequest("service " + service.spec().name() + " does not have a previous spec");
        }
        var warnings = new ArrayList<String>();
        if (isRollback) {
            swarm.revertService(service.id(), version); // As in Docker, the specification in the request is ignored.
        } else {
            var reader = new SpecReader(body, request.version(), SpecWriter.of(swarm));
            var headerWarnings = new ArrayList<String>();
            Optional<RegistryCredentials> credentials = credentials(request, reader, headerWarnings);
            swarm.updateService(null, service.id(), version, current -> {
                SpecReader.Result result = reader.update(current);
                warnings.clear(); // The swarm calls this function again if the scheduler's change came first.
                warnings.addAll(result.warnings());
                return credentials.map(result.service()::registryCredentials).orElse(result.service());
            });
            warnings.addAll(headerWarnings);
            if (wantsPreviousCredentials && credentials.isEmpty()) {
                warnings.add("registryAuthFrom=previous-spec applies only to a rollback: any current registry"
                        + " credentials are kept");
            }
        }
        return Response.json(OK, Json.object().set("Warnings", warnings.isEmpty() ? null : Json.array(warnings)));
    }

    private static long version(Request request) {
        String text = request.query("version").orElse("");
        if (!text.matches("[0-9]{1,18}")) {
            throw ApiException.badRequest(
                    "invalid service version \"" + text + "\": expected the Version.Index of the service");
        }
        return Long.parseLong(text);
    }

    /** Returns whether a query parameter has the second of its two values. The first is the default. */
    private static boolean choice(Request request, String name, String first, String second) {
        String value = request.query(name).orElse("");
        if (!List.of("", first, second).contains(value)) {
            throw ApiException.badRequest(
                    "invalid " + name + " \"" + value + "\": expected " + first + " or " + second);
        }
        return value.equals(second);
    }

    private static Optional<RegistryCredentials> credentials(
            Request request, SpecReader reader, List<String> warnings) {
        return request.header(RegistryAuth.HEADER)
                .flatMap(header -> RegistryAuth.parse(header, reader.image(), warnings::add));
    }

    private Response remove(Request request) throws IOException {
        Swarm swarm = host.manager();
        swarm.removeService(
                null, ServiceLookup.find(swarm, request.parameter("id")).id());
        return Response.empty(OK);
    }
}
