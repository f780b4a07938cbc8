package io.dunlin.nio.async;

import io.dunlin.nio.routing.Routing;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.UnresolvedAddressException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.nio.channels.spi.AsynchronousChannelProvider;
import java.nio.channels.spi.SelectorProvider;
import java.util.Objects;

/**
 * The two networks between which an asynchronous channel chooses.
 *
 * @param overlay opens channels that use only the overlay
 * @param host opens the channels on the host
 */
public record Networks(Routing routing, SelectorProvider overlay, AsynchronousChannelProvider host) {
    /** Returns the address if it is a resolved IP address, and otherwise throws what the JDK's channels throw. */
    static InetSocketAddress check(SocketAddress address) {
        if (!(Objects.requireNonNull(address) instanceof InetSocketAddress inet)) {
            throw new UnsupportedAddressTypeException();
        }
        if (inet.isUnresolved()) {
            throw new UnresolvedAddressException();
        }
        return inet;
    }
}
