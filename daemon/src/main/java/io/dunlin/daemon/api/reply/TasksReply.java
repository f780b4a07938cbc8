package io.dunlin.daemon.api.reply;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.dunlin.swarm.SwarmTask;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The tasks of a service.
 *
 * @param tasks the current tasks, sorted by slot
 * @param waitsFor the reason why there are fewer tasks than desired, or empty if the managers report no reason
 * @param history the finished tasks that the managers still remember, sorted by slot and then newest first
 */
public record TasksReply(List<Task> tasks, String waitsFor, List<Task> history) {
    /**
     * A task.
     *
     * @param name the task's name, such as {@code web.1}
     * @param runs the image or program, followed by its arguments
     * @param state {@code assigned}, {@code starting}, {@code running}, {@code failed}, {@code complete} or
     *     {@code ending}; in the history, {@code complete}, {@code failed} or {@code shutdown}
     * @param sinceMillis the time at which the task entered its state, in milliseconds since the epoch
     * @param why the reason why the task is not running, or empty
     * @param slot the slot number, or 0 for a global service
     * @param health "starting", "healthy" or "unhealthy", or empty if the task has no health check
     * @param failures how often the task has failed on its node
     * @param exitCode the exit code of the task's last run, or null if it has not exited
     * @param upToDate whether the task has its service's current specification
     * @param nodeDown whether the task's node is down, so that the state is only the last one that it has reported
     * @param result {@code complete}, {@code failed} or {@code shutdown}, or null if the task has not finished
     */
    public record Task(
            String id,
            String name,
            String service,
            String node,
            String runs,
            String state,
            long sinceMillis,
            String why,
            int slot,
            @JsonSetter(nulls = Nulls.AS_EMPTY) String health,
            int failures,

            @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable
            Integer exitCode,

            boolean upToDate,

            @JsonSetter(nulls = Nulls.AS_EMPTY) @JsonInclude(JsonInclude.Include.NON_DEFAULT)
            boolean nodeDown,

            @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable
            String result) {
        /** Describes a current task. One that has failed and is not restarted is complete, and its result is a failure. */
        public static Task of(SwarmTask task, boolean nodeDown) {
            return of(task, task.state(), nodeDown && task.result().isEmpty());
        }

        /** Describes a task in the history. */
        public static Task ofFinished(SwarmTask task) {
            return of(task, task.result().orElse(SwarmTask.Result.SHUTDOWN), false);
        }

        private static Task of(SwarmTask task, Enum<?> state, boolean nodeDown) {
            return new Task(
                    task.id(),
                    task.name(),
                    task.service(),
                    task.node(),
                    String.join(" ", task.spec().command()),
                    text(state),
                    task.since().toEpochMilli(),
                    task.why(),
                    task.slot(),
                    task.health() == SwarmTask.Health.NONE ? "" : text(task.health()),
                    task.failures(),
                    task.exitCode().isPresent() ? task.exitCode().getAsInt() : null,
                    task.isUpToDate(),
                    nodeDown,
                    task.result().map(Task::text).orElse(null));
        }

        public boolean is(SwarmTask.State other) {
            return state.equals(text(other));
        }

        /** Returns whether the task has ended without success and is not restarted. */
        public boolean hasFailedForGood() {
            return is(SwarmTask.State.COMPLETE) && result != null && !result.equals(text(SwarmTask.Result.COMPLETE));
        }

        private static String text(Enum<?> value) {
            return value.name().toLowerCase(Locale.ROOT);
        }
    }
}
