package io.dunlin.node.state.addresses;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The last known hosts of one network, a majority of which must agree to replace a failed owner. They are the nodes that
 * were attached while an owner was alive, except for the owner itself. A node that has never seen an owner counts the
 * hosts that it has met instead. Confined to the thread of {@link AddressProtocol}.
 */
final class KnownHosts {
    /** How long a failed host still counts while the owner is alive. */
    static final Duration FAILED_HOST_TIMEOUT = Duration.ofMinutes(1);

    private final String self;
    private final String network;
    private final LocalRecords records;
    private final AddressCluster cluster;
    private final Set<String> hosts = new TreeSet<>();
    private final Map<String, Long> failedSince = new HashMap<>();
    private boolean hasSeenOwner;

    KnownHosts(String self, String network, LocalRecords records, AddressCluster cluster) {
        this.self = self;
        this.network = network;
        this.records = records;
        this.cluster = cluster;
        Set<String> stored = records.hosts(network);
        if (stored != null) {
            hosts.addAll(stored);
            hasSeenOwner = true;
        }
    }

    boolean hasSeenOwner() {
        return hasSeenOwner;
    }

    int size() {
        return hosts.size();
    }

    /**
     * Follows the attached nodes while the owner is alive.
     *
     * @param countOfOwner the number of hosts that the owner counts. A node that has been cut off may notice the owner's
     *     absence last, so it keeps failed hosts until the owner has dropped them
     */
    void follow(String owner, Set<String> attached, int countOfOwner, long now) {
        hasSeenOwner = true;
        hosts.addAll(attached);
        hosts.removeIf(host -> !attached.contains(host) && cluster.isAlive(host));
        update(owner, countOfOwner, FAILED_HOST_TIMEOUT.toNanos(), now);
    }

    /** Admits no new hosts while the owner is absent, because each side of a partition could otherwise gain a majority. */
    void freeze(String owner, Set<String> attached, long reclaimNanos, long now) {
        if (!hasSeenOwner) {
            hosts.addAll(attached);
        }
        update(owner, 0, reclaimNanos, now);
    }

    private void update(String owner, int minCount, long timeoutNanos, long now) {
        hosts.add(self);
        hosts.remove(owner);
        for (String host : new HashSet<>(hosts)) {
            if (isAlive(host)) {
                failedSince.remove(host);
            } else if (cluster.hasLeft(host)
                    || (now - failedSince.computeIfAbsent(host, _ -> now) >= timeoutNanos && hosts.size() > minCount)) {
                hosts.remove(host);
            }
        }
        failedSince.keySet().retainAll(hosts);
    }

    /** Updates the stored copy, so that a node that restarts while it is cut off still needs a majority. */
    void store() {
        if (hasSeenOwner) {
            records.setHosts(network, hosts);
        }
    }

    void forget(String host) {
        hosts.remove(host);
    }

    /** Returns whether more than half of the hosts are alive and pass a test. This node counts even if it is the owner. */
    boolean hasMajority(Predicate<String> agrees) {
        var voters = new HashSet<>(hosts);
        voters.add(self);
        return 2 * voters.stream().filter(this::isAlive).filter(agrees).count() > voters.size();
    }

    /** Returns this node's position among the hosts, scaled to a number from 0 to below {@code scale}. */
    int rank(int scale) {
        long before = hosts.stream().filter(host -> host.compareTo(self) < 0).count();
        return (int) (before * scale / Math.max(hosts.size(), before + 1));
    }

    long alive() {
        return hosts.stream().filter(this::isAlive).count();
    }

    private boolean isAlive(String host) {
        return host.equals(self) || cluster.isAlive(host);
    }
}
