package io.dunlin.gossip;

import io.dunlin.gossip.table.TableCodec;
import io.dunlin.gossip.table.TableMessage;
import io.dunlin.gossip.transport.internal.Clock;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Selects the members that support replicated tables, and sends messages to them. The remaining cluster members may be
 * running any other memberlist application.
 */
final class TablePeers {
    /**
     * The number of random members to sample when looking for one that supports tables. If none of them does, a member
     * is chosen from those that have already sent table data.
     */
    private static final int TRIES = 16;

    /** The size up to which all members may react to an event at once, without flooding each other. */
    private static final int SMALL_CLUSTER = 32;

    private final Layer.Membership membership;
    private final TableStore store;
    private final RandomGenerator random;

    TablePeers(Layer.Membership membership, TableStore store, RandomGenerator random) {
        this.membership = membership;
        this.store = store;
        this.random = random;
    }

    String localName() {
        return membership.localName();
    }

    Clock clock() {
        return membership.clock();
    }

    long nanoTime() {
        return membership.clock().nanoTime();
    }

    /** Returns a random duration between 0.5 and 1.5 times {@code nanos}. */
    long jitter(long nanos) {
        return nanos / 2 + random.nextLong(nanos + 1);
    }

    int nextInt(int bound) {
        return random.nextInt(bound);
    }

    /** Schedules a task after {@code nanos}, randomized by {@link #jitter}. */
    void schedule(long nanos, Runnable task) {
        membership.clock().schedule(jitter(nanos), task);
    }

    void onGossipQueued() {
        membership.onGossipQueued();
    }

    int maxPacketMessage() {
        return Math.min(membership.maxPacketMessage(), TableCodec.MAX_MESSAGE);
    }

    int retransmitLimit() {
        return membership.retransmitLimit();
    }

    /** Returns the number of other members. */
    int count() {
        return membership.size() - 1;
    }

    boolean isSmallCluster() {
        return membership.size() <= SMALL_CLUSTER;
    }

    boolean isMember(String name) {
        return membership.member(name) != null;
    }

    long runOf(String name) {
        return membership.runOf(name);
    }

    /** Returns a random peer that supports replicated tables, or null if none was found. */
    @Nullable
    Member random() {
        for (int i = 0; i < TRIES; i++) {
            Member member = membership.random();
            if (member == null) {
                return null;
            }
            if (supportsTables(member)) {
                return member;
            }
        }
        String rare = store.randomPresent(random);
        return rare == null ? null : membership.member(rare);
    }

    /**
     * Returns whether a member accepts table messages. A member without table support would pass them to its
     * application, which logs them as errors.
     */
    boolean supportsTables(Member member) {
        return DelegateVersions.supportsTables(member.versions());
    }

    boolean supportsTables(String name) {
        Member member = membership.member(name);
        return member != null && supportsTables(member);
    }

    /** Sends a message in a packet if it fits, and otherwise over a stream. Does nothing if there is no such member. */
    void send(String name, TableMessage message) {
        send(name, TableCodec.encode(message), _ -> {});
    }

    /** Sends an encoded message. {@code done} receives false if the message was certainly not delivered. */
    void send(String name, byte[] message, Consumer<Boolean> done) {
        Member member = membership.member(name);
        if (member == null) {
            done.accept(false);
        } else if (message.length <= maxPacketMessage()) {
            membership.send(member, message);
            done.accept(true);
        } else {
            membership.sendReliably(member, message, done);
        }
    }

    void sendPacket(Member member, byte[] message) {
        membership.send(member, message);
    }
}
