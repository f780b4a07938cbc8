package io.dunlin.gossip;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The queue of membership updates that are waiting to be gossiped. Each update is transmitted a limited number of
 * times. Updates with the fewest transmissions are sent first, and ties go to the newest. A newer update about a member
 * replaces the queued one, so the queue holds at most one update per member.
 *
 * <p>The local member's own update is placed first in every packet until it reaches the retransmit limit. A flood of
 * newer updates from other members therefore cannot starve it.
 */
final class BroadcastQueue {
    /**
     * The maximum queue size. On overflow the update with the most transmissions is dropped, because it has already
     * spread the furthest.
     */
    static final int MAX_QUEUED = 1 << 14;
    /**
     * The maximum number of updates that may be skipped for lack of space while a packet is being filled. After that
     * many, the packet is considered full.
     */
    private static final int MAX_SKIPPED = 8;

    private static final int SWEEP_THRESHOLD = 64;

    private final Map<String, Broadcast> byMember = new HashMap<>();
    /**
     * The queued updates, indexed by transmission count. Replaced updates are removed lazily, when they are next
     * encountered.
     */
    private final List<ArrayDeque<Broadcast>> tiers = new ArrayList<>();

    private int replaced;
    private @Nullable Broadcast own;
    private Runnable listener = () -> {};

    private static final class Broadcast {
        final String member;
        final byte[] message;
        final @Nullable Runnable finished;
        int sent;
        boolean replaced;

        Broadcast(String member, byte[] message, @Nullable Runnable finished) {
            this.member = member;
            this.message = message;
            this.finished = finished;
        }

        void finish() {
            if (finished != null) {
                finished.run();
            }
        }
    }

    /** Sets the action that runs whenever an update is queued. */
    void onQueued(Runnable action) {
        listener = action;
    }

    int size() {
        return byMember.size() + (own == null ? 0 : 1);
    }

    /** Queues an update about another member. Returns false if the queue was full and another update was dropped. */
    boolean add(String member, byte[] message) {
        var broadcast = new Broadcast(member, message, null);
        Broadcast before = byMember.put(member, broadcast);
        if (before != null) {
            before.replaced = true;
            replaced++;
            sweep();
        }
        tier(0).addLast(broadcast);
        listener.run();
        if (byMember.size() <= MAX_QUEUED) {
            return true;
        }
        dropMostSent();
        return false;
    }

    /**
     * Queues the local member's update about itself. {@code finished} runs when the update reaches the retransmit limit
     * or is replaced.
     */
    void addOwn(String member, byte[] message, @Nullable Runnable finished) {
        Broadcast before = own;
        own = new Broadcast(member, message, finished);
        listener.run();
        if (before != null) {
            before.finish();
        }
    }

    /**
     * Fills a packet with queued updates.
     *
     * @param overhead the framing bytes added to each message
     * @param space the free space in the packet, in bytes
     * @param maxMessages the maximum number of messages to take
     * @param limit the number of times each update is transmitted
     * @param out receives each message
     * @return the remaining free space, in bytes
     */
    int take(int overhead, int space, int maxMessages, int limit, Consumer<byte[]> out) {
        int left = space;
        Broadcast mine = own;
        if (mine != null && maxMessages > 0 && mine.message.length + overhead <= left) {
            left -= mine.message.length + overhead;
            out.accept(mine.message);
            if (++mine.sent >= limit) {
                own = null;
                mine.finish();
            }
        }
        if (byMember.isEmpty()) {
            return left;
        }
        var taken = new ArrayList<Broadcast>();
        int skipped = 0;
        for (int sent = 0; sent < tiers.size() && skipped < MAX_SKIPPED; sent++) {
            var passed = new ArrayDeque<Broadcast>();
            ArrayDeque<Broadcast> tier = tiers.get(sent);
            while (skipped < MAX_SKIPPED && taken.size() < maxMessages - 1) {
                Broadcast next = tier.pollLast();
                if (next == null) {
                    break;
                }
                if (next.replaced) {
                    replaced--;
                    continue;
                }
                int length = next.message.length + overhead;
                if (length <= left) {
                    left -= length;
                    out.accept(next.message);
                    taken.add(next);
                } else {
                    skipped++;
                    passed.addFirst(next);
                }
            }
            tier.addAll(passed);
        }
        for (Broadcast broadcast : taken) {
            if (++broadcast.sent < limit) {
                tier(broadcast.sent).addLast(broadcast);
            } else {
                byMember.remove(broadcast.member);
            }
        }
        return left;
    }

    /**
     * Purges superseded updates once they outnumber the valid ones. With lazy removal alone they could stay queued for
     * a long time, because the newest updates are always dequeued first.
     */
    private void sweep() {
        if (replaced > byMember.size() + SWEEP_THRESHOLD) {
            tiers.forEach(tier -> tier.removeIf(broadcast -> broadcast.replaced));
            replaced = 0;
        }
    }

    private void dropMostSent() {
        for (int sent = tiers.size() - 1; sent >= 0; sent--) {
            Broadcast oldest = tiers.get(sent).pollFirst();
            while (oldest != null && oldest.replaced) {
                replaced--;
                oldest = tiers.get(sent).pollFirst();
            }
            if (oldest != null) {
                byMember.remove(oldest.member);
                return;
            }
        }
    }

    private ArrayDeque<Broadcast> tier(int sent) {
        while (tiers.size() <= sent) {
            tiers.add(new ArrayDeque<>());
        }
        return tiers.get(sent);
    }
}
