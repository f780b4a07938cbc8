package io.dunlin.gossip;

import io.dunlin.gossip.ClusterEvidence.Sighting;
import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Reconnects the cluster after a network partition. Periodically attempts a push/pull exchange with one failed member,
 * and with the {@link Seeds} that are not live members. Failed members are retried for three days. Seeds are retried
 * indefinitely, so even partitions that have purged each other's members reconnect through a seed. If no seed is a live
 * member, the seeds may all have been replaced, so the members that failed last are contacted too. An address
 * that has passed to another cluster is forgotten. A member without seeds that has restarted calls the first member that pings it.
 *
 * <p>The cost is low at any cluster size: each member skips most rounds at random, so the cluster as a whole makes only
 * a few attempts per interval. If a partition has cut off at least half of the members, every member makes an attempt
 * in every round.
 */
final class Rejoin implements Observer {
    /**
     * The maximum number of failed members to keep for reconnection attempts. On overflow, the member that failed first
     * is evicted.
     */
    static final int MAX_REMEMBERED = 1 << 14;

    static final Duration REMEMBERED_FOR = Duration.ofDays(3);

    /**
     * The cluster-wide target for reconnection attempts per round. On average, the members together make at least this
     * many attempts.
     */
    private static final int ATTEMPTS = 8;
    /** The number of reconnection rounds per push/pull interval. */
    private static final int ROUNDS = 3;

    /** How many of the members that failed last are contacted in a round in which no seed is a live member. */
    private static final int LAST_FAILED = 4;

    private final Profile profile;
    private final Clock clock;
    private final RandomGenerator random;
    private final MemberTable table;
    private final JoinGuard guard;
    private final Map<String, Failed> failed = new LinkedHashMap<>();
    private final Seeds seeds;
    private final ForeignNodes foreignNodes;
    private boolean isCallingBack;

    /** Created in advance, because a method reference that is first evaluated on a full heap can stay unusable. */
    private final Runnable runRoundTask = this::runRound;

    Rejoin(
            Profile profile,
            Clock clock,
            RandomGenerator random,
            MemberTable table,
            JoinGuard guard,
            Seeds seeds,
            ForeignNodes foreignNodes) {
        this.foreignNodes = foreignNodes;
        this.profile = profile;
        this.clock = clock;
        this.random = random;
        this.table = table;
        this.guard = guard;
        this.seeds = seeds;
    }

    private record Failed(InetSocketAddress address, long incarnation, long sinceNanos) {}

    void start() {
        clock.schedule(random.nextLong(intervalNanos()), runRoundTask);
    }

    int remembered() {
        return failed.size();
    }

    /** Returns where a current or failed member was last seen, or null if it is unknown. */
    @Nullable
    Sighting lastSeen(String name) {
        NodeState current = table.get(name);
        if (current != null) {
            return new Sighting(current.address(), current.incarnation());
        }
        Failed former = failed.get(name);
        return former == null ? null : new Sighting(former.address(), former.incarnation());
    }

    @Override
    public void joined(Member member) {
        failed.remove(member.name());
        foreignNodes.clear(member.address());
        seeds.joined(member);
    }

    @Override
    public void departed(Member member) {
        if (member.state() == Member.State.DEAD) {
            long incarnation = Objects.requireNonNull(table.get(member.name())).incarnation();
            failed.put(member.name(), new Failed(member.address(), incarnation, clock.nanoTime()));
            if (failed.size() > MAX_REMEMBERED) {
                failed.remove(failed.keySet().iterator().next());
            }
        }
        seeds.departed(member);
    }

    /**
     * Calls an unknown member that has pinged this one by name, if this one is alone and has no seeds. It has then restarted too
     * quickly to be declared failed, and its peers would otherwise exchange their state with it only by chance.
     */
    void pingedBy(String member, InetSocketAddress address) {
        boolean isUnknown = table.get(member) == null && table.departures().get(member) == null;
        if (isUnknown && table.live() == 1 && seeds.isEmpty() && !isCallingBack && !guard.isForeign(address)) {
            isCallingBack = true;
            guard.join(address, JoinGuard.Origin.FORMER_MEMBER, _ -> isCallingBack = false);
        }
    }

    private long intervalNanos() {
        return profile.pushPullInterval().toNanos() / ROUNDS;
    }

    private void runRound() {
        clock.schedule(intervalNanos(), runRoundTask);
        evictExpired();
        if (!failed.isEmpty() && shouldAttempt(Math.max(ATTEMPTS, failed.size()))) {
            var all = new ArrayList<>(failed.values());
            guard.join(all.get(random.nextInt(all.size())).address(), JoinGuard.Origin.FORMER_MEMBER, _ -> {});
        }
        boolean isTurn = !seeds.isEmpty() && shouldAttempt(ATTEMPTS);
        seeds.follow(isTurn ? Seeds.MAX_CONTACTS : 0);
        if (isTurn && !seeds.hasLiveMember()) {
            List<InetSocketAddress> last = failed.values().stream()
                    .skip(Math.max(0, failed.size() - LAST_FAILED))
                    .map(Failed::address)
                    .filter(address -> !guard.isAwaitingRoute(address))
                    .toList();
            last.forEach(address -> guard.join(address, JoinGuard.Origin.FORMER_MEMBER, _ -> {}));
        }
    }

    private boolean shouldAttempt(int attempts) {
        return random.nextInt(Math.max(1, table.live())) < attempts;
    }

    private void evictExpired() {
        long now = clock.nanoTime();
        failed.values()
                .removeIf(member -> now - member.sinceNanos() > REMEMBERED_FOR.toNanos()
                        || foreignNodes.isReported(member.address()));
    }
}
