package io.dunlin.gossip;

import io.dunlin.gossip.Gossip.Delivery;
import io.dunlin.gossip.wire.Bytes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Queues the messages of {@link Gossip#sendReliably}, each of which takes a connection of its own. Every recipient has its own
 * queue, so a silent one takes only a few connections. The caller bounds their memory. Confined to the protocol thread.
 */
final class ReliableSends {
    /** The connections to one recipient, which accepts 48 from one address. */
    static final int MAX_PER_MEMBER = 8;

    /** Beyond this number of connections, a recipient gets only one. */
    private static final int PLENTY = 32;

    /** Leaves the protocol a quarter of the transport's calls. */
    static final int MAX_CONNECTIONS = 96;

    private final Peers peers;
    private final long timeoutNanos;
    private final Map<String, Lane> lanes = new LinkedHashMap<>();
    private int connections;
    private boolean isStarting;

    interface Peers {
        long nanoTime();

        /** Starts to send a message. Returns false, and never calls {@code done}, if there is no such member. */
        boolean call(String member, byte[] data, Consumer<Boolean> done);

        static Peers of(Layer.Membership membership) {
            return new Peers() {
                @Override
                public long nanoTime() {
                    return membership.clock().nanoTime();
                }

                @Override
                public boolean call(String name, byte[] data, Consumer<Boolean> done) {
                    Member member = membership.member(name);
                    if (member != null) {
                        membership.sendReliably(member, data, done);
                    }
                    return member != null;
                }
            };
        }
    }

    private record Waiting(Bytes data, Consumer<Delivery> done) {}

    private final class Lane {
        final String recipient;
        final Deque<Waiting> queue = new ArrayDeque<>();
        int open;
        long deliveredAt = peers.nanoTime();

        Lane(String recipient) {
            this.recipient = recipient;
        }

        boolean mayStart() {
            return !queue.isEmpty()
                    && (open == 0 ? connections < MAX_CONNECTIONS : open < MAX_PER_MEMBER && connections < PLENTY);
        }

        void endAll(Delivery outcome) {
            while (!queue.isEmpty()) {
                queue.remove().done().accept(outcome);
            }
        }
    }

    ReliableSends(Peers peers, Duration timeout) {
        this.peers = peers;
        this.timeoutNanos = timeout.toNanos();
    }

    void send(String recipient, byte[] data, Consumer<Delivery> done) {
        lanes.computeIfAbsent(recipient, Lane::new).queue.add(new Waiting(Bytes.wrap(data), done));
        startAll();
    }

    private void startAll() {
        if (isStarting) {
            return; // A transport may end a call before it has returned.
        }
        isStarting = true;
        try {
            for (Lane lane : List.copyOf(lanes.values())) {
                while (lane.mayStart()) {
                    start(lane);
                }
            }
            lanes.values().removeIf(lane -> lane.open == 0 && lane.queue.isEmpty());
        } finally {
            isStarting = false;
        }
    }

    private void start(Lane lane) {
        Waiting message = lane.queue.remove();
        lane.open++;
        connections++;
        Consumer<Boolean> done =
                isDelivered -> finish(lane, message, isDelivered ? Delivery.DELIVERED : Delivery.FAILED);
        try {
            if (!peers.call(lane.recipient, message.data().array(), done)) {
                finish(lane, message, Delivery.NO_SUCH_MEMBER);
            }
        } catch (RuntimeException | Error e) {
            done.accept(false);
            lane.endAll(Delivery.FAILED); // There may be no other call whose end would start them.
            throw e;
        }
    }

    private void finish(Lane lane, Waiting message, Delivery outcome) {
        lane.open--;
        connections--;
        long now = peers.nanoTime();
        message.done().accept(outcome);
        if (outcome == Delivery.DELIVERED) {
            lane.deliveredAt = now;
        } else if (now - lane.deliveredAt >= timeoutNanos) {
            lane.endAll(outcome); // Otherwise each of them would wait for a timeout of its own.
        }
        if (!isStarting && lanes.remove(lane.recipient, lane)) {
            lanes.put(lane.recipient, lane); // The others have the first turn.
        }
        startAll();
    }
}
