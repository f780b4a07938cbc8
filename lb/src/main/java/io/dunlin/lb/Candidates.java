package io.dunlin.lb;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The backends of a service that are eligible for new flows of one IP version, and the selector that picks one.
 * Immutable except for the round-robin cursors. Selection is allocation-free.
 */
final class Candidates {
    /** Stands for the port of a flow that no backend refuses. It is not a valid port, so it is never closed. */
    static final int ANY_PORT = 0;

    /**
     * The round-robin positions, which all snapshots of a service share.
     *
     * @param next advances with each new flow
     * @param overflow advances with each new flow whose turn fell on a backend that has its port closed
     */
    record Cursors(AtomicLong next, AtomicLong overflow) {}

    private final Cursors cursors;
    private final Member[] members;
    private final @Nullable BackendSelector selector;
    private final boolean hasClosedPorts;

    /** The backends of all nodes, if {@link #members} has only the local ones and some of their ports are closed. */
    private final @Nullable Candidates fallback;

    private Candidates(Strategy strategy, List<Member> members, Cursors cursors, @Nullable Candidates fallback) {
        this.cursors = cursors;
        this.members = members.toArray(Member[]::new);
        this.selector = members.isEmpty() ? null : BackendSelector.of(strategy, this.members, cursors);
        this.hasClosedPorts = hasClosedPorts(members);
        this.fallback = fallback;
    }

    /**
     * Returns the eligible backends among all members of a service.
     *
     * @param node the name of the local node
     * @param before the candidates of the service's previous snapshot, or null if the service is new
     */
    static Candidates of(Service service, List<Member> all, boolean ipv4, String node, @Nullable Candidates before) {
        Cursors cursors = before == null ? new Cursors(new AtomicLong(), new AtomicLong()) : before.cursors;
        List<Member> healthy =
                all.stream().filter(member -> member.acceptsNewFlows(ipv4)).toList();
        List<Member> local = healthy.stream()
                .filter(member ->
                        service.prefersLocal() && member.backend().node().equals(node))
                .toList();
        if (local.isEmpty()) {
            return new Candidates(service.strategy(), healthy, cursors, null);
        }
        Candidates fallback = hasClosedPorts(local) ? new Candidates(service.strategy(), healthy, cursors, null) : null;
        return new Candidates(service.strategy(), local, cursors, fallback);
    }

    private static boolean hasClosedPorts(List<Member> members) {
        return members.stream()
                .anyMatch(member -> !member.readiness().closedPorts().isEmpty());
    }

    /** Returns the candidates for a backend port: these, unless they are the local ones and all have it closed. */
    Candidates forPort(int port) {
        if (fallback == null) {
            return this;
        }
        for (Member member : members) {
            if (member.isOpen(port)) {
                return this;
            }
        }
        return fallback;
    }

    int size() {
        return members.length;
    }

    Member get(int index) {
        return members[index];
    }

    /**
     * Selects a backend for a new flow, and returns its index, or {@link BackendSelector#NONE} if no backend has the
     * port open.
     *
     * @param port the backend port of a TCP flow, or {@link #ANY_PORT}
     */
    int select(long clientHigh, long clientLow, int port) {
        return selector == null
                ? BackendSelector.NONE
                : selector.select(clientHigh, clientLow, hasClosedPorts ? port : ANY_PORT);
    }

    /** Returns whether the backend with the given index accepts new flows to the port. */
    boolean isOpen(int index, int port) {
        return !hasClosedPorts || members[index].isOpen(port);
    }
}
