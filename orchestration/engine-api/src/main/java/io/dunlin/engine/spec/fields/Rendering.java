package io.dunlin.engine.spec.fields;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.TaskSpec;

/**
 * A specification that is being rendered.
 *
 * @param tasks what the service's tasks run, or {@link #NO_TASKS}
 * @param spec the JSON object that receives the fields
 */
public record Rendering(ServiceDefinition service, TaskSpec tasks, References references, ObjectNode spec) {
    /** Stands in for the tasks of a service whose backends are attached manually, since clients need an image. */
    public static final TaskSpec NO_TASKS = TaskSpec.of("external", "backends");

    ObjectNode template() {
        return spec.withObjectProperty("TaskTemplate");
    }

    ObjectNode container() {
        return template().withObjectProperty("ContainerSpec");
    }

    Replicas replicas() {
        return service.tasks().isPresent() ? service.replicas() : Replicas.of(0);
    }

    /** Sets a field, and creates the objects around it. */
    void set(JsonPointer field, JsonNode value) {
        spec.withObject(field.head()).set(field.last().getMatchingProperty(), value);
    }
}
