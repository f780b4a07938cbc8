package io.dunlin.links.routing;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.links.Link;
import io.dunlin.links.LinkServer;
import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A node's view of its gossip member's reachability, home nodes and links. Thread-safe; no method blocks. */
public interface Routing {
    /** The length of a dial-back token, in bytes. */
    int TOKEN_LENGTH = 16;

    Reachability reachability();

    /** Returns the home nodes of a member, which may be the local one. An ordinary or unknown member has none. */
    List<String> homesOf(String member);

    /** Returns whether a member accepts links and forwards gossip. A {@code Gossip} without a node and memberlist agents do not. */
    boolean supports(String member);

    /** Returns the links that may carry packets, at most one for each peer. */
    List<Link> links();

    /**
     * Opens a link to a reachable member, unless there is one. {@link Host#linkUp} reports success. The link is closed
     * after a minute in which no packet arrived on it and this method was not called.
     */
    void connect(String member);

    /** Tests at once whether gossip reaches a member directly, and sets up a detour if it does not. */
    void checkRoute(String member);

    /**
     * Repeats the dial-back check. The result never changes whether this member is outbound-only. The result is empty
     * if no member has run the check. The future may complete on the gossip thread.
     */
    CompletableFuture<Optional<Reachability>> recheck();

    /** Replaces the links that this member has dialed, because its own address has changed. */
    void redial();

    /** Returns the address of the member's sockets. An outbound-only member advertises a stand-in address instead. */
    InetSocketAddress boundAddress();

    /** Returns the server to which other listeners hand their link connections. */
    LinkServer linkServer();

    /** Reports that a dial-back token has arrived at the data-path port. */
    void dialBackReceived(byte[] token);

    /**
     * The node that a member belongs to. No method may block. {@link #packet} and {@link #packetsDone} are called on the
     * links' reader thread, and the others on the gossip thread, possibly before the member's start has returned.
     */
    interface Host {
        /** Receives the member's routing, on the thread that starts the member, and only if it has started. */
        default void started(Routing routing) {}

        /** Returns the advertised address and port of the data path, or empty if there is no data path. */
        default Optional<InetSocketAddress> dataPathAddress() {
            return Optional.empty();
        }

        /**
         * Sends a dial-back token to another node's data-path port.
         *
         * @return false if this node cannot send to such an address, in which case the port counts as untested
         */
        default boolean sendDialBack(InetSocketAddress address, byte[] token) {
            return false;
        }

        /** Called with each new result. A join that waits for the check proceeds after this method has returned. */
        default void reachabilityChanged(Reachability reachability) {}

        /** Called when {@link #homesOf} or {@link #supports} changes for any member, or whether it relays packets. */
        default void homesChanged() {}

        /**
         * Returns whether an outbound-only member responds on a path that involves no other member, and keeps that
         * path probed. Called only while this member is outbound-only too, and suspects the other.
         */
        default boolean hasPunchedPath(String member) {
            return false;
        }

        /** Called when a link becomes the one for its peer. The previous one, if any, has been reported as down. */
        default void linkUp(Link link) {}

        default void linkDown(Link link) {}

        /** Receives a packet from a link. The segment is valid only during the call. */
        default void packet(Link link, MemorySegment segment, long offset, int length) {}

        /** Marks the end of a batch of packets. */
        default void packetsDone(Link link) {}

        /** Called on any thread when a peer has proven its key, but this member has reached its limit of links. */
        default void linkRefused(int maxLinks) {}

        /** Returns the supervisor of the links' event loop. */
        default Supervisor supervisor() {
            return Supervisor.standalone();
        }
    }
}
