package io.dunlin.engine.tasks;

import io.dunlin.engine.http.ApiException;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmTask;
import java.io.IOException;
import java.util.List;

/** Finds the task that a path names. */
public final class TaskLookup {
    private TaskLookup() {}

    /**
     * Finds a task by its ID, its full name, or a prefix of its ID.
     *
     * @throws ApiException if no task or several tasks match
     */
    public static SwarmTask find(Swarm swarm, String text) throws IOException {
        List<SwarmTask> found = swarm.allTasks().stream()
                .filter(task -> task.id().startsWith(text)
                        || (text.endsWith(task.id()) && fullName(task).equals(text)))
                .toList();
        if (found.isEmpty()) {
            throw ApiException.notFound("task " + text + " not found");
        }
        if (found.size() > 1) {
            throw ApiException.badRequest(
                    "task " + text + " is ambiguous (" + found.size() + " matches found): give more of the ID");
        }
        return found.getFirst();
    }

    /** Returns Docker's name for a task: {@code SERVICE.SLOT.ID}, or {@code SERVICE.NODE.ID} in the global modes. */
    static String fullName(SwarmTask task) {
        return task.service() + "." + (task.slot() == 0 ? task.nodeId() : task.slot()) + "." + task.id();
    }
}
