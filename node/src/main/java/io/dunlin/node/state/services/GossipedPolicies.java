package io.dunlin.node.state.services;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.Row;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.state.records.PolicyRecord;
import io.dunlin.node.state.records.PolicyRecord.Revision;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The access policies of one network, as its nodes share them through gossip. Guarded by the node's lock.
 * <ol>
 *   <li>{@link #set} creates a revision that is greater than any that this node knows.
 *   <li>{@link #learn} adopts the greatest revision of which some node announces all parts.
 *   <li>Every node of the network remembers what it has set or adopted, and {@link #review} keeps a few of them
 *       announcing it. A policy therefore outlives its writer.
 *   <li>A row that disappears changes nothing. Rules are removed only by a later revision without rules.
 * </ol>
 *
 * <p>All names of services are in lower case.
 */
public final class GossipedPolicies {
    private static final PrintableLog LOG = PrintableLog.of(GossipedPolicies.class);

    /** The memory for a network's policies, in bytes. It holds about 100,000 rules. */
    static final long MAX_WEIGHT = 32L << 20;

    /**
     * The number of removals that are remembered. If a node returns from a partition with rules whose removal has been
     * forgotten, those rules apply again.
     */
    static final int MAX_REMOVALS = 256;

    private final String self;
    private final Vni vni;
    private final PolicyAnnouncements announcements;
    private final Map<String, PolicyRevision> known = new TreeMap<>();
    private final SortedSet<String> malformed = new TreeSet<>();
    private final SortedSet<String> skipped = new TreeSet<>();

    /** A report for each service whose current revision has discarded the change of a command on this node. */
    private final Map<String, String> overridden = new TreeMap<>();

    private long weight;

    /** The greatest revision among the removals that are no longer remembered. */
    private @Nullable Revision lastForgotten;

    /** Writes this node's rows of the table {@value PolicyRecord#TABLE}. */
    @FunctionalInterface
    public interface Announcer {
        /** Writes a row, or removes it if the value is null. */
        void announce(String key, @Nullable Bytes value);
    }

    public GossipedPolicies(String self, Vni vni, Announcer announcer) {
        this.self = self;
        this.vni = vni;
        this.announcements = new PolicyAnnouncements(self, vni, announcer);
    }

    public AccessPolicy get(String service) {
        PolicyRevision current = known.get(service);
        return current == null ? AccessPolicy.OPEN : current.policy();
    }

    public @Nullable Revision revisionOf(String service) {
        PolicyRevision current = known.get(service);
        return current == null ? null : current.revision();
    }

    /** Returns the services that have rules, or whose rules were removed. */
    public Set<String> services() {
        return Set.copyOf(known.keySet());
    }

    /** Returns a snapshot of the known revisions by service, including the removals. */
    Map<String, PolicyRevision> revisions() {
        return Map.copyOf(known);
    }

    /** Adopts and announces stored revisions. Call this before any other revision is known. */
    void restore(Map<String, PolicyRevision> stored) {
        stored.forEach(this::adopt);
        stored.forEach(announcements::announce);
    }

    /**
     * Replaces a service's policy, and announces it.
     *
     * @throws IllegalStateException if the network has too many rules
     */
    public void set(String service, AccessPolicy policy, long nowMillis) {
        set(service, policy, nowMillis, List.of());
    }

    /**
     * Like {@link #set}, for a change that nothing repeats. If a command on another node replaces it without having known
     * it, that is a {@linkplain #faults fault}.
     */
    public void setByCommand(String service, AccessPolicy policy, long nowMillis) {
        set(service, policy, nowMillis, PolicyRevision.historyAfter(known.get(service)));
    }

    /** Ends the report of a discarded change. */
    public void acknowledgeOverride(String service) {
        overridden.remove(service);
    }

    private void set(String service, AccessPolicy policy, long nowMillis, List<Long> history) {
        PolicyRevision before = known.get(service);
        // The writer's clock may be behind that of the previous writer.
        long time = before == null
                ? nowMillis
                : Math.max(nowMillis, before.revision().time() + 1);
        var after = PolicyRevision.of(new Revision(time, self), policy, history);
        if (!fits(service, after)) {
            throw new IllegalStateException("the rules of service \"" + service + "\" exceed the " + (MAX_WEIGHT >> 20)
                    + " MB for a network's policies: remove the rules of unused services");
        }
        adopt(service, after);
        announcements.announce(service, after);
        forgetOldRemovals();
    }

    /**
     * Adopts the revisions that are newer than the known ones.
     *
     * @param table all rows of the gossip table
     * @param hasLocalBackend selects the services whose policy is adopted even beyond the memory limit
     * @return whether a policy may have changed
     */
    public boolean learn(SortedSet<Row> table, Predicate<String> hasLocalBackend) {
        malformed.clear();
        skipped.clear();
        boolean hasChanged = false;
        for (Row row : RowKey.ofNetwork(table, vni)) {
            String service = PolicyRecord.serviceOfFirstPart(row.key()).orElse(null);
            PolicyRevision newer = service == null || row.owner().equals(self) ? null : newer(service, row, table);
            if (service == null || newer == null) {
                continue;
            }
            if (newer.policy().isOpen() && !known.containsKey(service) && isForgotten(newer.revision())) {
                continue;
            }
            if (fits(service, newer) || hasLocalBackend.test(service)) {
                adopt(service, newer);
                if (announcements.contains(service) || hasLocalBackend.test(service)) {
                    announcements.announce(service, newer);
                }
                hasChanged = true;
            } else {
                skipped.add(service);
            }
        }
        forgetOldRemovals();
        return hasChanged;
    }

    /**
     * Starts and ends this node's {@linkplain PolicyAnnouncements announcements}. Call this after {@link #learn}.
     *
     * @return whether this node awaits its turn to announce a policy, and must therefore review again
     */
    public boolean review(SortedSet<Row> table, Predicate<String> hasLocalBackend, Seniority seniority, long nowNanos) {
        return announcements.review(known, table, hasLocalBackend, seniority, nowNanos);
    }

    /** Returns whether a review is necessary although no row has changed. */
    public boolean needsReview(Seniority seniority) {
        return announcements.needsReview(seniority);
    }

    /** Returns the revision that starts with the given row, if it is complete and newer than the known one. */
    private @Nullable PolicyRevision newer(String service, Row first, SortedSet<Row> table) {
        Revision revision = PolicyRecord.revisionOf(first.value()).orElse(null);
        PolicyRevision current = known.get(service);
        if (revision != null && current != null && revision.compareTo(current.revision()) <= 0) {
            return null;
        }
        if (revision == null
                || !LegalName.isLegal(service)
                || !service.equals(service.toLowerCase(Locale.ROOT))
                || PolicyRecord.decode(first.value()).isEmpty()) {
            malformed.add(first.owner());
            return null;
        }
        return PolicyRevision.assemble(
                        revision, part -> RowKey.valueOf(table, PolicyRecord.key(vni, service, part), first.owner()))
                .orElse(null);
    }

    private boolean fits(String service, PolicyRevision after) {
        PolicyRevision before = known.get(service);
        long growth = after.weight() - (before == null ? 0 : before.weight());
        return growth <= 0 || weight + growth <= MAX_WEIGHT;
    }

    private void adopt(String service, PolicyRevision after) {
        PolicyRevision before = known.put(service, after);
        weight += after.weight() - (before == null ? 0 : before.weight());
        overridden.remove(service);
        if (before != null
                && before.revision().writer().equals(self)
                && after.overrides(before)
                && !after.policy().equals(before.policy())) {
            String report = "a command on node " + after.revision().writer() + " has replaced the rules of service "
                    + service + " without knowing the change that was made on this node: check them with"
                    + " \"overlay-node service inspect\", and set the right ones here";
            overridden.put(service, report);
            LOG.warn("node {}: {}", self, report);
        }
    }

    /** Returns whether a removal is too old to keep. Adopting it would make the nodes announce it to each other forever. */
    private boolean isForgotten(Revision removal) {
        return lastForgotten != null && removal.compareTo(lastForgotten) <= 0;
    }

    private void forgetOldRemovals() {
        known.entrySet().stream()
                .filter(entry -> entry.getValue().policy().isOpen())
                .sorted(Map.Entry.<String, PolicyRevision>comparingByValue(
                                Comparator.comparing(PolicyRevision::revision))
                        .thenComparing(Map.Entry.comparingByKey())
                        .reversed())
                .skip(MAX_REMOVALS)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::forget);
    }

    private void forget(String service) {
        PolicyRevision forgotten = known.remove(service);
        if (forgotten != null) {
            weight -= forgotten.weight();
            overridden.remove(service);
            announcements.withdraw(service);
            lastForgotten = isForgotten(forgotten.revision()) ? lastForgotten : forgotten.revision();
        }
    }

    /** Withdraws this node's rows, because it leaves the network. The policies remain known. */
    public void withdraw() {
        known.keySet().forEach(announcements::withdraw);
    }

    /** Returns what keeps this node from applying the policies as they were written, for the health report. */
    public List<String> faults() {
        var all = new ArrayList<>(overridden.values());
        known.forEach((service, current) -> {
            if (current.unknownRules() > 0) {
                all.add(current.unknownRules() + " rule(s) of service " + service
                        + " need a later version, and allow nothing here: upgrade this node");
            }
        });
        if (!malformed.isEmpty()) {
            all.add("node " + malformed.first() + " announces a malformed policy, which is ignored");
        }
        if (!skipped.isEmpty()) {
            all.add("the rules of service " + skipped.first() + " exceed the " + (MAX_WEIGHT >> 20)
                    + " MB for a network's policies, and apply only to backends: remove the rules of unused services");
        }
        return all;
    }

    /** Returns whether the last {@link #learn} left out a policy for lack of memory. */
    public boolean hasSkipped() {
        return !skipped.isEmpty();
    }
}
