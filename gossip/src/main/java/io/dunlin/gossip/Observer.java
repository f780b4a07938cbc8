package io.dunlin.gossip;

import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives the events of a {@link Protocol}. The protocol's {@link Layer} is notified first. All methods are called on
 * the protocol thread.
 */
interface Observer {
    /** Called when a member joins, including the local one. */
    default void joined(Member member) {}

    /** Called when a member's address, metadata or versions change. */
    default void updated(Member member) {}

    /** Called instead of {@link #updated} when a live member has been replaced by a new run. */
    default void restarted(Member member) {
        updated(member);
    }

    /**
     * Called when a member becomes suspect, through a local probe or a peer's report. {@link #departed} is called later
     * unless the member refutes the suspicion in time.
     */
    default void suspected(Member member) {}

    /** Called when a member fails ({@link Member.State#DEAD}) or leaves ({@link Member.State#LEFT}). */
    default void departed(Member member) {}

    /**
     * Called when another cluster, with a disjoint member list, has merged with this one. Called at most once a minute.
     *
     * @param newMembers some of the other cluster's members
     */
    default void merged(List<Member> newMembers) {}

    /** Called each time that a new member is ignored, because the member table has reached its limit. */
    default void memberRefused(int maxMembers) {}

    /** Called once when a member of another cluster is found at the address of a seed or of a former member. */
    default void skipped(String report) {}

    /** Called once when a live member keeps sending with a key that this member lacks. */
    default void unreadable(String report) {}

    /**
     * Called when a member is reachable only by UDP or only by TCP.
     *
     * @param packets true if UDP is blocked, false if TCP is blocked
     */
    default void transportBlocked(InetSocketAddress member, boolean packets) {}

    /**
     * Called when a message is rejected or dropped. Every drop is counted, but this method is called at most once a
     * minute per reason, so it may log.
     *
     * @param reason a {@link DropReason}, or a {@link io.dunlin.gossip.wire.internal.Refused} for a decoding failure
     * @param from the sender's address, or null if unknown
     */
    default void dropped(Enum<?> reason, String what, @Nullable InetSocketAddress from) {}

    /** Called for every failure of a task, which is also counted as {@link DropReason#FAILED}. It must not log each. */
    default void failed(Throwable failure) {}
}
