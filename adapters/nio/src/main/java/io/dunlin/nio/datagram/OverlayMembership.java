package io.dunlin.nio.datagram;

import io.dunlin.tcp.sockets.internal.MulticastState;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.channels.MembershipKey;
import java.nio.channels.MulticastChannel;
import org.jspecify.annotations.Nullable;

/** A membership of a multicast group on the overlay. Thread-safe. */
final class OverlayMembership extends MembershipKey {
    private final MulticastChannel channel;
    private final MulticastState state;
    private final InetAddress group;
    private final NetworkInterface device;
    private final @Nullable InetAddress source;

    /** Orders the changes to the channel's memberships. */
    private final Object lock;

    private volatile boolean isDropped;

    OverlayMembership(
            MulticastChannel channel,
            MulticastState state,
            Object lock,
            InetAddress group,
            NetworkInterface device,
            @Nullable InetAddress source) {
        this.channel = channel;
        this.state = state;
        this.lock = lock;
        this.group = group;
        this.device = device;
        this.source = source;
    }

    /** Throws unless the address can be the source of datagrams to the group. */
    static void requireSource(InetAddress group, InetAddress source) {
        if (source.isAnyLocalAddress() || source.isMulticastAddress() || source.getClass() != group.getClass()) {
            throw new IllegalArgumentException("Invalid source " + source.getHostAddress()
                    + ": expected a unicast address of the same IP version as the group " + group.getHostAddress());
        }
    }

    @Override
    public boolean isValid() {
        return !isDropped && channel.isOpen();
    }

    @Override
    public void drop() {
        synchronized (lock) {
            if (!isDropped) {
                isDropped = true;
                state.leave(group, source);
            }
        }
    }

    @Override
    public MembershipKey block(InetAddress sender) {
        synchronized (lock) {
            if (source != null) {
                throw new IllegalStateException("Cannot block a source in the source-specific membership " + this);
            }
            requireValid();
            requireSource(group, sender);
            var _ = state.setBlocked(group, sender, true);
            return this;
        }
    }

    @Override
    public MembershipKey unblock(@Nullable InetAddress sender) {
        synchronized (lock) {
            requireValid();
            if (sender == null || !state.setBlocked(group, sender, false)) {
                throw new IllegalStateException(sender + " is not blocked in " + this);
            }
            return this;
        }
    }

    private void requireValid() {
        if (!isValid()) {
            throw new IllegalStateException("The membership " + this + " is no longer valid");
        }
    }

    @Override
    public MulticastChannel channel() {
        return channel;
    }

    @Override
    public InetAddress group() {
        return group;
    }

    @Override
    public NetworkInterface networkInterface() {
        return device;
    }

    @Override
    public @Nullable InetAddress sourceAddress() {
        return source;
    }

    @Override
    public String toString() {
        return "<" + group.getHostAddress() + "," + device.getName()
                + (source == null ? "" : "," + source.getHostAddress()) + ">";
    }
}
