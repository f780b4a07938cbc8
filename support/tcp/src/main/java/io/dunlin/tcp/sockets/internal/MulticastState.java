package io.dunlin.tcp.sockets.internal;

import io.dunlin.tcp.MulticastSettings;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetAddress;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The group memberships, multicast options and broadcast option of one UDP socket. They are separate from the socket's
 * port, because a socket can join a group before it is bound. Thread-safe. Do not change memberships while holding the
 * socket stack's lock, because that calls the {@link MulticastLink}.
 */
public final class MulticastState implements MulticastSettings, AutoCloseable {
    private static final int MAX_TIME_TO_LIVE = 255;

    private final UdpSockets sockets;

    /** Replaced while holding this object's monitor, and read by the UDP stack without it. */
    private volatile List<SourceFilter> filters = List.of();

    private volatile int timeToLive = DEFAULT.timeToLive();
    private volatile boolean loopsBack = DEFAULT.loopsBack();
    private volatile boolean mayBroadcast;
    private boolean isClosed; // Guarded by this.

    MulticastState(UdpSockets sockets) {
        this.sockets = sockets;
    }

    /**
     * Joins a group, for one source or, if {@code source} is null, for all. Has no effect if that membership exists.
     *
     * @throws SocketException if the network has no multicast, or the endpoint has joined too many groups
     * @throws IllegalStateException if memberships for one source and for all sources would be mixed
     */
    public synchronized void join(InetAddress group, @Nullable InetAddress source) throws SocketException {
        if (!group.isMulticastAddress()) {
            throw new SocketException(
                    "Not a multicast address: " + group.getHostAddress() + " is not in 224.0.0.0/4 or ff00::/8");
        }
        if (isClosed) {
            throw new SocketException("Socket closed");
        }
        IpAddress address = IpAddress.of(group);
        SourceFilter filter = find(address);
        if (filter == null) {
            sockets.join(address);
            filter = new SourceFilter(address, source != null, List.of());
        } else if (filter.isInclude() != (source != null)) {
            throw new IllegalStateException("Already a member of " + address + " for "
                    + (filter.isInclude() ? "specific" : "all") + " sources: drop that membership first");
        }
        replace(address, source == null ? filter : filter.with(IpAddress.of(source)));
    }

    /** Reverts a {@link #join} with the same arguments. Has no effect if that membership does not exist. */
    public synchronized void leave(InetAddress group, @Nullable InetAddress source) {
        IpAddress address = IpAddress.of(group);
        SourceFilter filter = find(address);
        if (filter == null || filter.isInclude() != (source != null)) {
            return;
        }
        SourceFilter rest = source == null ? null : filter.without(IpAddress.of(source));
        if (rest == null || rest.sources().isEmpty()) {
            replace(address, null);
            sockets.leave(address);
        } else {
            replace(address, rest);
        }
    }

    /** Returns whether the socket has joined the group, for any source. */
    public boolean isMember(InetAddress group) {
        return find(IpAddress.of(group)) != null;
    }

    /**
     * Blocks or unblocks a source in a membership for all sources.
     *
     * @return false if there is no such membership, or the source already was in the requested state
     */
    public synchronized boolean setBlocked(InetAddress group, InetAddress source, boolean isBlocked) {
        SourceFilter filter = find(IpAddress.of(group));
        IpAddress sender = IpAddress.of(source);
        if (filter == null || filter.isInclude() || filter.sources().contains(sender) == isBlocked) {
            return false;
        }
        replace(filter.group(), isBlocked ? filter.with(sender) : filter.without(sender));
        return true;
    }

    private void replace(IpAddress group, @Nullable SourceFilter filter) {
        var changed = new ArrayList<>(filters);
        changed.removeIf(old -> old.group().equals(group));
        if (filter != null) {
            changed.add(filter);
        }
        filters = List.copyOf(changed);
    }

    private @Nullable SourceFilter find(IpAddress group) {
        return find(group.high(), group.low());
    }

    private @Nullable SourceFilter find(long high, long low) {
        List<SourceFilter> current = filters;
        for (int i = 0; i < current.size(); i++) {
            IpAddress group = current.get(i).group();
            if (group.low() == low && group.high() == high) {
                return current.get(i);
            }
        }
        return null;
    }

    @Override
    public boolean accepts(long groupHigh, long groupLow, long sourceHigh, long sourceLow) {
        SourceFilter filter = find(groupHigh, groupLow);
        return filter != null && filter.admits(sourceHigh, sourceLow);
    }

    @Override
    public int timeToLive() {
        return timeToLive;
    }

    /** Sets IP_MULTICAST_TTL. An overlay network is a single link, so every value from 1 to 255 reaches all members. */
    public void setTimeToLive(int hops) {
        if (hops < 0 || hops > MAX_TIME_TO_LIVE) {
            throw new IllegalArgumentException("TTL " + hops + " is out of range: expected 0 to " + MAX_TIME_TO_LIVE);
        }
        timeToLive = hops;
    }

    @Override
    public boolean loopsBack() {
        return loopsBack;
    }

    /** Sets IP_MULTICAST_LOOP, which is on by default. */
    public void setLoopback(boolean isOn) {
        loopsBack = isOn;
    }

    boolean mayBroadcast() {
        return mayBroadcast;
    }

    /** Sets SO_BROADCAST, which is off by default. */
    public void setBroadcast(boolean isOn) {
        mayBroadcast = isOn;
    }

    /** Leaves all groups. Idempotent. */
    @Override
    public synchronized void close() {
        isClosed = true;
        List<SourceFilter> joined = filters;
        filters = List.of();
        joined.forEach(filter -> sockets.leave(filter.group()));
    }
}
