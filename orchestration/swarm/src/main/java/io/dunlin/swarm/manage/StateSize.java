package io.dunlin.swarm.manage;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceSize;
import io.dunlin.swarm.service.stored.ReplicasCodec;
import java.util.Map;
import java.util.Optional;

/**
 * Limits the total size of the user-supplied data in the cluster state: service settings, each task's copy of its
 * specification, and labels. Secrets have a separate limit. A change that does not increase the total is always
 * accepted, so that a swarm that is over the limit can shrink.
 */
final class StateSize {
    /**
     * The maximum cluster state size, in bytes. The limit is only 5% of the maximum heap, because snapshots, backups
     * and per-node views each copy the cluster state. With the default heap of 128 MB, a manager runs out of memory at
     * a state size of 16 MiB. The limit is also capped so that a snapshot fits in one RPC frame.
     */
    private static final long MAX_BYTES = (long) Math.clamp(Runtime.getRuntime().maxMemory() / 20 >> 20, 6, 32) << 20;

    private StateSize() {}

    /** Returns an error message if the command would make the cluster state exceed its size limit. */
    static Optional<String> violation(ClusterState state, Command command) {
        long growth = growth(state, command);
        long total = growth <= 0 ? 0 : growth + total(state);
        return total <= MAX_BYTES
                ? Optional.empty()
                : Optional.of("the total size of the swarm's services, tasks and labels would be " + total
                        + " bytes: the maximum is "
                        + MAX_BYTES + ". Every task has a copy of its command and variables: pass large settings"
                        + " in files or secrets, remove services, or give all managers a larger heap");
    }

    private static long growth(ClusterState state, Command command) {
        return switch (command) {
            case Command.CreateService create -> size(state, create.service());
            case Command.UpdateService update ->
                state.service(update.service())
                        .map(before -> size(state, update.applyTo(before)) - size(state, before))
                        .orElse(0L);
            case Command.CreateNetwork create -> size(create.network().labels());
            case Command.SetNode set -> growth(state, set.node(), set.labels());
            case Command.UpdateNode update -> growth(state, update.node(), update.labels());
            default -> 0;
        };
    }

    private static long growth(ClusterState state, String node, Map<String, String> labels) {
        return size(labels) - state.node(node).map(each -> size(each.labels())).orElse(0L);
    }

    private static long total(ClusterState state) {
        return state.services().stream()
                        .mapToLong(each -> size(state, each, state.size(each))
                                + state.size(each).previousBytes())
                        .sum()
                + state.networks().stream()
                        .mapToLong(each -> size(each.labels()))
                        .sum()
                + state.nodes().stream().mapToLong(each -> size(each.labels())).sum();
    }

    private static long size(ClusterState state, ServiceEntry service) {
        return size(state, service, ServiceSize.of(service));
    }

    /**
     * Returns the size of a service and its tasks, in bytes. Its previous definition counts only towards the total, or else
     * a swarm that is over the limit could not remove labels.
     */
    private static long size(ClusterState state, ServiceEntry service, ServiceSize size) {
        return size.ownBytes() + ReplicasCodec.maxTasks(service, state.nodes().size()) * size.bytesPerTask();
    }

    private static long size(Map<String, String> labels) {
        return labels.entrySet().stream().mapToLong(ServiceSize::bytes).sum();
    }
}
