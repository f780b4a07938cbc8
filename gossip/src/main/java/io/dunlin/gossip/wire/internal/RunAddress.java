package io.dunlin.gossip.wire.internal;

import java.net.InetSocketAddress;

/**
 * A member's address, together with the ID of the run that listens there. In an alive message and in a push/pull entry, the
 * ID is the additional field {@code Run}, which memberlist skips and does not relay. It is attached
 * to the address because {@link Message.Alive} and {@link Message.NodeState} cannot gain a component. Like any socket
 * address, it is compared only by IP address and port.
 *
 * <p>This class serves Dunlin's own modules, and may change in any version.
 *
 * @since 0.7.0
 */
public final class RunAddress extends InetSocketAddress {
    private static final long serialVersionUID = 1;

    private final InetSocketAddress plain;
    private final long run;

    private RunAddress(InetSocketAddress plain, long run) {
        super(plain.getAddress(), plain.getPort());
        this.plain = plain;
        this.run = run;
    }

    /**
     * Returns the address with the given run ID, or without any if that is 0.
     *
     * @throws IllegalArgumentException if the ID is negative, or is given for an unresolved address
     */
    public static InetSocketAddress of(InetSocketAddress address, long run) {
        if (run == runOf(address)) {
            return address;
        }
        if (run < 0 || address.isUnresolved()) {
            throw new IllegalArgumentException(
                    "invalid run ID " + run + " at " + address + ": expected a positive ID and a resolved address");
        }
        return run == 0 ? plain(address) : new RunAddress(plain(address), run);
    }

    /** Returns the run ID of an address, or 0 if it has none. */
    public static long runOf(InetSocketAddress address) {
        return address instanceof RunAddress it ? it.run : 0;
    }

    /** Returns the address without its run ID. */
    public static InetSocketAddress plain(InetSocketAddress address) {
        return address instanceof RunAddress it ? it.plain : address;
    }
}
