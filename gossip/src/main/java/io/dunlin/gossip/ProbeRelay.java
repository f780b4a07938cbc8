package io.dunlin.gossip;

import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message.Ack;
import io.dunlin.gossip.wire.internal.Message.IndirectPing;
import io.dunlin.gossip.wire.internal.Message.Nack;
import io.dunlin.gossip.wire.internal.Message.Ping;

/**
 * Handles indirect ping requests: pings the target on the requester's behalf, using a local sequence number, and
 * reports the outcome to the requester.
 */
final class ProbeRelay {
    private final Clock clock;
    private final PendingAcks acks;
    private final PacketSender sender;
    private final Roster roster;
    private final DropCounters drops;
    private final long timeoutNanos;

    ProbeRelay(Profile profile, Clock clock, PendingAcks acks, PacketSender sender, Roster roster, DropCounters drops) {
        this.clock = clock;
        this.acks = acks;
        this.sender = sender;
        this.roster = roster;
        this.drops = drops;
        this.timeoutNanos = timeoutNanos(profile);
    }

    /**
     * Returns how long to wait for the target's ack, in nanoseconds. The timeout is chosen to expire before the
     * requester's probe ends. That probe ends one probe interval after the requester's first ping.
     */
    private static long timeoutNanos(Profile profile) {
        long left = profile.probeInterval().minus(profile.probeTimeout()).toNanos();
        return Math.min(profile.probeTimeout().toNanos(), left * 4 / 5);
    }

    void handle(IndirectPing request, Sender from) {
        if (acks.isFull()) {
            drops.count(DropReason.TOO_MANY_RELAYS, request.node(), from.address());
            return;
        }
        var relayed = new Relayed(request, from.as(request.source()));
        long sequence = acks.register(relayed);
        relayed.timeout = clock.schedule(timeoutNanos, () -> relayed.expire(sequence));
        sender.send(request.node(), request.target(), new Ping(sequence, request.node(), roster.source()));
    }

    private final class Relayed implements PendingAcks.Waiter {
        private final IndirectPing request;
        private final Sender requester;
        private Clock.Timer timeout = () -> {};

        Relayed(IndirectPing request, Sender requester) {
            this.request = request;
            this.requester = requester;
        }

        @Override
        public void ack() {
            timeout.cancel();
            sender.reply(requester, new Ack(request.sequence(), Bytes.EMPTY));
        }

        void expire(long sequence) {
            acks.unregister(sequence);
            if (request.nack()) {
                sender.reply(requester, new Nack(request.sequence()));
            }
        }
    }
}
