package io.dunlin.engine.spec.fields;

import static io.dunlin.engine.spec.fields.Draft.TEMPLATE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.json.Json;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.UpdatePolicy;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Translates the policies for restarts, rolling updates and rollbacks. */
final class PolicyFields implements Subject {
    private static final String RESTART = TEMPLATE + "/RestartPolicy";
    private static final String UPDATE = "/UpdateConfig";
    private static final String ROLLBACK = "/RollbackConfig";

    /** Docker's default. A task without a restart delay has Dunlin's exponential backoff instead. */
    private static final Duration RESTART_DELAY = Duration.ofSeconds(5);

    @Override
    public void write(Rendering out) {
        TaskSpec tasks = out.tasks();
        if (tasks.restart() != TaskSpec.Restart.ANY
                || !tasks.get(TaskOption.RESTART_DELAY).orElse(RESTART_DELAY).equals(RESTART_DELAY)
                || tasks.get(TaskOption.RESTART_MAX_ATTEMPTS).isPresent()
                || tasks.get(TaskOption.RESTART_WINDOW).isPresent()) {
            out.template().set("RestartPolicy", restartPolicy(tasks));
        }
        if (!out.replicas().update().equals(UpdatePolicy.DEFAULT)) {
            out.spec().set("UpdateConfig", json(out.replicas().update()));
        }
        if (!out.replicas().rollback().equals(UpdatePolicy.DEFAULT)) {
            out.spec().set("RollbackConfig", json(out.replicas().rollback()));
        }
    }

    @Override
    public void insertDefaults(Rendering out) {
        restartPolicy(out.tasks()).forEachEntry(out.template().withObjectProperty("RestartPolicy")::putIfAbsent);
        json(out.replicas().update()).forEachEntry(out.spec().withObjectProperty("UpdateConfig")::putIfAbsent);
        json(out.replicas().rollback()).forEachEntry(out.spec().withObjectProperty("RollbackConfig")::putIfAbsent);
    }

    private static ObjectNode restartPolicy(TaskSpec tasks) {
        ObjectNode json = Json.object()
                .put("Condition", tasks.restart().text())
                .put("MaxAttempts", tasks.get(TaskOption.RESTART_MAX_ATTEMPTS).orElse(0));
        tasks.get(TaskOption.RESTART_DELAY).ifPresent(delay -> json.put("Delay", delay.toNanos()));
        tasks.get(TaskOption.RESTART_WINDOW).ifPresent(window -> json.put("Window", window.toNanos()));
        return json;
    }

    private static ObjectNode json(UpdatePolicy policy) {
        return Json.object()
                .put("Parallelism", policy.parallelism())
                .put("Delay", TimeUnit.NANOSECONDS.convert(policy.delay()))
                .put("FailureAction", policy.failureAction().name().toLowerCase(Locale.ROOT))
                .put("Monitor", policy.monitor().toNanos())
                .put("MaxFailureRatio", policy.maxFailureRatio())
                .put("Order", policy.isStartFirst() ? "start-first" : "stop-first");
    }

    @Override
    public void read(Draft draft) {
        draft.ifChanged(RESTART + "/Condition", text -> {
            TaskSpec.Restart condition = TaskSpec.Restart.parse(text.asText("any"));
            if (condition != draft.tasks().restart()) {
                draft.tasks(draft.tasks().restart(condition));
            }
        });
        draft.ifChanged(
                RESTART + "/Delay",
                delay -> draft.setAll(
                        TaskOption.RESTART_DELAY,
                        List.of(delay.isMissingNode() ? RESTART_DELAY : Draft.duration(delay))));
        draft.ifChanged(
                RESTART + "/MaxAttempts", count -> draft.set(TaskOption.RESTART_MAX_ATTEMPTS, Draft.count(count), 0));
        draft.ifChanged(
                RESTART + "/Window",
                window -> draft.set(TaskOption.RESTART_WINDOW, Draft.duration(window), Duration.ZERO));

        Replicas before = draft.replicas();
        draft.read(UPDATE, _ -> draft.replicas(before.update(policy(draft, UPDATE, before.update()))));
        draft.read(ROLLBACK, _ -> {
            // Without a policy of its own, a rollback would follow the update policy, which it does not in Docker.
            UpdatePolicy rollback = policy(draft, ROLLBACK, before.rollback());
            if (draft.isNew() || !rollback.equals(draft.replicas().rollback())) {
                draft.replicas(draft.replicas().rollback(rollback));
            }
        });
        if (draft.replicas().isJob() && !draft.replicas().update().equals(before.update())) {
            draft.warn(UPDATE, "has no effect: a changed job starts over, without a rolling update");
        }
    }

    private static UpdatePolicy policy(Draft draft, String field, UpdatePolicy current) {
        JsonNode json = draft.written(field);
        if (json.isMissingNode()) {
            return UpdatePolicy.DEFAULT;
        }
        // An absent monitor period stands for the default, but is also how a period of zero is shown.
        Duration monitor = json.has("Monitor")
                ? millis(json.path("Monitor"))
                : draft.isChanged(field + "/Monitor") ? UpdatePolicy.DEFAULT.monitor() : current.monitor();
        // Go clients hold the ratio in a float.
        double ratio = json.path("MaxFailureRatio").asDouble();
        return current.parallelism(Draft.count(json.path("Parallelism")))
                .delay(millis(json.path("Delay")))
                .monitor(monitor)
                .maxFailureRatio((float) ratio == (float) current.maxFailureRatio() ? current.maxFailureRatio() : ratio)
                .startFirst(json.path("Order").asText().equals("start-first"))
                .failureAction(UpdatePolicy.FailureAction.valueOf(
                        json.path("FailureAction").asText().toUpperCase(Locale.ROOT)));
    }

    /** Rounds as the managers do, because the client's wording applies only to the value that it was recorded for. */
    private static Duration millis(JsonNode nanos) {
        return Duration.ofMillis(Math.floorDiv(nanos.asLong(), TimeUnit.MILLISECONDS.toNanos(1)));
    }
}
