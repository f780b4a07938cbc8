package io.dunlin.gossip;

import io.dunlin.gossip.table.OwnerDigest;
import io.dunlin.gossip.table.RowRange;
import io.dunlin.gossip.table.TableCodec;
import io.dunlin.gossip.table.TableMessage.Digests;
import io.dunlin.gossip.table.TableMessage.Update;
import io.dunlin.gossip.table.TableMessage.Want;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Disseminates table row updates. A member relays each update that it has not seen before: it pushes the update to a
 * few members immediately, and then piggybacks it on membership packets. Small changes are sent in full. For many or
 * large changes, only an announcement is sent. Each recipient fetches the rows from the announcer, and then announces
 * them in turn. Large changes thus spread just as quickly, without every member querying the original writer.
 */
final class RowGossip {
    /** The window within which local changes are coalesced into one message. */
    private static final Duration COALESCE_WINDOW = Duration.ofMillis(2);

    /** The minimum interval between new-version announcements, which tell peers that there are newer rows to fetch. */
    private static final Duration ANNOUNCE_INTERVAL = Duration.ofMillis(50);

    /**
     * The maximum number of row update messages sent at once. If more would be needed, only the new version is
     * announced, and peers fetch the rows.
     */
    private static final int MAX_BURST = 16;

    /**
     * The fanout for eager pushes: the number of members that are sent an update immediately. They can relay it without
     * waiting for the next gossip interval.
     */
    private static final int EAGER_FANOUT = 3;

    /** Enough random draws to find the whole fanout almost always, even if there are no further members. */
    private static final int EAGER_DRAWS = 32;

    /** The rate limit for immediate pushes, in packets per second. {@link #EAGER_BURST} is the burst size. */
    private static final int EAGER_RATE = 150;

    /**
     * The rate limit in a large cluster, whose bursts last longer. An immediate push takes a packet per update, whereas
     * gossip rounds and fetches carry many updates at once.
     */
    private static final int LARGE_EAGER_RATE = 30;

    private static final int EAGER_BURST = 60;

    /** In a small cluster, relays leave this many packets of the burst to the member's own updates. */
    private static final int OWN_RESERVE = 4 * EAGER_FANOUT;

    private static final int QUEUE_CAPACITY = 1024;

    private final TablePeers peers;
    private final TableStore store;
    private final RetransmitQueue own = new RetransmitQueue(QUEUE_CAPACITY);
    private final RetransmitQueue relayed = new RetransmitQueue(QUEUE_CAPACITY);
    private final Set<String> toAnnounce = new LinkedHashSet<>();

    private long sentGeneration;
    private long sentVersion;
    private boolean collecting;
    private boolean announcing;
    private long eagerTokens = EAGER_BURST;
    private long eagerSince;

    RowGossip(TablePeers peers, TableStore store) {
        this.peers = peers;
        this.store = store;
        this.eagerSince = peers.nanoTime();
    }

    /**
     * Schedules the dissemination of changes to the local member's rows. In a busy small cluster, they are collected until the rate
     * limit allows a push, which is far sooner than the next gossip round.
     */
    void localChanged() {
        if (!collecting) {
            peers.schedule(COALESCE_WINDOW.toNanos(), this::collect);
            collecting = true;
        }
    }

    private void collect() {
        earnTokens();
        if (peers.isSmallCluster() && eagerTokens < EAGER_FANOUT) {
            peers.schedule(Duration.ofSeconds(1).toNanos() / EAGER_RATE, this::collect);
            return;
        }
        collecting = false;
        OwnerRows local = store.local();
        if (sentGeneration == local.generation()) {
            List<byte[]> messages = messages(local);
            messages.forEach(message -> disseminate(own, message, 0));
            if (messages.isEmpty()) {
                announce(local.owner());
            }
        } else {
            announce(local.owner());
        }
        sentGeneration = local.generation();
        sentVersion = local.version();
    }

