package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.manager.NetworkAllocations.Digest;
import io.dunlin.cluster.manager.NetworkAllocations.Shard;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ViewDelta;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state that the managers send to one node. This class is not a record, because a record's {@code toString} would
 * reveal the keys.
 * <pre>
 * index (8) │ view │ gossip keys │ optional: allocations │ optional, after allocations: roster
 * </pre>
 *
 * <p>Managers always send both optional parts, but stored assignments may lack them. A delta omits the view and the
 * shards that the node already has.
 */
public final class Assignments {
    private final long index;
    private final NodeView view;
    private final List<byte[]> gossipKeys;
    private final Optional<List<NetworkAllocations>> allocations;
    private final Optional<Roster> roster;

    Assignments(long index, NodeView view, List<byte[]> gossipKeys) {
        this(index, view, gossipKeys, Optional.empty(), Optional.empty());
    }

    private Assignments(
            long index,
            NodeView view,
            List<byte[]> gossipKeys,
            Optional<List<NetworkAllocations>> allocations,
            Optional<Roster> roster) {
        this.roster = roster;
        this.index = index;
        this.view = view;
        this.gossipKeys = List.copyOf(gossipKeys);
        this.allocations = allocations;
    }

    Assignments with(List<NetworkAllocations> others) {
        return new Assignments(index, view, gossipKeys, Optional.of(others), Optional.empty());
    }

    /** Returns a copy with a roster, which is sent only together with allocations. */
    Assignments with(Roster other) {
        return new Assignments(index, view, gossipKeys, allocations, allocations.map(_ -> other));
    }

    /** Returns the Raft log index that these assignments reflect. */
    long index() {
        return index;
    }

    public NodeView view() {
        return view;
    }

    /** Returns the gossip encryption keys, newest first. The key is rotated whenever a node is removed. */
    public List<byte[]> gossipKeys() {
        return gossipKeys.stream().map(byte[]::clone).toList();
    }

    /**
     * Returns the address allocations for each network in the node's view, or empty if version 0.2.0 has stored
     * these assignments.
     */
    public Optional<List<NetworkAllocations>> allocations() {
        return allocations;
    }

    /** Returns the names and IDs of all nodes, or empty in an in-memory swarm, or if version 0.2.0 has stored these assignments. */
    public Optional<Roster> roster() {
        return roster;
    }

    /**
     * Returns whether the swarm has more than {@link Roster#LARGE_SWARM} nodes. An in-memory swarm has no roster, so the
     * nodes in its networks are counted instead.
     */
    public boolean isLargeSwarm() {
        return roster.map(Roster::isLarge)
                .orElseGet(() -> allocations.orElse(List.of()).stream()
                        .anyMatch(network -> network.entries().size() > Roster.LARGE_SWARM));
    }

    private static List<Shard> shards(List<NetworkAllocations> all) {
        return all.stream().flatMap(network -> network.shards().stream()).toList();
    }

    /**
     * Returns whether earlier assignments show a task as not started that has been started since. A node that restarted
     * from them would run that task again, even if it must run only once.
     */
    boolean hasStartedTaskSince(Assignments earlier) {
        Set<String> started =
                tasks().filter(NodeView.Task::isStarted).map(NodeView.Task::id).collect(Collectors.toSet());
        return earlier.view.isExtended()
                && earlier.tasks().anyMatch(task -> !task.isStarted() && started.contains(task.id()));
    }

    /**
     * Returns whether a service has been given other access rules since earlier assignments, or the swarm has come to
     * require verified identities. A node that restarted from them could admit clients that have been denied since.
     */
    boolean hasNewRulesSince(Assignments earlier) {
        Map<String, ServiceEntry> before = new HashMap<>();
        earlier.view.services().forEach(service -> before.put(service.id(), service));
        return view.requiresVerified() && !earlier.view.requiresVerified()
                || view.services().stream()
                        .filter(ServiceEntry::hasRules)
                        .anyMatch(service -> !service.hasRulesOf(before.getOrDefault(service.id(), service)));
    }

    /** Returns whether other assignments have the same encoding. */
    boolean isSameAs(Assignments other) {
        return index == other.index
                && hasKeysOf(other)
                && view.equals(other.view)
                && allocations.equals(other.allocations)
                && roster.equals(other.roster);
    }

    private boolean hasKeysOf(Assignments other) {
        return Arrays.deepEquals(gossipKeys.toArray(), other.gossipKeys.toArray());
    }

    /**
     * Returns whether a node that crashes may restart from earlier assignments instead of these. That holds in a large
     * swarm if only other nodes and services without access rules have changed.
     */
    boolean mayBeStoredLater(Assignments earlier) {
        return isLargeSwarm()
                && hasKeysOf(earlier)
                && view.withServices(List.of()).equals(earlier.view.withServices(List.of()))
                && restrictedServices().equals(earlier.restrictedServices());
    }

    private List<ServiceEntry> restrictedServices() {
        return view.services().stream().filter(ServiceEntry::hasRules).toList();
    }

    private Stream<NodeView.Task> tasks() {
        return view.tasks().stream().flatMap(List::stream);
    }

    /** Returns the full encoding, which a node stores on disk. */
    byte[] toBytes() {
        return encode(view.toBytes(), Set.of());
    }

    /** Encodes the difference from earlier assignments, with a {@link ViewDelta} in place of the view. */
    byte[] toDelta(Assignments base) {
        var hasShards = new HashSet<Digest>();
        base.allocations.ifPresent(all -> shards(all).forEach(shard -> hasShards.add(shard.digest())));
        base.roster.ifPresent(all -> hasShards.add(all.digest()));
        return encode(view.equals(base.view) ? new byte[0] : ViewDelta.between(base.view, view), hasShards);
    }

    private byte[] encode(byte[] viewBytes, Set<Digest> hasShards) {
        var out = new ByteWriter().int64(index).byteArray(viewBytes).list(gossipKeys, ByteWriter::byteArray);
        allocations.ifPresent(all -> out.list(all, (each, network) -> network.write(each, hasShards)));
        roster.ifPresent(all -> all.write(out, hasShards));
        return out.toBytes();
    }

    /**
     * Parses the output of {@link #toBytes()}.
     *
     * @throws MalformedBytesException if the bytes are malformed, or were written by a later version
     */
    static Assignments read(byte[] bytes) {
        return decode(bytes, Optional.empty(), NodeView::read);
    }

    /** Decodes the output of {@link #toDelta}. */
    static Assignments readDelta(byte[] delta, Assignments base) {
        return decode(delta, Optional.of(base), bytes -> ViewDelta.apply(base.view, bytes));
    }

    private static Assignments decode(
            byte[] update, Optional<Assignments> before, Function<byte[], NodeView> readView) {
        var in = new ByteReader(update);
        long index = in.int64();
        byte[] viewBytes = in.byteArray();
        NodeView view = viewBytes.length == 0 && before.isPresent() ? before.get().view : readView.apply(viewBytes);
        List<byte[]> keys = in.list(ByteReader::byteArray);
        if (in.isAtEnd()) {
            return new Assignments(index, view, keys);
        }
        Map<Digest, Shard> known = new HashMap<>();
        before.flatMap(Assignments::allocations)
                .ifPresent(all -> shards(all).forEach(one -> known.put(one.digest(), one)));
        List<NetworkAllocations> allocations = in.list(each -> NetworkAllocations.read(each, known));
        Optional<Roster> roster =
                in.isAtEnd() ? Optional.empty() : Optional.of(Roster.read(in, before.flatMap(Assignments::roster)));
        in.requireEnd();
        return new Assignments(index, view, keys, Optional.of(allocations), roster);
    }
}
