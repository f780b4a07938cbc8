package io.dunlin.node.state.services;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.records.PolicyRecord;
import io.dunlin.node.state.records.PolicyRecord.Revision;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.vxlan.wire.Vni;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Tells a node that joins a network whether it has received all shared policies (docs/adr/0114). Few nodes
 * {@linkplain PolicyAnnouncements announce} a policy, and for a moment none may. But every node that knows rules
 * announces a digest of their revisions, so a newcomer can see that it lacks some. Guarded by the node's lock.
 * <pre>
 * number of services with rules (4) │ CRC-32C of their names and revisions (4)
 * </pre>
 */
public final class PolicyDigests {
    private final String self;
    private final String key;
    private final GossipedPolicies policies;
    private final GossipedPolicies.Announcer announcer;
    private @Nullable Bytes announced;

    public PolicyDigests(String self, Vni vni, GossipedPolicies policies, GossipedPolicies.Announcer announcer) {
        this.self = self;
        this.key = PolicyRecord.digestKey(vni);
        this.policies = policies;
        this.announcer = announcer;
    }

    /** Returns whether live nodes know rules, and none of them knows the same as this node. */
    public boolean differFromAll(SortedSet<Row> table, Seniority seniority) {
        List<Bytes> others = RowKey.withKey(table, key).stream()
                .filter(row -> !row.owner().equals(self) && seniority.isAlive(row.owner()))
                .map(Row::value)
                .toList();
        if (others.isEmpty() || policies.hasSkipped()) { // Beyond the memory limit, nodes keep different policies.
            return false;
        }
        Bytes own = digest();
        return own == null || !others.contains(own);
    }

    /** Announces what this node knows. A newcomer must not call this, or it could vouch for another newcomer. */
    public void announce() {
        replace(digest());
    }

    public void withdraw() {
        replace(null);
    }

    private void replace(@Nullable Bytes digest) {
        if (!Objects.equals(digest, announced)) {
            announcer.announce(key, digest);
            announced = digest;
        }
    }

    /** Returns null if no service has rules. Removals do not count, because nodes forget them at different times. */
    private @Nullable Bytes digest() {
        Map<String, PolicyRevision> withRules = new TreeMap<>(policies.revisions());
        withRules.values().removeIf(known -> known.policy().isOpen());
        if (withRules.isEmpty()) {
            return null;
        }
        var checksum = new CRC32C();
        withRules.forEach((service, known) -> {
            Revision revision = known.revision();
            checksum.update((service + "/" + revision.time() + "/" + revision.writer() + "\n").getBytes(UTF_8));
        });
        return Bytes.wrap(ByteBuffer.allocate(2 * Integer.BYTES)
                .putInt(withRules.size())
                .putInt((int) checksum.getValue())
                .array());
    }
}
