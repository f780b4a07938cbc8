package io.dunlin.swarm.manage;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.ClusterState.Attached;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.ipam.Address;
import io.dunlin.node.state.addresses.IpamAddresses;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the addresses that are allocated to tasks. An address that a node merely reports is ignored, because proxies send
 * requests to the result. Valid for one read of the cluster state.
 */
final class TaskAddresses {
    private final ClusterState state;
    private final Map<String, Index> byNetwork = new HashMap<>();

    /** The endpoints of one network. The suffix of a program's endpoint name is its short task ID. */
    private record Index(Map<String, Attached> bySuffix, Map<Address, Attached> byAddress) {}

    TaskAddresses(ClusterState state) {
        this.state = state;
    }

    /** Returns the addresses by network name, in the order of the task's networks. */
    Map<String, List<IpAddress>> of(TaskEntry task) {
        if (task.phase() == TaskPhase.ENDED || task.phase() == TaskPhase.COMPLETE) {
            return Map.of();
        }
        var all = new LinkedHashMap<String, List<IpAddress>>();
        for (String id : state.networksOf(task)) {
            String name = state.network(id).map(NetworkEntry::name).orElse(id);
            endpoint(task, byNetwork.computeIfAbsent(id, this::index))
                    .ifPresent(endpoint -> all.put(
                            name,
                            endpoint.addresses().stream().map(IpamAddresses::ip).toList()));
        }
        return Collections.unmodifiableMap(all);
    }

    private static Optional<Attached> endpoint(TaskEntry task, Index index) {
        return Stream.concat(
                        Stream.ofNullable(index.bySuffix().get(task.shortId())),
                        task.details().addresses().stream().map(index.byAddress()::get))
                .filter(Objects::nonNull)
                .filter(task::owns)
                .findFirst();
    }

    private Index index(String network) {
        var index = new Index(new HashMap<>(), new HashMap<>());
        for (Attached each : state.attached(network)) {
            index.bySuffix().put(each.endpoint().substring(each.endpoint().lastIndexOf('.') + 1), each);
            each.addresses().forEach(address -> index.byAddress().put(address, each));
        }
        return index;
    }
}
