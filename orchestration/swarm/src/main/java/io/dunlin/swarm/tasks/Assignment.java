package io.dunlin.swarm.tasks;

import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeDescription;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.service.stored.ServiceCodec;
import io.dunlin.swarm.service.stored.TaskCodec;
import java.util.List;
import java.util.Optional;

/**
 * The part of a task's assignment that does not change while the task is on this node.
 *
 * @param name the task's human-readable name
 * @param service the name of the task's service
 * @param spec the specification, with its templates expanded
 * @param networks the names of the task's networks, starting with the service's own
 * @param isolatedIn the name of the network in which the task is isolated, if any
 * @param attempts the number of restarts that the slot's earlier tasks have used
 * @param failures the number of failures that an earlier run of this node has reported
 */
public record Assignment(
        String id,
        String name,
        String service,
        String serviceId,
        String nodeId,
        int slot,
        TaskSpec spec,
        List<String> networks,
        Optional<String> isolatedIn,
        boolean isJob,
        Origin origin,
        int attempts,
        int failures) {
    /** What may have happened to a task before this agent first saw it. */
    public enum Origin {
        /** The task was assigned while this agent was running. */
        NEW,
        /** The task was assigned before the agent started, but the managers have no record of its start. */
        INHERITED,
        /** An earlier agent has reported the task's start. */
        STARTED
    }

    /**
     * Reads a task from this node's view.
     *
     * @param node this node's ID
     * @throws IllegalArgumentException if the task's specification or one of its templates is invalid
     */
    public static Assignment of(
            NodeView view, NodeView.Task task, ServiceEntry service, Origin origin, String node, NodeDescription host) {
        String name = task.name(service.name());
        TaskSpec spec = new Templates(
                        new Templates.Service(service.id(), service.name(), ServiceCodec.labels(service)),
                        new Templates.Node(node, host.hostname(), host.os(), host.architecture()),
                        new Templates.Task(task.id(), name, task.slot()))
                .expand(TaskCodec.readAssigned(task.run()));
        rejectNul(spec);
        return new Assignment(
                task.id(),
                name,
                service.name(),
                service.id(),
                node,
                task.slot(),
                spec,
                view.networksOf(task).stream().map(NetworkEntry::name).toList(),
                view.networksOf(task).stream()
                        .filter(network -> network.isIngress() && spec.isSet(TaskOption.ISOLATED))
                        .map(NetworkEntry::name)
                        .findFirst(),
                service.isJob(),
                origin,
                task.attempts(),
                task.failures());
    }

    /**
     * Throws if an environment variable contains a NUL character, which earlier releases accepted. The JDK and
     * container engines would also reject the variable, but their error messages reveal its value.
     */
    private static void rejectNul(TaskSpec spec) {
        boolean isProcess = spec.kind().equals(TaskSpec.PROGRAM) || spec.kind().equals(TaskSpec.IMAGE);
        for (String variable : spec.environment()) {
            if (isProcess && variable.indexOf(0) >= 0) {
                throw new IllegalArgumentException("environment variable " + variable.split("[=\0]", 2)[0]
                        + " contains a NUL character: replace it with \"service update --env-add\"");
            }
        }
    }

    /** Returns whether an earlier agent may have started the task. */
    public boolean isInherited() {
        return origin != Origin.NEW;
    }
}
