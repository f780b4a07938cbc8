package io.dunlin.gossip;

import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.Ping;
import io.dunlin.gossip.wire.internal.Message.Source;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;

/**
 * Pings departed members that a peer lists as alive, and readmits each as soon as it responds. After a probe timeout,
 * the ping is repeated over UDP and TCP, and after another probe interval the member counts as silent.
 */
final class ReturnChecks {
    /** A healed partition brings hundreds of members at once, whose acks must fit into the socket's buffer. */
    static final int MAX_RUNNING = 64;

    private final Profile profile;
    private final Clock clock;
    private final MemberTable table;
    private final Roster roster;
    private final PendingAcks acks;
    private final PacketSender sender;
    private final StreamPings streamPings;

    /** The running and waiting checks. A stale address must not delay the check of the same member at its new one. */
    private final Map<Source, Check> checks = new HashMap<>();

    private final Queue<Check> waiting = new ArrayDeque<>();

    ReturnChecks(
            Profile profile,
            Clock clock,
            MemberTable table,
            Roster roster,
            PendingAcks acks,
            PacketSender sender,
            StreamPings streamPings) {
        this.profile = profile;
        this.clock = clock;
        this.table = table;
        this.roster = roster;
        this.acks = acks;
        this.sender = sender;
        this.streamPings = streamPings;
    }

    /** Checks a claim that a member is alive. On overflow, the claim is left to a later push/pull. */
    void check(NodeState claim, Runnable ifSilent) {
        Check check = checks.get(key(claim));
        if (check != null) {
            if (claim.incarnation() > check.claim.incarnation()) {
                check.claim = claim;
            }
        } else if (checks.size() < table.departures().capacity()) {
            check = new Check(claim, ifSilent);
            checks.put(key(claim), check);
            waiting.add(check);
            startNext();
        }
    }

    private static Source key(NodeState claim) {
        return new Source(claim.address(), claim.name());
    }

    private void startNext() {
        if (!waiting.isEmpty() && checks.size() - waiting.size() < MAX_RUNNING) {
            waiting.remove().start();
        }
    }

    private final class Check implements PendingAcks.Waiter {
        private final Runnable ifSilent;
        private NodeState claim;
        private long sequence;
        private Clock.Timer timeout = () -> {};

        Check(NodeState claim, Runnable ifSilent) {
            this.claim = claim;
            this.ifSilent = ifSilent;
        }

        void start() {
            sequence = acks.register(this);
            timeout = clock.schedule(profile.probeTimeout().toNanos(), this::repeat);
            ping();
        }

        private void repeat() {
            long patience = profile.probeInterval().toNanos();
            timeout = clock.schedule(patience, () -> {
                acks.unregister(sequence);
                end(ifSilent);
            });
            ping();
            streamPings.ping(claim, sequence, patience, () -> acks.ack(sequence));
        }

        private void ping() {
            sender.sendWithoutGossip(claim, new Ping(sequence, claim.name(), roster.source()));
        }

        @Override
        public void ack() {
            timeout.cancel();
            end(() -> roster.merge(claim, null));
        }

        private void end(Runnable verdict) {
            checks.remove(key(claim));
            startNext();
            if (table.get(claim.name()) == null) {
                verdict.run();
            }
        }
    }
}
