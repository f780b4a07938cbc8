package io.dunlin.swarm;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.SwarmPart;
import io.dunlin.node.OverlayNode;
import io.dunlin.swarm.health.SwarmProblems;
import io.dunlin.swarm.overlay.ServiceKeeper;
import io.dunlin.swarm.overlay.SwarmGossip;
import io.dunlin.swarm.overlay.SwarmServices;
import io.dunlin.swarm.overlay.Troubles;
import io.dunlin.swarm.tasks.HostRoom;
import io.dunlin.swarm.tasks.JoinedNetworks;
import io.dunlin.swarm.tasks.Orchestrator;
import io.dunlin.swarm.tasks.TaskAgent;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** A node on the overlay with all that keeps it as its swarm wants it. */
final class OverlayPart implements Closeable {
    private final SwarmGossip gossip;
    private final OverlayNode node;
    private final ServiceKeeper keeper;
    private final SwarmServices services;
    private final JoinedNetworks joined;
    private final TaskAgent tasks;
    private final Orchestrator leader;
    private final Closeable end;

    /**
     * Begins to offer the swarm's services.
     *
     * @param node started, with that gossip
     * @param runners of the node's tasks
     * @param lines gets what happens, for people
     * @param end of the node's part in its swarm
     */
    OverlayPart(
            SwarmPart part,
            Host host,
            SwarmGossip gossip,
            OverlayNode node,
            List<TaskRunner> runners,
            Consumer<String> lines,
            Closeable end) {
        this.gossip = gossip;
        this.node = node;
        this.keeper = new ServiceKeeper(node, lines);
        this.services = new SwarmServices(part, keeper::offer, lines);
        this.joined = new JoinedNetworks(node, () -> keeper.offer(services.now()));
        this.tasks = new TaskAgent(part, host, runners, HostRoom.get(), joined, lines);
        this.leader = new Orchestrator(part, host, node, lines);
        this.end = end;
        node.health().include(() -> Troubles.asProblems(services.troubles()));
        node.health().include(() -> Troubles.asProblems(tasks.troubles()));
        node.health().include(() -> Troubles.asProblems(leader.troubles()));
        node.health().include(new SwarmProblems(part, host, node));
    }

    OverlayNode node() {
        return node;
    }

    /** The program uses a network from now on. */
    void use(String network) {
        joined.leaveToProgram(network);
    }

    @Override
    public void close() throws IOException {
        leader.close();
        try {
            tasks.end();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        services.close();
        keeper.close();
        try {
            node.close();
        } finally {
            gossip.close();
            end.close();
        }
    }
}
