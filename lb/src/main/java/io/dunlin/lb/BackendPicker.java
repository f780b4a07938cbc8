package io.dunlin.lb;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Picks backends for a proxy that opens its own connections, with the strategies of a {@link Balancer}. Only healthy backends
 * are picked. Thread-safe; picking takes no lock.
 *
 * @since 0.9.0
 */
public final class BackendPicker {
    /** A round robin has a place for each port, and this class needs only one. */
    private static final int PORT = 1;

    private final Strategy strategy;
    private final Candidates.Cursors cursors = new Candidates.Cursors(new PortTurns(), new AtomicLong());

    /** The backends in any state, so that one that recovers still has its open picks. Guarded by this. */
    private Map<Member.Key, Member> known = Map.of();

    /** The round robin remembers its place by these IDs. Guarded by this. */
    private int nextId;

    private volatile Optional<Healthy> healthy = Optional.empty();

    private record Healthy(List<Member> members, BackendSelector selector) {}

    /** One use of a backend, such as a connection. It counts for {@link Strategy#LEAST_FLOWS} until it is closed. */
    public static final class Pick implements AutoCloseable {
        private final Member member;
        private final AtomicBoolean isOpen = new AtomicBoolean(true);

        private Pick(Member member) {
            this.member = member;
            member.flows().incrementAndGet();
        }

        /** Returns the backend, as it was when it was picked. */
        public Backend backend() {
            return member.backend();
        }

        /** Ends the use. Idempotent. */
        @Override
        public void close() {
            if (isOpen.getAndSet(false)) {
                member.flows().decrementAndGet();
            }
        }
    }

    /** Creates a picker without backends. */
    public BackendPicker(Strategy strategy) {
        this.strategy = Objects.requireNonNull(strategy, "strategy");
    }

    /**
     * Replaces the backends. One with the same name and addresses as before keeps its open picks.
     *
     * @throws IllegalArgumentException if two backends have the same name and addresses
     */
    public synchronized void setBackends(List<Backend> backends) {
        var all = new HashMap<Member.Key, Member>();
        for (Backend backend : backends) {
            Member before = known.get(Member.Key.of(backend));
            Member member =
                    before == null ? Member.create(nextId++, 0, backend) : before.with(backend, Readiness.READY);
            if (all.put(Member.Key.of(backend), member) != null) {
                throw new IllegalArgumentException("two backends are named \"" + backend.name()
                        + "\" and have the addresses " + backend.addresses());
            }
        }
        List<Member> members = backends.stream()
                .map(Member.Key::of)
                .map(all::get)
                .filter(Member::isHealthy)
                .toList();
        healthy = members.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new Healthy(members, BackendSelector.of(strategy, members.toArray(Member[]::new), cursors)));
        known = all;
    }

    /**
     * Picks a backend, or returns empty if none is healthy.
     *
     * @param client the address that {@link Strategy#CLIENT_HASH} hashes
     */
    public Optional<Pick> pick(IpAddress client) {
        return healthy.map(now ->
                new Pick(now.members().get(now.selector().select(client.high(), client.low(), IpProtocol.TCP, PORT))));
    }

    /** Picks among the backends that pass a filter, such as those that a request has not tried yet. */
    public Optional<Pick> pick(IpAddress client, Predicate<Backend> filter) {
        return healthy.flatMap(now -> {
            int index = now.selector().substitute(client.high(), client.low(), member -> filter.test(member.backend()));
            return index == BackendSelector.NONE
                    ? Optional.empty()
                    : Optional.of(new Pick(now.members().get(index)));
        });
    }
}
