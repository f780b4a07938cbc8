package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.state.Command.Attach;
import io.dunlin.ipam.IpamState;
import io.dunlin.ipam.MalformedStateException;
import io.dunlin.ipam.UsageListener;
import java.time.Duration;
import java.util.List;

/**
 * The tables and scalar values of a {@link ClusterState}, and their encoding in snapshots and backups. Only {@link
 * Transitions} changes them. Not thread-safe.
 *
 * <p>The fields that {@link ClusterState#EXTENDED_LEVEL} adds to services, tasks, capacities and secrets follow the
 * encoding of level 6, in the same order as the entries that they belong to. The retired networks and the revisions come last,
 * followed by the temporary nodes if the swarm has had any. {@link ClusterState#VERIFIED_LEVEL} always has the temporary
 * nodes, and appends the scoped tokens and {@code requiresVerified}. {@link ClusterState#HEARTBEAT_LEVEL} appends the
 * heartbeat, and {@link ClusterState#NAMES_LEVEL} each token's endpoint names if any token has some.
 */
final class StateData {
    String swarm = "";
    int dataPathPort;
    int level = 1;
    long nowMillis = Long.MIN_VALUE;
    long keysDueMillis = Long.MAX_VALUE;
    Nodes nodes = new Nodes();
    TrustState trust = new TrustState();
    OutcomeCache outcomes = new OutcomeCache();
    IpamState pools;
    Networks networks;
    Services services;
    Tasks tasks = new Tasks();
    Secrets secrets = new Secrets();
    final TemporaryNodes temporary = new TemporaryNodes();
    final ScopedTokens tokens = new ScopedTokens();
    boolean requiresVerified;
    Duration heartbeat = Heartbeat.DEFAULT;
    final Revisions revisions = new Revisions(this);
    long changes;

    StateData(IpamState pools) {
        this.pools = pools;
        this.networks = new Networks(pools);
        this.services = new Services(pools, networks, () -> level);
    }

    boolean runsTasks() {
        return level >= ClusterState.TASKS_LEVEL;
    }

    boolean isExtended() {
        return level >= ClusterState.EXTENDED_LEVEL;
    }

    boolean encryptsByDefault() {
        return level >= ClusterState.ENCRYPTED_LEVEL;
    }

    /** Returns the IDs of a task's networks; empty if its service has been removed. */
    List<String> networksOf(TaskEntry task) {
        return services.find(task.service())
                .map(service -> task.networks().isEmpty() ? List.of(service.network()) : task.networks())
                .orElse(List.of());
    }

    /** Returns whether a node may only attach endpoints: it gets no tasks, publishes no ports, and is never a manager. */
    boolean onlyAttaches(String node) {
        return temporary.contains(node) || tokens.ofNode(node).isPresent();
    }

    List<String> managerIds() {
        return nodes.all().stream()
                .filter(node -> node.role() == Role.MANAGER)
                .map(NodeEntry::id)
                .toList();
    }

    /**
     * Returns whether an attach request is for a task's endpoint. The request must name the task's node and one of its
     * networks. For a program task, the endpoint name must also end with the short task ID; container endpoint names
     * cannot be verified.
     */
    boolean isTaskEndpoint(Attach attach) {
        // An endpoint's name usually ends with its task's short ID, so the first candidate matches.
        String suffix = attach.endpoint().substring(attach.endpoint().lastIndexOf('.') + 1);
        return tasks.startingAt(attach.node(), suffix)
                .anyMatch(task -> services.find(task.service())
                        .filter(_ -> networksOf(task).contains(attach.network()))
                        .filter(service ->
                                service.hasContainers() || attach.endpoint().endsWith("." + task.shortId()))
                        .isPresent());
    }

    byte[] toBytes() {
        var out = new ByteWriter()
                .int32(level)
                .string(swarm)
                .int32(dataPathPort)
                .int64(nowMillis)
                .int64(keysDueMillis);
        nodes.write(out);
        trust.write(out, level);
        outcomes.write(out);
        out.byteArray(pools.toBytes());
        networks.write(out);
        services.write(out);
        if (runsTasks()) {
            tasks.write(out);
        }
        if (level >= ClusterState.SECRETS_LEVEL) {
            secrets.write(out);
        }
        if (isExtended()) {
            services.writeExtension(out);
            tasks.writeExtension(out);
            secrets.writeExtension(out);
            networks.writeExtension(out);
            revisions.write(out);
            if (!temporary.isEmpty() || level >= ClusterState.VERIFIED_LEVEL) {
                temporary.write(out);
            }
        }
        if (level >= ClusterState.VERIFIED_LEVEL) {
            tokens.write(out);
            out.bool(requiresVerified);
        }
        if (level >= ClusterState.HEARTBEAT_LEVEL) {
            out.int64(heartbeat.toNanos());
        }
        if (tokens.hasNames()) {
            tokens.writeNames(out);
        }
        return out.toBytes();
    }

    static StateData read(byte[] bytes) {
        var in = new ByteReader(bytes);
        int level = in.int32();
        if (level < 1 || level > ClusterState.NEWEST_LEVEL) {
            throw new MalformedBytesException("unsupported state format level " + level
                    + ": this version supports 1 to " + ClusterState.NEWEST_LEVEL);
        }
        String swarm = in.string();
        int dataPathPort = in.int32();
        long nowMillis = in.int64();
        long keysDueMillis = in.int64();
        Nodes nodes = Nodes.read(in);
        TrustState trust = TrustState.read(in, level);
        OutcomeCache outcomes = OutcomeCache.read(in);
        var state = new StateData(pools(in.byteArray()));
        state.networks = Networks.read(in, state.pools);
        state.services = Services.read(in, state.pools, state.networks, () -> state.level);
        state.tasks = level >= ClusterState.TASKS_LEVEL ? Tasks.read(in) : new Tasks();
        state.secrets = level >= ClusterState.SECRETS_LEVEL ? Secrets.read(in) : new Secrets();
        if (level >= ClusterState.EXTENDED_LEVEL) {
            state.services.readExtension(in);
            state.tasks.readExtension(in);
            state.secrets.readExtension(in);
            state.networks.readExtension(in);
            state.revisions.read(in);
            if (!in.isAtEnd()) {
                state.temporary.read(in);
            }
        }
        if (level >= ClusterState.VERIFIED_LEVEL) {
            state.tokens.read(in);
            state.requiresVerified = in.bool();
        }
        if (level >= ClusterState.HEARTBEAT_LEVEL) {
            state.heartbeat = Heartbeat.read(in);
        }
        if (level >= ClusterState.NAMES_LEVEL && !in.isAtEnd()) {
            state.tokens.readNames(in);
        }
        in.requireEnd();
        state.level = level;
        state.swarm = swarm;
        state.dataPathPort = dataPathPort;
        state.nowMillis = nowMillis;
        state.keysDueMillis = keysDueMillis;
        state.nodes = nodes;
        state.trust = trust;
        state.outcomes = outcomes;
        return state;
    }

    private static IpamState pools(byte[] bytes) {
        try {
            return IpamState.read(bytes, UsageListener.NONE);
        } catch (MalformedStateException e) {
            throw new MalformedBytesException("invalid address pools: " + e.getMessage());
        }
    }
}
