package io.dunlin.cluster.manager;

import io.dunlin.cluster.identity.AesGcmCipher;
import io.dunlin.cluster.identity.Identifiers;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.Views;
import io.dunlin.ipam.IpamConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Simulates the managers of a swarm in memory, so that applications can be tested with all nodes in one JVM. Commands
 * are applied to a real {@link ClusterState}, without Raft, certificates, files or sockets. Thread-safe.
 */
public final class MemoryManagers {
    /**
     * The number of gossip keys in use. The previous key is kept alongside the newest one, because some nodes may not
     * have received the newest key yet.
     */
    private static final int GOSSIP_KEYS = 2;

    private static final String ROOT = "none";

    private final Host host;
    private final AesGcmCipher root;
    private final IpamConfig pools;
    private final int dataPathPort;
    private final StateListeners stateListeners = new StateListeners();
    private final ClusterState state = ClusterState.empty(); // This and the following fields are guarded by this.
    private final Map<String, MemoryClusterMember> members = new LinkedHashMap<>();
    private final List<byte[]> gossipKeys = new ArrayList<>();
    private final AllocationCache allocations;
    private long index;

    /**
     * Creates the managers. The first node to join initializes the swarm.
     *
     * @param pools the address pools from which networks get their subnets
     * @param dataPathPort the default UDP port of the nodes' data path
     */
    public MemoryManagers(Host host, IpamConfig pools, int dataPathPort) {
        this.host = host;
        this.allocations = new AllocationCache(host.hostnames());
        this.root = new AesGcmCipher(AesGcmCipher.newKey(host.random()));
        this.pools = pools;
        this.dataPathPort = dataPathPort;
    }

    /**
     * Adds a node. The first node becomes a manager regardless of the requested role.
     *
     * @param name the node's name; the swarm appends a suffix if another node has it
     * @param address the address at which other nodes reach it
     * @throws RejectedException if the pools are invalid
     */
    public synchronized MemoryClusterMember join(String name, InetSocketAddress address, Role role) throws IOException {
        String id = Identifiers.next(host.random());
        boolean isFirst = state.swarm().isEmpty();
        var entry = NodeEntry.of(
                id,
                state.nodeNames().nameFor(id, name),
                isFirst ? Role.MANAGER : role,
                ClusterState.NEWEST_LEVEL,
                host.clock().millis());
        if (isFirst) {
            addKey();
        }
        var member = new MemoryClusterMember(this, id, address, new RequestSequence(id, host.clock()));
        Command command = isFirst
                ? new Command.InitSwarm(Identifiers.next(host.random()), entry, ROOT, pools, dataPathPort)
                : new Command.AddNode(entry, "");
        MemoryClusterMember sender =
                isFirst ? member : members.values().iterator().next();
        members.put(id, member);
        if (sender.submit(command) instanceof Outcome.Rejected refused) {
            members.remove(id);
            throw new RejectedException(refused.message());
        }
        return member;
    }

    SecretCipher secretCipher(ClusterStore swarm) {
        return new SecretCipher(swarm, () -> Map.of(ROOT, root), host.random());
    }

    StateListeners stateListeners() {
        return stateListeners;
    }

    private void addKey() {
        gossipKeys.addFirst(AesGcmCipher.newKey(host.random()));
        if (gossipKeys.size() > GOSSIP_KEYS) {
            gossipKeys.removeLast();
        }
    }

    synchronized Outcome apply(Request request) {
        Predicate<String> affected = Views.affected(state, request.command());
        index++;
        int removals = state.removals();
        Outcome outcome = state.apply(request);
        if (outcome instanceof Outcome.Done) {
            if (state.removals() > removals) {
                addKey();
            }
            members.values().stream()
                    .filter(member -> affected.test(member.node()) || hasStaleAllocations(member))
                    .forEach(this::publish);
            stateListeners.changed(state);
        }
        return outcome;
    }

    private boolean hasStaleAllocations(MemoryClusterMember member) {
        return member.assignments()
                .filter(assignments ->
                        !assignments.allocations().equals(Optional.of(allocations.of(state, assignments.view()))))
                .isPresent();
    }

    /** Sends a node its current assignments, unless it is partitioned. */
    synchronized void publish(MemoryClusterMember member) {
        NodeView view = Views.of(state, member.node());
        member.receive(new Assignments(index, view, gossipKeys).with(allocations.of(state, view)));
    }

    synchronized <T> T read(Function<ClusterState, T> query) {
        return query.apply(state);
    }

    /** Returns the addresses of the reachable managers, keyed by node ID. */
    synchronized Map<String, InetSocketAddress> managers() {
        var found = new LinkedHashMap<String, InetSocketAddress>();
        state.nodes().stream()
                .filter(node -> node.role() == Role.MANAGER)
                .map(node -> members.get(node.id()))
                .filter(member -> member != null && !member.isCutOff())
                .forEach(member -> found.put(member.node(), member.address()));
        return found;
    }

    synchronized Collection<String> cutOff() {
        return members.values().stream()
                .filter(MemoryClusterMember::isCutOff)
                .map(MemoryClusterMember::node)
                .toList();
    }

    synchronized MemoryClusterMember member(String node) throws IOException {
        MemoryClusterMember member = members.get(node);
        if (member == null) {
            throw new IOException("node " + node + " did not respond in time");
        }
        return member;
    }

    synchronized Set<String> reachable(Set<String> nodes) {
        return members.values().stream()
                .filter(member -> !member.isCutOff())
                .map(MemoryClusterMember::node)
                .filter(nodes::contains)
                .collect(Collectors.toSet());
    }

    synchronized void remove(MemoryClusterMember member) {
        members.remove(member.node());
        stateListeners.notifyObservers(); // The member may have been the leader.
    }
}
