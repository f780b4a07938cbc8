package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytes;
import io.dunlin.cluster.state.Command.Attach;
import io.dunlin.ipam.IpamState;
import io.dunlin.ipam.MalformedStateException;
import io.dunlin.ipam.UsageListener;
import java.util.List;

/**
 * The tables and scalar values of a {@link ClusterState}, and their encoding in snapshots and backups. Only {@link
 * Transitions} changes them. Not thread-safe.
 */
final class StateData {
    String swarm = "";
    int dataPathPort;
    int level = 1;
    long nowMillis = Long.MIN_VALUE;
    long keysDueMillis = Long.MAX_VALUE;
    Nodes nodes = new Nodes();
    Trust trust = new Trust();
    Answers answers = new Answers();
    IpamState pools;
    Networks networks;
    Services services;
    Tasks tasks = new Tasks();
    Secrets secrets = new Secrets();
    long changes;

    StateData(IpamState pools) {
        this.pools = pools;
        this.networks = new Networks(pools);
        this.services = new Services(pools, networks);
    }

    boolean runsTasks() {
        return level >= ClusterState.OF_TASKS;
    }

    List<String> managerIds() {
        return nodes.all().stream()
                .filter(node -> node.role() == Role.MANAGER)
                .map(NodeEntry::id)
                .toList();
    }

    /**
     * Returns whether an endpoint belongs to a task of its node in that network. The endpoint name of a program ends
     * with the short id of its task; that of a container cannot be checked.
     */
    boolean isTaskEndpoint(Attach attach) {
        return tasks.on(attach.node()).stream()
                .anyMatch(task -> services.find(task.service())
                        .filter(service -> service.network().equals(attach.network()))
                        .filter(service ->
                                service.hasContainers() || attach.endpoint().endsWith("." + task.shortId()))
                        .isPresent());
    }

    byte[] toBytes() {
        var out = new ByteWriter()
                .small(level)
                .text(swarm)
                .small(dataPathPort)
                .number(nowMillis)
                .number(keysDueMillis);
        nodes.write(out);
        trust.write(out, level);
        answers.write(out);
        out.raw(pools.toBytes());
        networks.write(out);
        services.write(out);
        if (runsTasks()) {
            tasks.write(out);
        }
        if (level >= ClusterState.OF_SECRETS) {
            secrets.write(out);
        }
        return out.toBytes();
    }

    static StateData read(byte[] bytes) {
        var in = new ByteReader(bytes);
        int level = in.small();
        if (level < 1 || level > ClusterState.NEWEST_LEVEL) {
            throw new MalformedBytes("unsupported state format level " + level + ": this version supports 1 to "
                    + ClusterState.NEWEST_LEVEL);
        }
        String swarm = in.text();
        int dataPathPort = in.small();
        long nowMillis = in.number();
        long keysDueMillis = in.number();
        Nodes nodes = Nodes.read(in);
        Trust trust = Trust.read(in, level);
        Answers answers = Answers.read(in);
        var state = new StateData(pools(in.raw()));
        state.networks = Networks.read(in, state.pools);
        state.services = Services.read(in, state.pools, state.networks);
        state.tasks = level >= ClusterState.OF_TASKS ? Tasks.read(in) : new Tasks();
        state.secrets = level >= ClusterState.OF_SECRETS ? Secrets.read(in) : new Secrets();
        in.end();
        state.level = level;
        state.swarm = swarm;
        state.dataPathPort = dataPathPort;
        state.nowMillis = nowMillis;
        state.keysDueMillis = keysDueMillis;
        state.nodes = nodes;
        state.trust = trust;
        state.answers = answers;
        return state;
    }

    private static IpamState pools(byte[] bytes) {
        try {
            return IpamState.read(bytes, UsageListener.NONE);
        } catch (MalformedStateException e) {
            throw new MalformedBytes("invalid address pools: " + e.getMessage());
        }
    }
}
