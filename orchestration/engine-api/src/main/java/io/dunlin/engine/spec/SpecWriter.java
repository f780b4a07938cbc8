package io.dunlin.engine.spec;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.json.Json;
import io.dunlin.engine.spec.fields.LabelFields;
import io.dunlin.engine.spec.fields.NetworkFields;
import io.dunlin.engine.spec.fields.PortFields;
import io.dunlin.engine.spec.fields.References;
import io.dunlin.engine.spec.fields.Rendering;
import io.dunlin.engine.spec.fields.Subject;
import io.dunlin.engine.spec.schema.SpecSchema;
import io.dunlin.engine.spec.schema.Wording;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Renders services and tasks as Docker's specifications. It holds a snapshot, so each request needs its own. */
public final class SpecWriter {
    /** The annotation that holds the client's {@link Wording}. */
    static final String WORDING = "docker.wording";

    private final List<Subject> subjects = Subject.all();
    private final References references;

    private SpecWriter(References references) {
        this.references = references;
    }

    /** Returns a writer for the swarm's current networks, secrets and configs. Requires a manager. */
    public static SpecWriter of(Swarm swarm) throws IOException {
        return new SpecWriter(References.read(swarm));
    }

    /** Returns a port as Docker's {@code PortConfig}. */
    public static ObjectNode port(PublishedPort port) {
        return PortFields.json(port);
    }

    /** Returns the labels of a service, together with those that stand for its settings. */
    public static Map<String, String> labels(ServiceDefinition service) {
        return LabelFields.labels(service);
    }

    public References references() {
        return references;
    }

    /** Returns a service's {@code ServiceSpec}. */
    public ObjectNode spec(ServiceDefinition service) {
        ObjectNode spec = plain(service);
        String wording = service.annotations().get(WORDING);
        if (wording == null) {
            return spec;
        }
        Wording.apply(Json.parse(wording.getBytes(StandardCharsets.UTF_8)), spec);
        NetworkFields.updateObsoleteList(spec);
        return SpecSchema.canonical(spec);
    }

    /** Returns a service's {@code ServiceSpec}, including the policies and periods that have their default values. */
    public ObjectNode specWithDefaults(ServiceDefinition service) {
        Rendering out = rendering(service, spec(service));
        subjects.forEach(subject -> subject.insertDefaults(out));
        for (String object : List.of("ContainerSpec/DNSConfig", "Resources", "Placement")) {
            out.spec().withObject("/TaskTemplate/" + object);
        }
        return SpecSchema.canonical(out.spec());
    }

    /**
     * Returns a task's {@code TaskSpec}.
     *
     * @param service the task's service, or null if it has been removed
     */
    public ObjectNode taskSpec(TaskSpec tasks, @Nullable SwarmService service) {
        ServiceDefinition definition =
                service == null ? ServiceDefinition.of(ServiceSpec.named("removed")) : service.definition();
        return spec(definition.tasks(tasks)).withObjectProperty("TaskTemplate");
    }

    /** Returns the specification without the client's wording. */
    ObjectNode plain(ServiceDefinition service) {
        Rendering out = rendering(service, Json.object());
        subjects.forEach(subject -> subject.write(out));
        return SpecSchema.canonical(out.spec());
    }

    private Rendering rendering(ServiceDefinition service, ObjectNode spec) {
        return new Rendering(service, service.tasks().orElse(Rendering.NO_TASKS), references, spec);
    }
}
