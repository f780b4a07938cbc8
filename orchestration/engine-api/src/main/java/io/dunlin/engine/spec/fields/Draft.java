package io.dunlin.engine.spec.fields;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A service definition to which a client's specification is being applied. Only a field that differs from what the
 * client has read is applied, and only if it changes the meaning, because any difference in the stored form of a task
 * specification replaces the tasks. Not thread-safe.
 */
public final class Draft {
    static final String TEMPLATE = "/TaskTemplate";
    static final String CONTAINER = TEMPLATE + "/ContainerSpec";

    private final JsonNode shown;
    private final JsonNode written;
    private final References references;
    private final List<String> warnings = new ArrayList<>();
    private ServiceDefinition service;

    /**
     * Starts a draft.
     *
     * @param service the definition to change, which must have tasks
     * @param shown the canonical specification of that definition, or a missing node for a new service
     * @param written the client's canonical specification
     */
    public Draft(ServiceDefinition service, JsonNode shown, JsonNode written, References references) {
        this.service = service;
        this.shown = shown;
        this.written = written;
        this.references = references;
    }

    public ServiceDefinition service() {
        return service;
    }

    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    References references() {
        return references;
    }

    boolean isNew() {
        return shown.isMissingNode();
    }

    JsonNode shown(String field) {
        return shown.at(field);
    }

    JsonNode written(String field) {
        return written.at(field);
    }

    boolean isChanged(String field) {
        return isNew() || !shown(field).equals(written(field));
    }

    /** Passes a changed field, which may be missing, to an action. Its errors are given the field's name. */
    void ifChanged(String field, Consumer<JsonNode> action) {
        if (isChanged(field)) {
            read(field, action);
        }
    }

    /** Passes a field, which may be missing, to an action. Its errors are given the field's name. */
    void read(String field, Consumer<JsonNode> action) {
        try {
            action.accept(written(field));
        } catch (IllegalArgumentException e) {
            throw invalid(field, problem(e), e);
        }
    }

    /** Returns an error message without the name of the task option, which the client does not know. */
    static String problem(IllegalArgumentException e) {
        return String.valueOf(e.getMessage()).replaceFirst("^invalid [a-z-]+: ", "");
    }

    static IllegalArgumentException invalid(String field, String problem, @Nullable Exception cause) {
        return new IllegalArgumentException("invalid " + name(field) + ": " + problem, cause);
    }

    void warn(String field, String problem) {
        warnings.add(name(field) + " " + problem);
    }

    private static String name(String field) {
        return field.substring(1).replace('/', '.');
    }

    void change(UnaryOperator<ServiceDefinition> change) {
        service = change.apply(service);
    }

    TaskSpec tasks() {
        return service.tasks().orElseThrow();
    }

    void tasks(TaskSpec changed) {
        service = service.tasks(changed);
    }

    Replicas replicas() {
        return service.replicas();
    }

    void replicas(Replicas changed) {
        service = service.replicas(changed);
    }

    /** Sets an option, for which the given default means the same as no value. */
    <T> void set(TaskOption<T> option, T value, T unset) {
        if (!tasks().get(option).orElse(unset).equals(value)) {
            tasks(value.equals(unset) ? tasks().unset(option) : tasks().set(option, value));
        }
    }

    /** Replaces the values of an option. */
    <T> void setAll(TaskOption<T> option, List<T> values) {
        TaskSpec changed = tasks().unset(option);
        for (T value : values) {
            changed = changed.set(option, value);
        }
        if (!changed.all(option).equals(tasks().all(option))) {
            tasks(changed);
        }
    }

    /** Replaces the values of an option, unless only their order differs: Docker's CLI sorts lists in an update. */
    <T> void setUnordered(TaskOption<T> option, List<T> values) {
        TaskSpec before = tasks();
        setAll(option, values);
        if (Set.copyOf(before.all(option)).equals(Set.copyOf(tasks().all(option)))) {
            tasks(before);
        }
    }

    /** Removes a setting that {@link TaskSpec} has no method to remove, by its key in {@link TaskSpec#toMap}. */
    void remove(String key) {
        var settings = new HashMap<>(tasks().toMap());
        settings.remove(key);
        tasks(TaskSpec.of(settings));
    }

    static List<String> strings(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }

    static Map<String, String> map(JsonNode object) {
        var entries = new TreeMap<String, String>();
        object.forEachEntry((key, value) -> entries.put(key, value.asText()));
        return entries;
    }

    /** Returns the entries of a map that the task specification stores in the form {@code KEY=VALUE}. */
    static List<Map.Entry<String, String>> pairs(JsonNode object) {
        Map<String, String> entries = map(object);
        if (entries.keySet().stream().anyMatch(key -> key.contains("="))) {
            throw new IllegalArgumentException("a key contains \"=\": remove that character");
        }
        return entries.entrySet().stream().map(Map.Entry::copyOf).toList();
    }

    static int count(JsonNode number) {
        if (number.asLong() < 0 || number.asLong() > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(number + ": expected a number from 0 to " + Integer.MAX_VALUE);
        }
        return number.asInt();
    }

    static Duration duration(JsonNode nanos) {
        return Duration.ofNanos(nanos.asLong());
    }
}
