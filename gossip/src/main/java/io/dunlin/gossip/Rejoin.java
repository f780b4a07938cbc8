package io.dunlin.gossip;

import io.dunlin.gossip.transport.Clock;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Reconnects the cluster after a network partition. Periodically attempts a push/pull exchange with one failed member,
 * and with one seed that is not a live member. Failed members are retried for three days. Seeds are retried
 * indefinitely, so even partitions that have purged each other's members reconnect through a seed.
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

    private final Profile profile;
    private final Clock clock;
    private final RandomGenerator random;
    private final MemberTable table;
    private final PushPuller pushPuller;
    private final Map<String, Failed> failed = new LinkedHashMap<>();
    private List<InetSocketAddress> seeds = List.of();

    Rejoin(Profile profile, Clock clock, RandomGenerator random, MemberTable table, PushPuller pushPuller) {
        this.profile = profile;
        this.clock = clock;
        this.random = random;
        this.table = table;
        this.pushPuller = pushPuller;
    }

    private record Failed(InetSocketAddress address, long sinceNanos) {}

    void start() {
        clock.schedule(random.nextLong(intervalNanos()), this::runRound);
    }

    /** Replaces the seed addresses used for reconnection attempts. */
    void seeds(List<InetSocketAddress> addresses) {
        seeds = addresses.stream().distinct().toList();
    }

    int remembered() {
        return failed.size();
    }

    @Override
    public void joined(Member member) {
        failed.remove(member.name());
    }

    @Override
    public void departed(Member member) {
        if (member.state() == Member.State.DEAD) {
            failed.put(member.name(), new Failed(member.address(), clock.nanoTime()));
            if (failed.size() > MAX_REMEMBERED) {
                failed.remove(failed.keySet().iterator().next());
            }
        }
    }

    private long intervalNanos() {
        return profile.pushPullInterval().toNanos() / ROUNDS;
    }

    private void runRound() {
        clock.schedule(intervalNanos(), this::runRound);
        evictExpired();
        if (!failed.isEmpty() && shouldAttempt(Math.max(ATTEMPTS, failed.size()))) {
            var all = new ArrayList<>(failed.values());
            pushPuller.join(all.get(random.nextInt(all.size())).address(), exchange -> {});
        }
        if (!seeds.isEmpty() && shouldAttempt(ATTEMPTS)) {
            List<InetSocketAddress> missing = missingSeeds();
            if (!missing.isEmpty()) {
                pushPuller.join(missing.get(random.nextInt(missing.size())), exchange -> {});
            }
        }
    }

    private boolean shouldAttempt(int attempts) {
        return random.nextInt(Math.max(1, table.live())) < attempts;
    }

    private List<InetSocketAddress> missingSeeds() {
        var missing = new ArrayList<>(seeds);
        missing.removeIf(pushPuller::isAwaitingRoute); // A second join would open a second link.
        table.states().forEach(state -> {
            if (MemberTable.isLive(state)) {
                missing.remove(state.address());
            }
        });
        return missing;
    }

    private void evictExpired() {
        long now = clock.nanoTime();
        failed.values().removeIf(member -> now - member.sinceNanos() > REMEMBERED_FOR.toNanos());
    }
}
