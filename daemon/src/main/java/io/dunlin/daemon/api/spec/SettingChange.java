package io.dunlin.daemon.api.spec;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.service.ServiceSetting;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The part of a {@link TaskChange} that sets {@link ServiceSetting}s. Each is a JSON field of its own.
 *
 * @param values the strings and integers to set, by the name of their field
 */
public record SettingChange(@JsonAnyGetter Map<String, Object> values) {
    public static final SettingChange NONE = new SettingChange(Map.of());

    /** The settings that are fields of the task change itself. Those of rollbacks are in a nested object. */
    public static final List<ServiceSetting> UNNESTED = Stream.concat(
                    ServiceSetting.GENERAL.stream(), ServiceSetting.UPDATE.stream())
            .toList();

    /** Selects the settings among the fields of an object, because Jackson passes those of the other parts too. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static SettingChange of(Map<String, Object> fields) {
        var values = new HashMap<String, Object>();
        UNNESTED.forEach(setting -> values.computeIfAbsent(setting.field(), fields::get));
        return new SettingChange(values);
    }

    TaskChange.Tasks applyTo(TaskChange.Tasks before, List<ServiceSetting> settings) {
        TaskSpec spec = before.spec();
        Replicas replicas = before.replicas();
        for (ServiceSetting setting : settings) {
            Object value = values.get(setting.field());
            if (value != null) {
                spec = setting.specSetter().apply(spec, value.toString());
                replicas = setting.replicasSetter().apply(replicas, value.toString());
            }
        }
        return new TaskChange.Tasks(spec, replicas);
    }
}
