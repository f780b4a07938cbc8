package io.dunlin.lb;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The backends of a service that are eligible for new flows of one IP version, in ranks: the preferred local ones,
 * all healthy ones, and the last resort.
 * Immutable except for the round-robin cursors. Selection is allocation-free.
 */
final class Candidates {
    /** Stands for the port of a flow that no backend refuses. It is not a valid port, so it is never closed. */
    static final int ANY_PORT = 0;

    /**
     * The round-robin positions, which all snapshots of a service share.
     *
     * @param next advances with each new flow to a port
     * @param overflow advances with each new flow whose turn fell on a backend that it cannot use
     */
    record Cursors(PortTurns next, AtomicLong overflow) {}

    private final Cursors cursors;
    private final Member[] members;
    private final @Nullable BackendSelector selector;

    /** The next rank that has any backends. */
    private final @Nullable Candidates fallback;

    private Candidates(Strategy strategy, List<Member> members, Cursors cursors, @Nullable Candidates fallback) {
        this.cursors = cursors;
        this.members = members.toArray(Member[]::new);
        this.selector = members.isEmpty() ? null : BackendSelector.of(strategy, this.members, cursors);
        this.fallback = fallback;
    }

    /**
     * Returns the eligible backends among all members of a service.
     *
     * @param node the name of the local node
     * @param before the candidates of the service's previous snapshot, or null if the service is new
     */
    static Candidates of(Service service, List<Member> all, boolean ipv4, String node, @Nullable Candidates before) {
        Cursors cursors = before == null ? new Cursors(new PortTurns(), new AtomicLong()) : before.cursors;
        List<Member> reachable = all.stream()
                .filter(member -> member.backend().address(ipv4) != null)
                .toList();
        List<Member> lastResort =
                reachable.stream().filter(Member::isLastResort).toList();
        List<Member> healthy = reachable.stream().filter(Member::isHealthy).toList();
        List<Member> local = healthy.stream()
                .filter(member ->
                        service.prefersLocal() && member.backend().node().equals(node))
                .toList();
        Candidates best = null;
        for (List<Member> rank : List.of(lastResort, healthy, local)) {
            best = rank.isEmpty() ? best : new Candidates(service.strategy(), rank, cursors, best);
        }
        return best != null ? best : new Candidates(service.strategy(), List.of(), cursors, null);
    }

    /** Returns the backend whose turn it is, or null if there is none. */
    @Nullable
    Member select(FlowKey client, int port) {
        return selector == null
                ? null
                : members[selector.select(client.clientHigh, client.clientLow, client.protocol, port)];
    }

    /** Returns a backend that passes the filter, from the best rank that has one, or else null. */
    @Nullable
    Member substitute(FlowKey client, Predicate<Member> filter) {
        int index = selector == null
                ? BackendSelector.NONE
                : selector.substitute(client.clientHigh, client.clientLow, filter);
        if (index != BackendSelector.NONE) {
            return members[index];
        }
        return fallback == null ? null : fallback.substitute(client, filter);
    }
}
