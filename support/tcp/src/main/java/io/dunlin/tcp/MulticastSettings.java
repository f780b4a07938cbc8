package io.dunlin.tcp;

/** The memberships and multicast options of the socket that owns a {@link UdpPort}. No method may block or allocate. */
public interface MulticastSettings {
    /** The settings of a socket that has joined no group and set no option. */
    MulticastSettings DEFAULT = new MulticastSettings() {};

    /** Returns whether the socket is a member of a group, and its source filter (RFC 3376 section 3.1) admits a sender. */
    default boolean accepts(long groupHigh, long groupLow, long sourceHigh, long sourceLow) {
        return false;
    }

    /** Returns the value of IP_MULTICAST_TTL. With 0, multicast datagrams do not leave the stack. */
    default int timeToLive() {
        return 1;
    }

    /** Returns the value of IP_MULTICAST_LOOP: whether the stack's own members receive what the socket sends. */
    default boolean loopsBack() {
        return true;
    }
}
