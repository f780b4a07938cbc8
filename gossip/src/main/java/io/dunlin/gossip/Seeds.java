package io.dunlin.gossip;

import io.dunlin.gossip.hooks.ClusterScope;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.transport.internal.Transport;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Follows a member's seeds for as long as it runs. A seed is an address, or a name with any number of addresses.
 *
 * <ol>
 *   <li>A join resolves each seed, and exchanges the state with its addresses concurrently.
 *   <li>A round of {@link Rejoin} resolves the names again, and contacts the addresses that no live member has. That
 *       merges the halves of a partition, and clusters that have never met. {@link JoinGuard} skips other clusters.
 *   <li>An address that keeps failing is {@linkplain #errors reported} if it is evidence of a split.
 *   <li>{@link SeedReach} says which seeds are silent, and {@link SeedPursuit} contacts those more often.
 * </ol>
 */
final class Seeds {
    /** The maximum number of addresses that a round contacts, and that a join contacts for one name. */
    static final int MAX_CONTACTS = 16;

    /** An address that fails for less than this may belong to a member that is starting, or is being replaced. */
    static final Duration REPORT_AFTER = Duration.ofSeconds(15);

    private final Clock clock;
    private final RandomGenerator random;
    private final MemberTable table;
    private final Transport transport;
    private final Roster roster;
    private final JoinGuard guard;
    private final ClusterScope.Trust trust;

    private List<Seed> seeds = List.of();

    /** The errors of a join in which no seed has answered, until another member is known. */
    private List<String> joinErrors = List.of();

    /** The number of seeds for which a join is still calling any address. */
    private int joining;

    private boolean hasJoined;
    private int contactsLeft;
    private volatile List<String> errors = List.of();

    private volatile Standing standing = new Standing(Set.of(), false);

    /**
     * What is known about the seeds.
     *
     * @param reached the seeds that are not {@linkplain SeedReach#isSilent silent}
     * @param isFirst whether the first seed is the local member
     */
    record Standing(Set<InetSocketAddress> reached, boolean isFirst) {}

    private record Failure(String why, long sinceNanos) {}

    private static final class Seed {
        final InetSocketAddress given;
        final SeedReach reach;
        final Map<InetSocketAddress, Failure> failures = new HashMap<>();

        /** The addresses whose members have left, and are therefore not expected to answer. */
        final Set<InetSocketAddress> vacated = new HashSet<>();

        List<InetSocketAddress> addresses;
        boolean isResolving;

        /** Whether another member has been seen at one of the addresses. */
        boolean isMet;

        /** Whether the local member has responded to its own call. */
        boolean isOwn;

        Seed(InetSocketAddress given, SeedReach reach) {
            this.reach = reach;
            this.given = given;
            this.addresses = List.of(given);
        }

        String describe(InetSocketAddress address, String why) {
            return HostPort.text(given) + (addresses.size() > 1 ? " at " + HostPort.text(address) : "") + ": " + why;
        }
    }

    Seeds(
            Clock clock,
            RandomGenerator random,
            MemberTable table,
            Roster roster,
            Transport transport,
            JoinGuard guard,
            ClusterScope.Trust trust) {
        this.clock = clock;
        this.random = random;
        this.table = table;
        this.transport = transport;
        this.roster = roster;
        this.guard = guard;
        this.trust = trust;
    }

    /** Replaces the seeds, and contacts them. A name has answered as soon as one of its addresses has. */
    void join(List<InetSocketAddress> given, Consumer<Protocol.JoinResult> done) {
        seeds = given.stream()
                .distinct()
                .map(seed -> new Seed(seed, new SeedReach(seed, table, roster)))
                .toList();
        updateStanding();
        joining += seeds.size();
        hasJoined = false;
        if (seeds.isEmpty()) {
            done.accept(new Protocol.JoinResult(0, List.of()));
            return;
        }
        var join = new Join(seeds, done);
        int limit = Math.min(MAX_CONTACTS, 1 + GossipConfig.MAX_SEEDS / seeds.size());
        for (Seed seed : seeds) {
            resolve(seed, () -> join.call(seed, sample(seed.addresses, limit)));
        }
    }

    private final class Join {
        private final Set<Seed> pending;
        private final Consumer<Protocol.JoinResult> done;
        private final List<String> failed = new ArrayList<>();
        private int answered;

        Join(List<Seed> all, Consumer<Protocol.JoinResult> done) {
            this.pending = new HashSet<>(all);
            this.done = done;
        }

        void call(Seed seed, List<InetSocketAddress> addresses) {
            var awaited = new HashSet<>(addresses);
            var reasons = new ArrayList<String>();
            for (InetSocketAddress address : addresses) {
                contact(seed, address, exchange -> {
                    awaited.remove(address);
                    joining -= awaited.isEmpty() ? 1 : 0;
                    String error = exchange.error();
                    if (error != null) {
                        reasons.add(seed.describe(address, error));
                    }
                    // An answer that leaves this member alone is its own, and says nothing about the other addresses.
                    if ((awaited.isEmpty() || (error == null && table.live() > 1)) && pending.remove(seed)) {
                        if (reasons.size() == addresses.size()) {
                            failed.add(reasons.getFirst());
                        } else {
                            answered++;
                        }
                        finishIfComplete();
                    }
                });
            }
        }

        private void finishIfComplete() {
            if (pending.isEmpty()) {
                joinErrors = answered == 0 ? List.copyOf(failed) : List.of();
                updateErrors();
                done.accept(new Protocol.JoinResult(answered, List.copyOf(failed)));
            }
        }
    }

    private boolean isTrusted(Seed seed) {
        return !seed.isMet
                && !seed.isOwn
                && seed.addresses.size() == 1
                && (seeds.size() == 1 || trust != ClusterScope.Trust.SOLE_SEED);
    }

    boolean areAllTrusted() {
        return seeds.stream().allMatch(this::isTrusted);
    }

    /** Returns whether this member has neither found a cluster through its seeds, nor founded one. */
    boolean isSearching() {
        return !hasJoined
                && !roster.isLeaving()
                && (joining > 0 || (!isListedByName() && seeds.stream().noneMatch(seed -> seed.isMet)));
    }

    void foundCluster() {
        hasJoined = true;
    }

    /** Returns whether a seed's name has this member's address, and therefore lists the members of its cluster. */
    boolean isListedByName() {
        return seeds.stream().anyMatch(seed -> seed.given.isUnresolved() && seed.addresses.contains(ownAddress()));
    }

    private InetSocketAddress ownAddress() {
        return Objects.requireNonNull(roster.source().address());
    }

    Introduction introduce(String name, long firstIncarnation) {
        var names = new HashSet<Integer>();
        var addresses = new HashSet<Integer>();
        for (Seed seed : seeds) {
            if (seed.given.isUnresolved()) {
                names.add(Introduction.digest(seed.given));
            }
            for (InetSocketAddress address : seed.addresses) {
                if (!address.isUnresolved()) {
                    addresses.add(Introduction.digest(address));
                } else if (seed.isOwn) {
                    addresses.add(Introduction.digest(ownAddress()));
                }
            }
        }
        return new Introduction(name, firstIncarnation, joining > 0 && !hasJoined, hasJoined, names, addresses);
    }

    boolean isEmpty() {
        return seeds.isEmpty();
    }

    /** Returns whether a live member, which may be the local one, has the address of a seed. */
    boolean hasLiveMember() {
        Set<InetSocketAddress> live = liveAddresses();
        return seeds.stream().flatMap(seed -> seed.addresses.stream()).anyMatch(live::contains);
    }

    /**
     * Runs one round.
     *
     * @param contacts how many addresses to contact at most. With 0, the round only keeps the errors up to date
     */
    void follow(int contacts) {
        if (contacts == 0 && errors.isEmpty()) {
            return;
        }
        contactsLeft = contacts;
        for (Seed seed : sample(seeds, seeds.size())) {
            if (seed.isResolving) {
                contactMissing(seed); // A name server that hangs must not stop the calls to the known addresses.
            } else {
                resolve(seed, () -> contactMissing(seed));
            }
        }
    }

    /**
     * Takes one turn of {@link SeedPursuit}, with one address of the first seed and of some random others.
     *
     * @param check is given the live member at a seed, and a call to make if it seems to have restarted
     */
    void pursue(int contacts, BiConsumer<NodeState, Runnable> check) {
        if (seeds.isEmpty()) {
            return;
        }
        var chosen = new ArrayList<>(sample(seeds.subList(1, seeds.size()), contacts - 1));
        chosen.addFirst(seeds.getFirst());
        for (Seed seed : chosen) {
            if (!seed.reach.isSilent()) {
                for (InetSocketAddress address : sample(seed.reach.peerAddresses(), 1)) {
                    check.accept(
                            Objects.requireNonNull(seed.reach.liveMemberAt(address)),
                            () -> callAny(seed, List.of(address)));
                }
            } else if (seed.isResolving) {
                callAny(seed, seed.reach.silentAddresses());
            } else {
                resolve(seed, () -> callAny(seed, seed.reach.silentAddresses()));
            }
        }
    }

    /** Calls one of the addresses. Those of another cluster are left to the slower rounds of {@link Rejoin}. */
    private void callAny(Seed seed, List<InetSocketAddress> addresses) {
        List<InetSocketAddress> callable = addresses.stream()
                .filter(address -> !guard.isAwaitingRoute(address) && !guard.isForeign(address))
                .toList();
        sample(callable, 1).forEach(address -> contact(seed, address, _ -> {}));
    }

    private void contactMissing(Seed seed) {
        Set<InetSocketAddress> live = liveAddresses();
        List<InetSocketAddress> missing = seed.addresses.stream()
                .filter(address -> !live.contains(address) && !guard.isAwaitingRoute(address))
                .toList();
        for (InetSocketAddress address : sample(missing, contactsLeft)) {
            contactsLeft--;
            contact(seed, address, _ -> {});
        }
        updateErrors();
    }

    /** Updates a seed's addresses. A name that does not resolve is called as it is, so that the call reports why. */
    private void resolve(Seed seed, Runnable then) {
        if (!seed.given.isUnresolved()) {
            then.run();
            return;
        }
        seed.isResolving = true;
        transport.resolve(seed.given, found -> {
            seed.isResolving = false;
            seed.addresses = found.isEmpty()
                    ? List.of(seed.given)
                    : found.stream().distinct().toList();
            seed.failures.keySet().retainAll(seed.addresses);
            seed.vacated.retainAll(seed.addresses);
            seed.reach.resolved(seed.addresses);
            updateStanding();
            then.run();
        });
    }

    private void contact(Seed seed, InetSocketAddress address, Consumer<PushPuller.Exchange> done) {
        long begin = clock.nanoTime();
        guard.join(address, isTrusted(seed) ? JoinGuard.Origin.TRUSTED_SEED : JoinGuard.Origin.SEED, exchange -> {
            String error = exchange.error();
            if (error == null) {
                seed.isOwn = table.live() == 1;
                seed.isMet |= !seed.isOwn;
            }
            String responder = exchange.responder();
            if (responder != null) {
                seed.reach.met(address, responder);
                updateStanding();
            }
            if (error == null || liveAddresses().contains(address)) {
                seed.failures.remove(address);
            } else if (seed.addresses.contains(address)) {
                Failure first = seed.failures.get(address);
                seed.failures.put(address, new Failure(error, first == null ? begin : first.sinceNanos()));
            }
            done.accept(exchange);
        });
    }

    private <T> List<T> sample(List<T> all, int limit) {
        var shuffled = new ArrayList<>(all);
        for (int i = 1; i < shuffled.size(); i++) {
            Collections.swap(shuffled, i, random.nextInt(i + 1));
        }
        return shuffled.subList(0, Math.min(limit, shuffled.size()));
    }

    private Set<InetSocketAddress> liveAddresses() {
        return table.states().stream()
                .filter(MemberTable::isLive)
                .map(NodeState::address)
                .collect(Collectors.toSet());
    }

    void joined(Member member) {
        InetSocketAddress address = member.address();
        for (Seed seed : seeds) {
            seed.reach.met(address, member.name());
            seed.failures.remove(address);
            seed.vacated.remove(address);
            seed.isMet |= seed.addresses.contains(address);
        }
        updateStanding();
        if (!errors.isEmpty()) {
            updateErrors();
        }
    }

    void departed(Member member) {
        for (Seed seed : seeds) {
            if (member.state() == Member.State.LEFT && seed.addresses.contains(member.address())) {
                seed.vacated.add(member.address());
            }
        }
        updateStanding();
    }

    /** Thread-safe. */
    Standing standing() {
        return standing;
    }

    private void updateStanding() {
        standing = new Standing(
                seeds.stream()
                        .filter(seed -> !seed.reach.isSilent())
                        .map(seed -> seed.given)
                        .collect(Collectors.toUnmodifiableSet()),
                !seeds.isEmpty() && seeds.getFirst().reach.isLedByLocalMember());
    }

    /**
     * Returns why this member is split from its seeds, or an empty list. A name with several addresses lists the current
     * members, so each of them counts. Any other seed may have been replaced long ago, and counts only while this member
     * is alone. Thread-safe.
     */
    List<String> errors() {
        return errors;
    }

    private void updateErrors() {
        boolean isAlone = table.live() <= 1;
        if (!isAlone) {
            joinErrors = List.of();
        }
        var lasting = new ArrayList<String>();
        for (Seed seed : seeds) {
            for (InetSocketAddress address : seed.addresses) {
                Failure failure = seed.failures.get(address);
                if (failure != null
                        && (isAlone || seed.addresses.size() > 1)
                        && !seed.vacated.contains(address)
                        && clock.nanoTime() - failure.sinceNanos() >= REPORT_AFTER.toNanos()) {
                    lasting.add(seed.describe(address, failure.why()));
                }
            }
        }
        errors = lasting.isEmpty() ? joinErrors : List.copyOf(lasting);
    }
}
