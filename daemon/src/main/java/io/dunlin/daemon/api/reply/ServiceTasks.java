package io.dunlin.daemon.api.reply;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.TaskSecret;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.UpdatePolicy;
import io.dunlin.swarm.UpdateStatus;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The settings and the progress of a swarm service's tasks. The values of environment variables are omitted, because
 * they may contain passwords.
 *
 * @param kind {@code program} or {@code image}
 * @param runs the program or image, followed by its arguments
 * @param running the number of running tasks
 * @param crashLooping the number of those that keep failing soon after their start
 * @param replicas the desired number of tasks, or null for a global service (one task per node)
 * @param waitsFor the reason why fewer tasks are running than desired, or empty if the managers report no reason
 * @param secrets the secrets that the tasks receive, in {@code --secret} syntax
 * @param mode {@code replicated}, {@code global}, {@code replicated-job} or {@code global-job}
 * @param desired the number of tasks that should run, or that a job should complete
 * @param completed the number of a job's tasks that have exited with code 0
 * @param variables the names of the environment variables
 * @param settings the other settings that differ from their defaults, by the name of their {@code service create} flag
 * @param rollbackPolicy the policy for rollbacks, or null if they follow the update policy
 * @param update the latest rolling update, or null if there has been none
 */
public record ServiceTasks(
        String kind,
        List<String> runs,
        int running,

        @JsonSetter(nulls = Nulls.AS_EMPTY) @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        int crashLooping,

        @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable Integer replicas,
        List<String> constraints,
        String waitsFor,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> secrets,

        String mode,
        int desired,
        int completed,
        List<String> variables,
        Map<String, List<String>> settings,
        Policy updatePolicy,
        @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable Policy rollbackPolicy,
        @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable Update update) {
    /**
     * The policy for rolling updates or for rollbacks.
     *
     * @param order {@code stop-first} or {@code start-first}
     * @param failureAction {@code pause}, {@code continue} or {@code rollback}
     */
    public record Policy(
            int parallelism,
            long delayMillis,
            long monitorMillis,
            double maxFailureRatio,
            String order,
            String failureAction) {
        public static Policy of(UpdatePolicy policy) {
            return new Policy(
                    policy.parallelism(),
                    policy.delay().toMillis(),
                    policy.monitor().toMillis(),
                    policy.maxFailureRatio(),
                    policy.isStartFirst() ? "start-first" : "stop-first",
                    policy.failureAction().name().toLowerCase(Locale.ROOT));
        }
    }

    /**
     * The status of a rolling update or a rollback. Times are in RFC 3339 format.
     *
     * @param state the {@linkplain UpdateStatus.State#text name} of its state
     * @param message why it was paused or rolled back, or empty
     */
    public record Update(
            String state,
            String message,
            String started,

            @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable
            String completed) {
        static Update of(UpdateStatus status) {
            return new Update(
                    status.state().text(),
                    status.message(),
                    status.started().toString(),
                    status.completed().map(Instant::toString).orElse(null));
        }

        public boolean is(UpdateStatus.State other) {
            return state.equals(other.text());
        }
    }

    static ServiceTasks of(SwarmService service, TaskSpec spec) {
        Replicas replicas = service.replicas();
        return new ServiceTasks(
                spec.kind(),
                spec.command(),
                service.running(),
                service.crashLooping(),
                replicas.isOnEveryNode() ? null : replicas.count(),
                replicas.constraints(),
                service.waitsFor(),
                spec.secrets().stream().map(TaskSecret::toString).toList(),
                replicas.mode().text(),
                service.desired(),
                service.completed(),
                spec.environment().stream().map(each -> each.split("=", 2)[0]).toList(),
                ShownSettings.of(spec, replicas),
                Policy.of(replicas.update()),
                replicas.hasRollbackPolicy() ? Policy.of(replicas.rollback()) : null,
                service.update().map(Update::of).orElse(null));
    }

    public boolean runsToCompletion() {
        return Replicas.Mode.REPLICATED_JOB.text().equals(mode)
                || Replicas.Mode.GLOBAL_JOB.text().equals(mode);
    }
}
