package io.dunlin.swarm.tasks;

import io.dunlin.cluster.manager.TaskHostnames;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.service.stored.TaskCodec;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds a task's host name on a manager, with the same result as its {@link Assignment}. The task's node is not asked,
 * because it could then claim any name in DNS.
 */
public final class GrantedHostnames implements TaskHostnames {
    /**
     * The placeholders of what a worker reports about itself, and of labels, which can change while the task runs with
     * its earlier host name.
     */
    private static final Pattern UNRELIABLE = Pattern.compile("\\.(Node\\.(Hostname|Platform)|Service\\.Labels)");

    @Override
    public Optional<String> of(ClusterState state, TaskEntry task, String network) {
        ServiceEntry service = state.service(task.service()).orElse(null);
        // Most tasks have no host name, and a new manager would otherwise parse the specifications of all of them.
        if (service == null || !task.run().contains(TaskOption.HOSTNAME.name())) {
            return Optional.empty();
        }
        if (isIngress(state, network)) {
            return Optional.empty(); // It would hide an external name from unrelated services.
        }
        try {
            TaskSpec spec = TaskCodec.read(task.run());
            if (spec.get(TaskOption.HOSTNAME).filter(UNRELIABLE.asPredicate()).isPresent()) {
                return Optional.empty();
            }
            return templates(service, task).hostname(spec).filter(name -> !name.equalsIgnoreCase("localhost"));
        } catch (IllegalArgumentException _) {
            return Optional.empty(); // The task's node reports the same error as the task's failure.
        }
    }

    private static boolean isIngress(ClusterState state, String network) {
        return state.networks().stream()
                .anyMatch(each -> each.isIngress() && each.id().equals(network));
    }

    private static Templates templates(ServiceEntry service, TaskEntry task) {
        String name = new NodeView.Task(task.id(), service.id(), task.slot(), "", true, false).name(service.name());
        return new Templates(
                new Templates.Service(service.id(), service.name(), Map.of()),
                new Templates.Node(task.node(), "", "", ""),
                new Templates.Task(task.id(), name, task.slot()));
    }
}
