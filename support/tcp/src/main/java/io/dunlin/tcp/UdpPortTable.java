package io.dunlin.tcp;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The bound UDP ports of a stack, indexed by port number without boxing. Several ports can have the same number if
 * their addresses differ or all of them are shared. Not thread-safe.
 */
final class UdpPortTable {
    private static final int PAGE_SIZE = 256;

    /** The most recently bound port of each number, which links to the older ones. Pages are allocated on demand. */
    private final @Nullable UdpPort[] @Nullable [] pages = new UdpPort[PAGE_SIZE][];

    /** Returns the most recently bound port with this number, or null if there is none. */
    @Nullable
    UdpPort newest(int number) {
        @Nullable UdpPort[] page = pages[number / PAGE_SIZE];
        return page == null ? null : page[number % PAGE_SIZE];
    }

    private void setNewest(int number, @Nullable UdpPort port) {
        @Nullable UdpPort[] page = pages[number / PAGE_SIZE];
        if (page == null) {
            page = new UdpPort[PAGE_SIZE];
            pages[number / PAGE_SIZE] = page;
        }
        page[number % PAGE_SIZE] = port;
    }

    /** Adds a port. Returns false if it conflicts with a bound port. */
    boolean add(UdpPort port) {
        for (UdpPort other = newest(port.port()); other != null; other = other.older) {
            if (other.conflictsWith(port)) {
                return false;
            }
        }
        port.older = newest(port.port());
        setNewest(port.port(), port);
        return true;
    }

    /** Removes a port. Idempotent. */
    @SuppressWarnings("ReferenceEquality")
    void remove(UdpPort port) {
        UdpPort newest = newest(port.port());
        if (newest == port) {
            setNewest(port.port(), port.older);
        }
        for (UdpPort other = newest; other != null; other = other.older) {
            if (other.older == port) {
                other.older = port.older;
            }
        }
    }

    /**
     * Returns the port that receives a datagram, or null if there is none. As on Linux, the most specific port is
     * chosen, and among equally specific ports the most recently bound.
     */
    @Nullable
    UdpPort find(long localHigh, long localLow, int number, long remoteHigh, long remoteLow, int remotePort) {
        UdpPort best = null;
        for (UdpPort port = newest(number); port != null; port = port.older) {
            if (port.isAt(localHigh, localLow)
                    && port.acceptsFrom(remoteHigh, remoteLow, remotePort)
                    && (best == null || port.specificity() > best.specificity())) {
                best = port;
            }
        }
        return best;
    }

    List<UdpPort> all() {
        var all = new ArrayList<UdpPort>();
        for (int number = 0; number < PAGE_SIZE * PAGE_SIZE; number++) {
            for (UdpPort port = newest(number); port != null; port = port.older) {
                all.add(port);
            }
        }
        return all;
    }
}
