package io.dunlin.engine.spec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.docker.engine.ApiVersion;
import io.dunlin.engine.json.JsonFields;
import io.dunlin.engine.json.UnknownFields;
import io.dunlin.engine.spec.fields.Draft;
import io.dunlin.engine.spec.fields.FileFields;
import io.dunlin.engine.spec.fields.NetworkFields;
import io.dunlin.engine.spec.fields.Rendering;
import io.dunlin.engine.spec.fields.Subject;
import io.dunlin.engine.spec.schema.SpecSchema;
import io.dunlin.engine.spec.schema.Wording;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Turns a client's {@code ServiceSpec} into a service definition, in these steps:
 * <ol>
 *   <li>{@link SpecSchema} checks the types, and refuses the fields that Dunlin does not support.
 *   <li>In an update, fields that are newer than the client's API version are copied from the current specification.
 *   <li>Names are resolved and defaults inserted, which gives the specification that Docker would return.
 *   <li>Each {@link Subject} applies the fields that differ from the current specification. Whatever Docker's format
 *       cannot express is therefore kept.
 *   <li>Where the result is rendered differently from what the client wrote, its {@link Wording} is recorded.
 * </ol>
 *
 * <p>The methods throw an {@link IllegalArgumentException} that names the field if the specification is invalid.
 */
public final class SpecReader {
    /** Leaves room for other annotations in the swarm's limit. */
    private static final int MAX_WORDING_LENGTH = 60_000;

    /**
     * The annotation that makes an update advance the version, as in Docker, although it changes nothing. The managers
     * know its name, and do not let it replace the previous specification.
     */
    private static final String UNCHANGED_UPDATES = "docker.unchanged-updates";

    private final ObjectNode request;
    private final Optional<String> unknownFields;
    private final ApiVersion version;
    private final SpecWriter writer;

    /** A definition, and the warnings about the fields that have no effect on it. */
    public record Result(ServiceDefinition service, List<String> warnings) {}

    public SpecReader(JsonFields request, ApiVersion version, SpecWriter writer) {
        this.request = SpecSchema.read(request);
        this.unknownFields = UnknownFields.warning(request);
        this.version = version;
        this.writer = writer;
    }

    /** Returns the service's name, or an empty string if the client has left the choice to the swarm. */
    public String name() {
        return request.path("Name").asText();
    }

    public String image() {
        return request.at("/TaskTemplate/ContainerSpec/Image").asText();
    }

    /** Returns the definition of a new service, which has Docker's semantics. */
    public Result create(String name) {
        TaskSpec tasks = TaskSpec.image("unset")
                .set(TaskOption.TEMPLATES, true)
                .set(TaskOption.ISOLATED, true)
                .set(TaskOption.NO_PORT_WAIT, true)
                .set(TaskOption.ENGINE_API, true);
        return read(ServiceDefinition.of(ServiceSpec.named(name)).tasks(tasks), MissingNode.getInstance());
    }

    /** Returns the definition of an existing service after the update. */
    public Result update(ServiceDefinition current) {
        if (!name().isEmpty() && !name().equals(current.spec().name())) {
            throw new IllegalArgumentException(
                    "invalid Name: service " + current.spec().name() + " cannot be renamed: create another service");
        }
        ObjectNode shown = writer.spec(current);
        if (current.tasks().isPresent()) {
            return read(current, shown);
        }
        ServiceDefinition idle = current.tasks(Rendering.NO_TASKS).replicas(Replicas.of(0));
        Result result = read(idle, shown);
        ServiceDefinition after = result.service();
        ServiceDefinition allowed = current.spec(after.spec())
                .published(after.published())
                .labels(after.labels())
                .policy(after.policy())
                .annotations(after.annotations());
        if (!writer.plain(allowed).equals(writer.plain(after))) {
            throw new IllegalArgumentException("service " + current.spec().name()
                    + " has no swarm tasks: only its Labels and EndpointSpec can be changed");
        }
        return new Result(allowed, result.warnings());
    }

    private Result read(ServiceDefinition before, JsonNode shown) {
        ObjectNode written = complete(before.spec().name(), shown);
        var draft = new Draft(before, shown, written, writer.references());
        Subject.all().forEach(subject -> subject.read(draft));
        ServiceDefinition after = draft.service();

        var warnings = new ArrayList<>(draft.warnings());
        unknownFields.ifPresent(warnings::add);
        var annotations = new TreeMap<>(after.annotations());
        annotations.remove(SpecWriter.WORDING);
        ObjectNode wording = Wording.between(writer.plain(after), written);
        if (wording.toString().length() > MAX_WORDING_LENGTH) {
            warnings.add("the specification is too large to be kept as written: it is shown in a normalized form");
        } else if (!wording.isEmpty()) {
            annotations.put(SpecWriter.WORDING, wording.toString());
        }
        if (written.equals(shown)) {
            annotations.merge(UNCHANGED_UPDATES, "1", (count, _) -> Long.toString(Long.parseLong(count) + 1));
        }
        return new Result(after.annotations(annotations), warnings);
    }

    /** Returns the request as Docker would return it. */
    private ObjectNode complete(String name, JsonNode shown) {
        ObjectNode spec = request.deepCopy().put("Name", name);
        SpecSchema.copyNewer(version.minor(), shown, spec);
        NetworkFields.resolve(spec, shown, writer.references());
        FileFields.resolve(spec, writer.references());
        ObjectNode mode = spec.withObjectProperty("Mode");
        if (mode.isEmpty()) {
            mode.putObject("Replicated");
        }
        if (mode.get("ReplicatedJob") instanceof ObjectNode job) {
            job.putIfAbsent("MaxConcurrent", LongNode.valueOf(1));
            job.putIfAbsent("TotalCompletions", job.get("MaxConcurrent"));
        }
        return SpecSchema.canonical(spec);
    }
}
