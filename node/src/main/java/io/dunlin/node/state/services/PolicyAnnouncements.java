package io.dunlin.node.state.services;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.records.PolicyRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.vxlan.wire.Vni;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Decides which of the shared policies this node announces (docs/adr/0052). Guarded by the node's lock.
 * <ol>
 *   <li>A node announces the policies of its own backends.
 *   <li>The longest-running node of the network announces all policies.
 *   <li>Any other announcement, such as a writer's, ends once a longer-running node announces the same revision.
 *   <li>If nobody announces a revision, the nodes that know it take over one after another, in order of seniority.
 * </ol>
 */
public final class PolicyAnnouncements {
    /** The time that each node has to take over a policy, before the next one does. */
    public static final Duration TURN = Duration.ofSeconds(1);

    private final String self;
    private final Vni vni;
    private final GossipedPolicies.Announcer announcer;

    /** The number of rows that this node announces for each service. */
    private final Map<String, Integer> announcedParts = new HashMap<>();

    /** The nodes to which the last review left an announcement. */
    private final Set<String> reliedOn = new HashSet<>();

    private boolean isWaiting;
    private long waitingSinceNanos;

    PolicyAnnouncements(String self, Vni vni, GossipedPolicies.Announcer announcer) {
        this.self = self;
        this.vni = vni;
        this.announcer = announcer;
    }

    boolean contains(String service) {
        return announcedParts.containsKey(service);
    }

    void announce(String service, PolicyRevision revision) {
        int parts = revision.rows().size();
        for (int part = 0; part < parts; part++) {
            announcer.announce(
                    PolicyRecord.key(vni, service, part), revision.rows().get(part));
        }
        removeRows(service, parts);
        announcedParts.put(service, parts);
    }

    void withdraw(String service) {
        removeRows(service, 0);
        announcedParts.remove(service);
    }

    private void removeRows(String service, int firstPart) {
        for (int part = firstPart; part < announcedParts.getOrDefault(service, 0); part++) {
            announcer.announce(PolicyRecord.key(vni, service, part), null);
        }
    }

    /** Returns whether a review is necessary although no row has changed. */
    boolean needsReview(Seniority seniority) {
        return isWaiting || !reliedOn.stream().allMatch(seniority::isAlive);
    }

    /** Implements {@link GossipedPolicies#review}. */
    boolean review(
            Map<String, PolicyRevision> known,
            SortedSet<Row> table,
            Predicate<String> hasLocalBackend,
            Seniority seniority,
            long nowNanos) {
        reliedOn.clear();
        boolean isFirst = !known.isEmpty() && seniority.rank(1) == 0;
        var orphans = new ArrayList<Map.Entry<String, PolicyRevision>>();
        known.forEach((service, revision) -> {
            Optional<Row> other = firstAnnouncement(service, revision.rows(), table, seniority);
            other.ifPresent(row -> reliedOn.add(row.owner()));
            boolean isLocal = hasLocalBackend.test(service);
            if (!isLocal && other.filter(seniority::isSenior).isPresent()) {
                withdraw(service);
            } else if (!contains(service)) {
                if (isLocal || isFirst) {
                    announce(service, revision);
                } else if (other.isEmpty()) {
                    orphans.add(Map.entry(service, revision));
                }
            }
        });
        if (!isWaiting) {
            waitingSinceNanos = nowNanos;
        }
        long turns = Math.max(0, nowNanos - waitingSinceNanos) / TURN.toNanos();
        isWaiting = !orphans.isEmpty() && seniority.rank(turns + 1) > turns;
        if (!isWaiting) {
            orphans.forEach(orphan -> announce(orphan.getKey(), orphan.getValue()));
        }
        return isWaiting;
    }

    /** Returns the first row of the longest-running live peer that announces all the parts. */
    private Optional<Row> firstAnnouncement(
            String service, List<Bytes> parts, SortedSet<Row> table, Seniority seniority) {
        return RowKey.withKey(table, PolicyRecord.key(vni, service, 0)).stream()
                .filter(row -> row.value().equals(parts.getFirst()))
                .filter(row -> !row.owner().equals(self) && seniority.isAlive(row.owner()))
                .filter(row -> IntStream.range(1, parts.size())
                        .allMatch(part -> Objects.equals(
                                parts.get(part),
                                RowKey.valueOf(table, PolicyRecord.key(vni, service, part), row.owner()))))
                .findFirst();
    }
}
