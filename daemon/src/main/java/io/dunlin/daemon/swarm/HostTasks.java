package io.dunlin.daemon.swarm;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.Membership;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.reconcile.Participation;
import io.dunlin.runners.programs.Programs;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.tasks.HostRoom;
import io.dunlin.swarm.tasks.Orchestrator;
import io.dunlin.swarm.tasks.TaskAgent;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The tasks that a host runs for its swarm. They go on while its node starts anew, and end with the program that runs it. */
final class HostTasks {
    private static final String DIRECTORY = "tasks";

    private final Membership membership;
    private final Host host;
    private final Path directory;
    private volatile @Nullable TaskAgent keeper;

    /** @param directory of the host's swarm */
    HostTasks(Membership membership, Host host, Path directory) {
        this.membership = membership;
        this.host = host;
        this.directory = directory.resolve(DIRECTORY);
    }

    /** What looks after tasks as long as a node runs. */
    record Care(TaskAgent keeper, Orchestrator leader) implements AutoCloseable {
        @Override
        public void close() {
            leader.close();
            keeper.close();
        }
    }

    /** @param further runs containers, where the node serves an engine */
    Care attend(
            OverlayNode node,
            NetworkReconciler networks,
            Participation participation,
            Optional<TaskRunner> further,
            Consumer<String> lines) {
        var runners = new ArrayList<TaskRunner>();
        Programs.obstacle()
                .ifPresentOrElse(
                        why -> lines.accept("this host runs no programs as tasks of services: " + why),
                        () -> runners.add(new Programs(directory)));
        further.ifPresent(runners::add);
        var started = new TaskAgent(
                membership,
                host,
                List.copyOf(runners),
                HostRoom.get(),
                new TasksNetworks(networks, participation),
                lines);
        keeper = started;
        return new Care(started, new Orchestrator(membership, host, node, lines));
    }

    /** Ends all tasks of this host, connections first. The node has to be there for that. */
    void end() throws IOException {
        TaskAgent running = keeper;
        try {
            if (running != null) {
                running.end();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("tasks may still run");
        }
    }
}
