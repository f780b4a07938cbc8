package io.dunlin.node.state.services;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.state.records.PolicyRecord;
import io.dunlin.node.state.records.PolicyRecord.Revision;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.vxlan.wire.Vni;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The policies that this node enforces in place of the shared ones. They are announced only so that other nodes can
 * explain a refusal: nobody adopts or stores them. Names of services are in lower case. Guarded by the node's lock.
 */
public final class OwnPolicies {
    private final String self;
    private final Vni vni;
    private final GossipedPolicies.Announcer announcer;
    private final Map<String, PolicyRevision> policies = new HashMap<>();
    private long changes;

    public OwnPolicies(String self, Vni vni, GossipedPolicies.Announcer announcer) {
        this.self = self;
        this.vni = vni;
        this.announcer = announcer;
    }

    public Optional<AccessPolicy> get(String service) {
        return Optional.ofNullable(policies.get(service)).map(PolicyRevision::policy);
    }

    public Set<String> services() {
        return Set.copyOf(policies.keySet());
    }

    public void set(String service, AccessPolicy policy) {
        remove(service);
        var revision = PolicyRevision.of(new Revision(++changes, self), policy, List.of());
        policies.put(service, revision);
        for (int part = 0; part < revision.rows().size(); part++) {
            announcer.announce(
                    PolicyRecord.ownKey(vni, service, part), revision.rows().get(part));
        }
    }

    public void remove(String service) {
        PolicyRevision removed = policies.remove(service);
        if (removed != null) {
            removeRows(service, removed);
        }
    }

    /** Withdraws this node's rows, because it leaves the network. The policies remain in force. */
    public void withdraw() {
        policies.forEach(this::removeRows);
    }

    private void removeRows(String service, PolicyRevision revision) {
        for (int part = 0; part < revision.rows().size(); part++) {
            announcer.announce(PolicyRecord.ownKey(vni, service, part), null);
        }
    }

    /** Returns the policy that a node announces as its own, if it is complete. */
    public static Optional<AccessPolicy> announcedBy(String node, Vni vni, String service, SortedSet<Row> table) {
        IntFunction<@Nullable Bytes> parts =
                part -> RowKey.valueOf(table, PolicyRecord.ownKey(vni, service, part), node);
        return Optional.ofNullable(parts.apply(0))
                .flatMap(PolicyRecord::revisionOf)
                .flatMap(revision -> PolicyRevision.assemble(revision, parts))
                .map(PolicyRevision::policy);
    }
}