    /**
     * Returns the update messages for the local row changes that have not been sent yet, or an empty list if the
     * changes are too many or too large to gossip.
     */
    private List<byte[]> messages(OwnerRows local) {
        int space = peers.maxPacketMessage() - TableCodec.updateSize(local.owner());
        var messages = new ArrayList<byte[]>();
        long sent = sentVersion;
        while (sent < local.version()) {
            RowRange range = local.range(new Want(local.owner(), local.generation(), sent, sent), space);
            if (range == null || range.from() != sent || messages.size() == MAX_BURST) {
                return List.of();
            }
            byte[] message = TableCodec.encode(new Update(range));
            if (message.length > peers.maxPacketMessage()) {
                return List.of();
            }
            messages.add(message);
            sent = range.to();
        }
        return List.copyOf(messages);
    }

    /** Relays a row update that this member had not seen before. */
    void relay(byte[] update) {
        if (update.length <= peers.maxPacketMessage()) {
            disseminate(relayed, update, peers.isSmallCluster() ? OWN_RESERVE : 0);
        }
    }

    /**
     * Announces the version of the local replica of {@code owner}'s rows, so that peers can fetch the rows from this
     * member.
     */
    void announce(String owner) {
        toAnnounce.add(owner);
        if (!announcing) {
            peers.schedule(ANNOUNCE_INTERVAL.toNanos(), this::announceAll);
            announcing = true;
        }
    }

    private void announceAll() {
        announcing = false;
        var digests = new ArrayList<OwnerDigest>();
        int left = 0;
        for (String owner : toAnnounce) {
            Replica replica = store.replica(owner);
            if (replica == null) {
                continue;
            }
            int size = TableCodec.digestSize(replica.digest());
            if (left < size) {
                sendDigests(digests);
                left = peers.maxPacketMessage() - TableCodec.digestsSize(peers.localName());
            }
            digests.add(replica.digest());
            left -= size;
        }
        sendDigests(digests);
        toAnnounce.clear();
    }

    private void sendDigests(List<OwnerDigest> digests) {
        if (!digests.isEmpty()) {
            disseminate(own, TableCodec.encode(new Digests(peers.localName(), 0, digests)), 0);
            digests.clear();
        }
    }

    private void disseminate(RetransmitQueue queue, byte[] message, int reserve) {
        queue.add(message, pushEagerly(message, reserve), peers.nanoTime());
        peers.onGossipQueued();
    }

    /** Returns whether no update is waiting to be piggybacked. */
    boolean isEmpty() {
        return own.isEmpty() && relayed.isEmpty();
    }

    private void earnTokens() {
        long now = peers.nanoTime();
        int rate = peers.isSmallCluster() ? EAGER_RATE : LARGE_EAGER_RATE;
        long earned = (now - eagerSince) * rate / Duration.ofSeconds(1).toNanos();
        if (earned > 0) {
            eagerTokens = Math.min(EAGER_BURST, eagerTokens + earned);
            eagerSince = now;
        }
    }

    /**
     * Pushes a message immediately to a few random members, and returns the number of members it was sent to.
     *
     * @param reserve the number of packets that the rate limit must still allow afterwards
     */
    private int pushEagerly(byte[] message, int reserve) {
        earnTokens();
        if (eagerTokens < EAGER_FANOUT + reserve) {
            return 0;
        }
        var sent = new HashSet<String>();
        int fanout = Math.min(EAGER_FANOUT, peers.count());
        for (int i = 0; i < EAGER_DRAWS && sent.size() < fanout; i++) {
            Member member = peers.random();
            if (member != null && sent.add(member.name())) {
                peers.sendPacket(member, message);
            }
        }
        eagerTokens -= sent.size();
        return sent.size();
    }

    /**
     * Fills a packet with queued row updates, for {@link Layer#gossip}. Locally originated messages go first, but a
     * third of the space is reserved for relayed updates if any are queued. Returns the space that is left.
     */
    int fill(int overhead, int space, Consumer<byte[]> out) {
        // In a large cluster, use half of the membership retransmit limit. Anti-entropy repairs any gaps within a
        // second or two.
        int limit = Math.max(2 * EAGER_FANOUT, peers.retransmitLimit() / 2);
        long now = peers.nanoTime();
        int others = relayed.isEmpty() ? 0 : space / 3;
        int left = own.take(overhead, space - others, limit, now, out) + others;
        return relayed.take(overhead, left, limit, now, out);
    }
}
