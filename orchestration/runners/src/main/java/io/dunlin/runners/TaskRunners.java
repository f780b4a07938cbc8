package io.dunlin.runners;

import io.dunlin.runners.containers.ContainerTasks;
import io.dunlin.runners.programs.Programs;
import io.dunlin.swarm.SwarmConfig;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSpec;
import java.nio.file.Path;

/**
 * Creates the task runners of {@code overlay-node} for an embedded swarm node:
 *
 * <pre>{@code
 * SwarmConfig config = SwarmConfig.of(node, state)
 *         .runs(TaskRunners.programs(state))
 *         .runs(TaskRunners.containers(Path.of("/run/docker.sock")));
 * }</pre>
 *
 * <p>Both runners need Linux and root. Each belongs to one node. Closing the node stops its tasks. If the JVM is killed, the tasks keep running, and the
 * node adopts them when it resumes.
 */
public final class TaskRunners {
    private TaskRunners() {}

    /**
     * Returns a runner for tasks that are {@linkplain TaskSpec#program host programs}. Each task gets its own network
     * namespace. The runner needs {@code ip}, {@code setsid} and {@code dd}. If one of them is missing or the JVM does
     * not run as root, the node logs the reason, and no program tasks are scheduled on it.
     *
     * @param directory the parent of the {@code tasks} directory, in which the runner stores each task's state and
     *     output. It may be the node's {@linkplain SwarmConfig#directory() state directory}. The runner deletes any other
     *     files in {@code tasks}
     */
    public static TaskRunner programs(Path directory) {
        return new Programs(directory.resolve("tasks"));
    }

    /**
     * Returns a runner for tasks that are {@linkplain TaskSpec#image container images}, using Docker or Podman. No
     * container tasks are scheduled on the node until the socket exists. With Docker, the node also serves the network
     * driver {@code dunlin}, in {@code docker/plugins} next to the socket.
     *
     * <p>Only one node may use a container engine: the runner removes every task container that is not assigned to its
     * node.
     *
     * @param socket the engine's API socket, usually {@code /run/docker.sock} or {@code /run/podman/podman.sock}
     * @throws IllegalArgumentException if the file name, which identifies the engine, is neither {@code docker.sock}
     *     nor {@code podman.sock}
     */
    public static TaskRunner containers(Path socket) {
        return ContainerTasks.ofSocket(socket);
    }

    /**
     * Like {@link #containers(Path)}, for a node that serves the Engine API.
     *
     * @param engineApi the node's Engine API socket, which tasks with {@link io.dunlin.swarm.TaskOption#ENGINE_API} get
     *     in place of the engine's. The engine must see it at the same path
     */
    public static TaskRunner containers(Path socket, Path engineApi) {
        return ContainerTasks.ofSocket(socket).engineApi(engineApi);
    }
}
