package io.dunlin.gossip;

import io.dunlin.gossip.hooks.ProtocolHooks;
import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.wire.internal.Message.IndirectPing;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.Ping;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.gossip.wire.internal.Message.Suspect;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * SWIM's failure detector, which probes the members in turn. A probe has this timeline:
 * <pre>
 *   0                  ping the target; if it is suspect, tell it so (Lifeguard's buddy system)
 *   probe timeout / 2  no ack: repeat the ping, in case it was lost
 *   probe timeout      no ack: request indirect pings, ping again, and ping over TCP in case UDP is blocked
 *   probe interval     no direct or indirect ack: mark the target as suspect
 * </pre>
 * A member that gets no ack to an indirect ping responds with a nack. A missing nack suggests a local fault and raises
 * the {@link LocalHealth} score, which lengthens both the timeout and the interval.
 */
final class Prober {
    /** The first protocol version that supports nacks. */
    private static final int NACK_PROTOCOL = 4;

    private final ProtocolConfig config;
    private final Profile profile;
    private final Clock clock;
    private final RandomGenerator random;
    private final MemberTable table;
    private final Roster roster;
    private final LocalHealth health;
    private final PendingAcks acks;
    private final PauseDetector pauses;
    private final PacketSender sender;
    private final StreamPings streamPings;
    private final BlockedTransportDetector blockedTransports;
    private final ProtocolHooks routing;

    /** Created in advance, because a method reference that is first evaluated on a full heap can stay unusable. */
    private final Runnable nextTask = this::next;

    Prober(
            ProtocolConfig config,
            Clock clock,
            RandomGenerator random,
            MemberTable table,
            Roster roster,
            LocalHealth health,
            PendingAcks acks,
            PauseDetector pauses,
            PacketSender sender,
            StreamPings streamPings,
            BlockedTransportDetector blockedTransports,
            ProtocolHooks routing) {
        this.config = config;
        this.profile = config.profile();
        this.clock = clock;
        this.random = random;
        this.table = table;
        this.roster = roster;
        this.health = health;
        this.acks = acks;
        this.pauses = pauses;
        this.sender = sender;
        this.streamPings = streamPings;
        this.blockedTransports = blockedTransports;
        this.routing = routing;
    }

    /**
     * Starts probing at a random point in the first interval, so that members that start together do not probe in
     * lockstep.
     */
    void start() {
        clock.schedule(random.nextLong(profile.probeInterval().toNanos()), nextTask);
    }

    private void next() {
        NodeState target = table.nextInRound(state -> MemberTable.isLive(state) && !roster.isSelf(state.name()));
        if (target == null) {
            clock.schedule(profile.probeInterval().toNanos(), nextTask);
        } else {
            new Probe(target).begin();
        }
    }

    /** A single probe of one member, from the first ping until the probe succeeds or fails. */
    private final class Probe implements PendingAcks.Waiter {
        private final NodeState target;
        private final long sequence;
        private Clock.Timer timeout = () -> {};
        private boolean answered;
        private boolean isLate;
        private boolean answeredByStream;
        /** Whether the local process was paused during the probe, which makes the result inconclusive. */
        private boolean interrupted;

        private int nacksExpected;
        private int nacks;

        Probe(NodeState target) {
            this.target = target;
            this.sequence = acks.register(this);
        }

        void begin() {
            long now = clock.nanoTime();
            long timeoutAt = now + health.scale(profile.probeTimeout());
            long endAt = now + health.scale(profile.probeInterval());
            clock.schedule(endAt - now, () -> end(endAt)); // This comes first, because it starts the next probe.
            timeout = clock.schedule((timeoutAt - now) / 2, () -> repeat(timeoutAt, endAt));
            var ping = new Ping(sequence, target.name(), roster.source());
            if (target.state() == State.SUSPECT && config.lifeguard()) {
                sender.sendWithoutGossip(target, ping, new Suspect(target.incarnation(), target.name(), config.name()));
            } else {
                sender.send(target, ping);
            }
        }

        private void pingAgain() {
            if (config.lifeguard()) {
                sender.sendWithoutGossip(target, new Ping(sequence, target.name(), roster.source()));
            }
        }

        private void repeat(long timeoutAt, long endAt) {
            long left = Math.max(0, timeoutAt - clock.nanoTime());
            timeout = clock.schedule(left, () -> unanswered(timeoutAt, endAt));
            pingAgain();
        }

        @Override
        public void ack() {
            answered = true;
            timeout.cancel();
        }

        @Override
        public void nack() {
            nacks++;
        }

        private void unanswered(long dueNanos, long endNanos) {
            if (pauses.wasPaused(dueNanos)) {
                interrupted = true;
                return;
            }
            isLate = true;
            pingAgain();
            List<NodeState> helpers = table.random(
                    profile.indirectChecks(),
                    state -> state.state() == State.ALIVE
                            && !roster.isSelf(state.name())
                            && !state.name().equals(target.name()));
            for (NodeState helper : helpers) {
                boolean nack = config.lifeguard() && helper.versions().protocolMax() >= NACK_PROTOCOL;
                nacksExpected += nack ? 1 : 0;
                sender.send(helper, new IndirectPing(sequence, target.address(), target.name(), nack, roster.source()));
            }
            streamPings.ping(target, sequence, endNanos - clock.nanoTime(), () -> {
                answeredByStream = true;
                acks.ack(sequence);
            });
        }

        private void end(long dueNanos) {
            next();
            if (answeredByStream) {
                blockedTransports.ackedOverTcp(target.address());
            } else if (answered && !isLate) {
                blockedTransports.ackedOverUdp(target.address());
            } else if (isLate) {
                routing.probeMissed(target.name());
            }
            if (answered) {
                health.improve();
            } else if (interrupted || pauses.wasPaused(dueNanos)) {
                acks.unregister(sequence);
                health.degrade(1);
            } else {
                roster.accuse(target);
                clock.schedule(profile.probeTimeout().toNanos() / 2, this::updateHealth);
            }
        }

        /**
         * Updates the local health score after a failed probe, based on the number of missing nacks. This runs after a
         * delay, so that late nacks are counted. A memberlist agent waits a full probe timeout before it sends a nack
         * ({@code handleIndirectPing} in net.go). With default timing, its nack is therefore sent just as the probe
         * ends.
         */
        private void updateHealth() {
            acks.unregister(sequence);
            // If no nacks were expected, a local fault cannot be ruled out, so the health score is incremented.
            health.degrade(nacksExpected > 0 ? Math.max(0, nacksExpected - nacks) : 1);
        }
    }
}
