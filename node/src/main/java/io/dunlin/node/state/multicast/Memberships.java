package io.dunlin.node.state.multicast;

import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The groups of one endpoint, and the timers of its querier (RFC 3376 section 6, RFC 3810 section 7). An endpoint is a
 * member of a group while it has joined by a call, or while its last report has not expired. A device has only one
 * host behind it, so a leave takes effect without a query. Source filters are left to the host. Not thread-safe.
 */
final class Memberships {
    static final Duration QUERY_INTERVAL = Duration.ofSeconds(125);

    /** How long a report lasts. One query or its response may be lost. */
    static final Duration REPORT_LIFETIME = QUERY_INTERVAL.multipliedBy(2).plusSeconds(10);

    /** How long a host has to confirm a group after it has blocked a source. */
    static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(5);

    private static final int STARTUP_QUERIES = 3;
    private static final Duration STARTUP_QUERY_INTERVAL = Duration.ofSeconds(2);

    private final Map<IpAddress, Group> groups = new HashMap<>();
    private boolean isSnooped;
    private long nextQueryNanos;
    private int startupQueries;

    /** Whether a report has been refused since the last query because the endpoint has too many groups. */
    private boolean hasOverflowed;

    private static final class Group {
        int joins;
        boolean isReported;
        long expiresNanos;
    }

    boolean contains(IpAddress group) {
        return groups.containsKey(group);
    }

    Set<IpAddress> groups() {
        return Set.copyOf(groups.keySet());
    }

    /** Counts a join by a call. Returns false if the endpoint has too many groups. */
    boolean join(IpAddress address) {
        if (!hasRoomFor(address)) {
            return false;
        }
        groups.computeIfAbsent(address, _ -> new Group()).joins++;
        return true;
    }

    /** Undoes one {@link #join}, if there was one. */
    void leave(IpAddress address) {
        Group group = groups.get(address);
        if (group != null && group.joins > 0) {
            group.joins--;
            removeIfUnused(address, group);
        }
    }

    void report(MembershipReport.Change change, long nowNanos) {
        startQuerying(nowNanos);
        IpAddress address = change.group();
        Group group = groups.get(address);
        switch (change.kind()) {
            case JOIN -> {
                if (hasRoomFor(address)) {
                    Group joined = groups.computeIfAbsent(address, _ -> new Group());
                    joined.isReported = true;
                    joined.expiresNanos = nowNanos + REPORT_LIFETIME.toNanos();
                } else {
                    hasOverflowed = true;
                }
            }
            case LEAVE -> {
                if (group != null) {
                    group.isReported = false;
                    removeIfUnused(address, group);
                }
            }
            case BLOCK -> {
                // The blocked source may have been the last one that the host wanted. Only a query can tell.
                if (group != null && group.isReported) {
                    group.expiresNanos = nowNanos + CONFIRM_TIMEOUT.toNanos();
                    nextQueryNanos = nowNanos;
                }
            }
        }
    }

    /** Schedules periodic queries, unless they are scheduled already. */
    void startQuerying(long nowNanos) {
        if (!isSnooped) {
            isSnooped = true;
            nextQueryNanos = nowNanos + QUERY_INTERVAL.toNanos();
        }
    }

    /** Schedules a few queries in quick succession, the first of them now (RFC 3376 section 8.7). */
    void queryAtStartup(long nowNanos) {
        isSnooped = true;
        nextQueryNanos = nowNanos;
        startupQueries = STARTUP_QUERIES;
    }

    /** Returns whether a query is due, and if so schedules the next one. */
    boolean takeQuery(long nowNanos) {
        if (!isSnooped || nowNanos - nextQueryNanos < 0) {
            return false;
        }
        startupQueries = Math.max(0, startupQueries - 1);
        nextQueryNanos = nowNanos + (startupQueries > 0 ? STARTUP_QUERY_INTERVAL : QUERY_INTERVAL).toNanos();
        hasOverflowed = false; // The response sets it again if the host still has too many groups.
        return true;
    }

    /** Forgets the reports that have expired, and returns their groups. */
    List<IpAddress> expire(long nowNanos) {
        var expired = new ArrayList<IpAddress>();
        groups.forEach((address, group) -> {
            if (group.isReported && nowNanos - group.expiresNanos >= 0) {
                group.isReported = false;
                expired.add(address);
            }
        });
        groups.values().removeIf(Memberships::isUnused);
        return expired;
    }

    boolean hasOverflowed() {
        return hasOverflowed;
    }

    void clear() {
        groups.clear();
    }

    private boolean hasRoomFor(IpAddress address) {
        return groups.size() < GroupMember.MAX_GROUPS || groups.containsKey(address);
    }

    private void removeIfUnused(IpAddress address, Group group) {
        if (isUnused(group)) {
            groups.remove(address);
        }
    }

    private static boolean isUnused(Group group) {
        return group.joins == 0 && !group.isReported;
    }
}
