package io.dunlin.daemon.api.spec;

import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.service.ServiceSetting;
import java.util.List;

/**
 * The part of a {@link TaskChange} that specifies the mode and the placement rules.
 *
 * @param everyNode whether the service is global, with one task per node; used only when the service is created
 * @param constraints the placement constraints to add, such as {@code node.role==worker}
 * @param withoutConstraints the placement constraints to remove
 * @param spread the placement preferences: node attributes, such as {@code node.labels.zone}, to spread tasks across
 * @param job whether the tasks run to completion; used only when the service is created
 */
public record TaskPlacement(
        boolean everyNode,
        List<String> constraints,
        List<String> withoutConstraints,
        List<String> spread,
        boolean job) {
    public static final TaskPlacement NONE = new TaskPlacement(false, List.of(), List.of(), List.of(), false);

    Replicas create(SettingChange settings) {
        if (job) {
            // As in Docker, the number of completions defaults to the concurrency.
            int concurrency = (int) settings.values().getOrDefault(ServiceSetting.MAX_CONCURRENT.field(), 1);
            return everyNode ? Replicas.globalJob() : Replicas.job(Math.max(1, concurrency));
        }
        return everyNode ? Replicas.onEveryNode() : Replicas.of(1);
    }

    Replicas applyTo(Replicas before) {
        Replicas after = before;
        for (String constraint : withoutConstraints) {
            after = after.noConstraint(constraint);
        }
        for (String constraint : constraints) {
            after = after.constraint(constraint);
        }
        for (String key : spread) {
            after = after.spread(key);
        }
        return after;
    }
}
