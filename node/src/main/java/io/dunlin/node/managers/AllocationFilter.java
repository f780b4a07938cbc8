package io.dunlin.node.managers;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange;
import io.dunlin.gossip.RowChange.Cause;
import io.dunlin.node.state.peers.ClusterMember.Update;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.Metadata;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.NodeRecordSigner;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.vxlan.wire.Vni;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Filters out endpoint and service announcements (gossip table rows) that contradict the managers' allocations
 * (docs/adr/0039), and reduces each endpoint to the identity that it has been granted. It also filters out
 * the node records and the metadata that lack their node's signature.
 * <ol>
 *   <li>{@link #filter} checks each row when it arrives, and stores it regardless of the result.
 *   <li>{@link #update} rechecks the rows whose allocations have changed, and adds or removes those whose result differs.
 *       The order in which an announcement and its allocation arrive therefore does not matter.
 *   <li>{@link #report} reports, once, each row that is still rejected after {@link #GRACE_PERIOD}.
 * </ol>
 *
 * <p>The filter holds one entry per row of the gossip tables, which have their own size limits. Not thread-safe.
 */
final class AllocationFilter {
    /**
     * The grace period before a rejected announcement is reported. Even in a healthy swarm, an announcement can arrive
     * before the matching allocation from the managers, so brief mismatches are expected.
     */
    static final Duration GRACE_PERIOD = Duration.ofSeconds(10);

    private static final Set<String> CHECKED_TABLES =
            Set.of(NodeRecord.TABLE, EndpointRecord.TABLE, ServiceRecord.TABLE);

    private final String self;
    private final NodeRecordSigner signatures;
    private final Map<Source, Map<String, Entry>> rows = new HashMap<>();

    /**
     * The rejected announcements that have not been reported yet, each mapped to the time of its first rejection in
     * nanoseconds.
     */
    private final Map<RowId, Long> unreported = new LinkedHashMap<>();

    private Allocations allocations;

    /** The rows of one node in one table. */
    private record Source(String table, String owner) {}

    private record RowId(Source source, String key) {
        static RowId of(Row row) {
            return new RowId(new Source(row.table(), row.owner()), row.key());
        }
    }

    /**
     * The result of checking a gossip table row against the managers' allocations.
     *
     * @param admitted the row to pass to the node, with only its granted name, services and labels, or null if the
     *     whole row is rejected
     * @param rejection the reason why all or part of the row is rejected, or an empty string
     * @param service the service that the row defines, or null if it defines none
     * @param identity the endpoint's identity, or null if the row has none. It is part of the verdict so that the node
     *     gets the row again when only its authority changes
     */
    private record Verdict(
            @Nullable Row admitted,
            String rejection,
            @Nullable ServiceName service,
            @Nullable Admission identity) {
        Verdict(@Nullable Row admitted, String rejection) {
            this(admitted, rejection, null, null);
        }
    }

    private record ServiceName(Vni vni, String name) {}

    /**
     * A gossip table row and the result of its most recent check.
     *
     * @param isHeld whether the announcing node has failed, in which case the row is retained and used for a while
     */
    private record Entry(Row row, Verdict verdict, boolean isHeld) {}

    AllocationFilter(String self, Allocations allocations, NodeRecordSigner signatures) {
        this.self = self;
        this.signatures = signatures;
        this.allocations = allocations;
    }

    /** Returns the updates in a gossip batch that are consistent with the managers' allocations. */
    List<Update> filter(List<Update> batch, long nowNanos) {
        var passed = new ArrayList<Update>(batch.size());
        for (Update update : batch) {
            switch (update) {
                case Update.Changed(RowChange change) when !isChecked(change.row()) -> passed.add(update);
                case Update.Changed(RowChange.Removed(Row row, Cause cause)) -> {
                    Entry before = remove(RowId.of(row), cause);
                    Row admitted = before == null ? null : before.verdict().admitted();
                    passed.add(admitted == null ? update : new Update.Changed(new RowChange.Removed(admitted, cause)));
                }
                case Update.Changed(RowChange change) ->
                    put(new Entry(change.row(), check(change.row()), false), nowNanos, passed);
                case Update.OwnerExpired(String table, String owner) -> {
                    rows.computeIfPresent(new Source(table, owner), (_, entries) -> {
                        entries.values().removeIf(Entry::isHeld);
                        return entries.isEmpty() ? null : entries;
                    });
                    passed.add(update);
                }
            }
        }
        return passed;
    }

    /**
     * Replaces the managers' allocations and rechecks the affected announcements. Returns updates that add the newly accepted
     * announcements and remove the newly rejected ones.
     */
    List<Update> update(Allocations latest, long nowNanos) {
        Set<Entry> affected = affectedBy(latest);
        allocations = latest;
        var changes = new ArrayList<Update>();
        var additions = new ArrayList<Update>();
        for (Entry entry : affected) {
            Verdict verdict = check(entry.row());
            if (!verdict.equals(entry.verdict())) {
                put(
                        new Entry(entry.row(), verdict, entry.isHeld()),
                        nowNanos,
                        verdict.admitted() == null ? changes : additions);
            }
        }
        // apply removals before additions, so that an address that moved between nodes is not counted as a conflict
        changes.addAll(additions);
        return changes;
    }

    private Set<Entry> affectedBy(Allocations latest) {
        var affected = new LinkedHashSet<Entry>();
        rows.forEach((source, entries) -> {
            if (source.table().equals(NodeRecord.TABLE)) {
                // The record of a node that is being upgraded stays valid until its signed successor arrives.
                for (Entry entry : entries.values()) {
                    if (entry.verdict().admitted() == null) {
                        affected.add(entry);
                        // Its metadata may have been refused for the same reason.
                        affected.addAll(rows.getOrDefault(new Source(EndpointRecord.TABLE, source.owner()), Map.of())
                                .values());
                    }
                }
            } else if (source.table().equals(ServiceRecord.TABLE)) {
                for (Entry entry : entries.values()) {
                    ServiceName service = entry.verdict().service();
                    if (service != null && !latest.agreesOnService(allocations, service.vni(), service.name())) {
                        affected.add(entry);
                    }
                }
            } else if (!latest.agreesOnEndpoints(allocations, source.owner())) {
                boolean retainsGrants = latest.retainsGrants(allocations, source.owner());
                for (Entry entry : entries.values()) {
                    if (!retainsGrants || entry.verdict().admitted() == null) {
                        affected.add(entry);
                    }
                }
            }
        });
        return affected;
    }

    /**
     * Reports each announcement that is still rejected after the grace period, by passing the announcing node and the
     * reason to {@code onRejected}. Each rejection is reported only once.
     */
    void report(long nowNanos, BiConsumer<String, String> onRejected) {
        unreported.entrySet().removeIf(each -> {
            boolean isOverdue = nowNanos - each.getValue() >= GRACE_PERIOD.toNanos();
            if (isOverdue) {
                RowId id = each.getKey();
                Entry entry = Objects.requireNonNull(rowsOf(id).get(id.key()));
                onRejected.accept(entry.row().owner(), entry.verdict().rejection());
            }
            return isOverdue;
        });
    }

    /** Returns whether a later call to {@link #report} may report an announcement. */
    boolean hasUnreported() {
        return !unreported.isEmpty();
    }

    private Map<String, Entry> rowsOf(RowId id) {
        return rows.computeIfAbsent(id.source(), _ -> new HashMap<>());
    }

    private boolean isChecked(Row row) {
        return !row.owner().equals(self) && CHECKED_TABLES.contains(row.table());
    }

    private void put(Entry entry, long nowNanos, List<Update> changes) {
        RowId id = RowId.of(entry.row());
        Entry before = rowsOf(id).put(id.key(), entry);
        Verdict verdict = entry.verdict();
        if (verdict.rejection().isEmpty() || entry.isHeld()) {
            unreported.remove(id);
        } else if (before == null
                || before.isHeld()
                || !before.verdict().rejection().equals(verdict.rejection())) {
            unreported.putIfAbsent(id, nowNanos);
        }
        Row admitted = verdict.admitted();
        Row replaced = before == null ? null : before.verdict().admitted();
        if (replaced != null && (admitted == null || !admitted.key().equals(replaced.key()))) {
            changes.add(new Update.Changed(new RowChange.Removed(replaced, Cause.REMOVED)));
        }
        if (admitted != null) {
            changes.add(new Update.Changed(new RowChange.Added(admitted)));
            if (entry.isHeld()) {
                changes.add(new Update.Changed(new RowChange.Removed(admitted, Cause.OWNER_FAILED)));
            }
        }
    }

    private @Nullable Entry remove(RowId id, Cause cause) {
        unreported.remove(id);
        Map<String, Entry> entries = rowsOf(id);
        Entry before = entries.remove(id.key());
        if (before != null && cause == Cause.OWNER_FAILED) {
            entries.put(id.key(), new Entry(before.row(), before.verdict(), true));
        } else if (entries.isEmpty()) {
            rows.remove(id.source());
        }
        return before;
    }

    /**
     * Checks a gossip table row against the managers' allocations. A malformed row passes this filter, because the node
     * rejects and counts malformed rows later.
     */
    private Verdict check(Row row) {
        if (row.table().equals(NodeRecord.TABLE)) {
            return checkSignature(row);
        }
        return (row.table().equals(EndpointRecord.TABLE)
                        ? EndpointRecord.decode(row.value()).map(endpoint -> check(row, endpoint))
                        : ServiceRecord.decode(row.value()).map(service -> check(row, service)))
                .orElseGet(() -> new Verdict(row, ""));
    }

    private Verdict checkSignature(Row row) {
        return signatures.accepts(row)
                ? new Verdict(row, "")
                : new Verdict(null, "its node record lacks its signature, so another member may have written it");
    }

    private Verdict check(Row row, ServiceRecord service) {
        var name = new ServiceName(service.vni(), service.spec().name());
        return allocations.mayDefine(row.owner(), service.vni(), service.spec())
                ? new Verdict(row, "", name, null)
                : new Verdict(
                        null, "its service \"" + row.key() + "\" conflicts with the managers' allocations", name, null);
    }

    private Verdict check(Row row, EndpointRecord endpoint) {
        if (!RowKey.isOf(endpoint.vni(), row.key())) {
            return new Verdict(row, ""); // The node rejects and counts it.
        }
        var announced = Admission.announced(RowKey.name(row.key()), endpoint.services(), endpoint.labels());
        Admission granted = allocations
                .admit(row.owner(), endpoint.vni(), endpoint.addresses(), announced)
                .orElse(null);
        if (granted == null) {
            return new Verdict(
                    null,
                    "its endpoint \"" + row.key() + "\" claims " + endpoint.addresses()
                            + ", which the managers have not allocated to such an endpoint of that node");
        }
        String refused = refusedPart(announced, granted);
        boolean isSigned = signatures.forMetadata().accepts(row, endpoint.metadata());
        if (refused.isEmpty() && isSigned) {
            return new Verdict(row, "", null, granted);
        }
        // The addresses are allocated to the announcing node, so the endpoint stays reachable.
        var reduced = new Row(
                row.table(),
                RowKey.of(endpoint.vni(), granted.name()),
                backendOf(granted.services(), endpoint)
                        .withLabels(granted.labels())
                        .withMetadata(isSigned ? endpoint.metadata() : Metadata.NONE)
                        .encode(),
                row.owner(),
                row.generation(),
                row.version());
        String reason = refused.isEmpty()
                ? "has metadata without its node's signature, so another member may have written it"
                : "claims " + refused + ", which the managers have not granted to it";
        return new Verdict(reduced, "its endpoint \"" + row.key() + "\" " + reason, null, granted);
    }

    private static String refusedPart(Admission announced, Admission granted) {
        if (!announced.services().equals(granted.services())) {
            return "to be a backend of " + announced.services();
        }
        if (!announced.labels().equals(granted.labels())) {
            return "the labels " + new TreeMap<>(announced.labels());
        }
        return announced.name().equals(granted.name()) ? "" : "its name";
    }

    private static EndpointRecord backendOf(List<String> services, EndpointRecord endpoint) {
        ServiceRole role = endpoint.role();
        return role == null || services.isEmpty()
                ? endpoint.withServices(null, List.of())
                : endpoint.withServices(role.service(services.getFirst()), services.subList(1, services.size()));
    }
}
