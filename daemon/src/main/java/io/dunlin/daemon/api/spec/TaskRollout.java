package io.dunlin.daemon.api.spec;

import io.dunlin.daemon.config.NodeFile;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.swarm.Replicas;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link TaskChange} that configures rolling updates.
 *
 * @param atATime the number of tasks replaced at a time, or 0 for all
 * @param pause how long a new task must run before the next one is replaced, such as {@code 10s}
 * @param order {@code start-first} or {@code stop-first}
 * @param onFailure the action when a new task fails: {@code rollback} or {@code pause}
 */
public record TaskRollout(
        @Nullable Integer atATime,
        @Nullable String pause,
        @Nullable String order,
        @Nullable String onFailure) {
    public static final TaskRollout NONE = new TaskRollout(null, null, null, null);

    Replicas applyTo(Replicas replicas) {
        Replicas.Exchange before = replicas.exchange();
        return replicas.exchange(new Replicas.Exchange(
                atATime == null ? before.atATime() : atATime,
                pause == null ? before.pause() : NodeFile.duration(pause),
                order == null ? before.isStartFirst() : isFirst("update order", order, "start-first", "stop-first"),
                onFailure == null
                        ? before.isTakenBack()
                        : isFirst("update failure action", onFailure, "rollback", "pause")));
    }

    /**
     * Parses a setting with two allowed values, ignoring case. Returns true for {@code first} and false for
     * {@code second}.
     */
    private static boolean isFirst(String setting, String value, String first, String second) {
        if (!value.equalsIgnoreCase(first) && !value.equalsIgnoreCase(second)) {
            throw new BadInput("invalid " + setting + " \"" + value + "\": expected " + first + " or " + second);
        }
        return value.equalsIgnoreCase(first);
    }
}
