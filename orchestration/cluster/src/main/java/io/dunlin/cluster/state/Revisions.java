package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.common.crypto.Sha256;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Counts the changes that users make to each object, so that an update can be made conditional. Not thread-safe.
 *
 * <p>Nothing can be stored below {@link ClusterState#EXTENDED_LEVEL}. There, the index is a digest of what users can
 * change: it is the same on all managers and reveals a change, but need not grow. When the level is raised, each object
 * continues to count from its digest, so an index that a client has read stays valid.
 */
public final class Revisions {
    private static final String SWARM = "swarm";
    private static final String NODE = "node/";
    private static final String NETWORK = "network/";
    private static final String SERVICE = "service/";
    private static final String SECRET = "secret/";

    private final StateData data;
    private final SortedMap<String, Entry> byKey = new TreeMap<>();

    /** The revision of one object. The times are in milliseconds since the epoch. */
    public record Entry(long index, long createdMillis, long updatedMillis) {
        private static Entry of(long index, long createdMillis) {
            return new Entry(index, createdMillis, createdMillis);
        }
    }

    Revisions(StateData data) {
        this.data = data;
    }

    /** Returns the revision of the swarm's join tokens and certificate settings. */
    public Entry ofSwarm() {
        return find(SWARM, () -> Entry.of(swarmDigest(), earliestMillis()));
    }

    public Entry of(NodeEntry node) {
        return find(NODE + node.id(), () -> Entry.of(digest(settings(node)), node.sinceMillis()));
    }

    public Entry of(NetworkEntry network) {
        return find(NETWORK + network.id(), () -> Entry.of(1, earliestMillis()));
    }

    public Entry of(ServiceEntry service) {
        return find(
                SERVICE + service.id(),
                () -> Entry.of(
                        digest(new ByteWriter().stringMap(ServiceVersions.definition(service))), earliestMillis()));
    }

    public Entry of(SecretEntry secret) {
        return find(SECRET + secret.name(), () -> Entry.of(1, secret.sinceMillis()));
    }

    private Entry find(String key, Supplier<Entry> derived) {
        Entry stored = byKey.get(key);
        return stored != null ? stored : derived.get();
    }

    /** Returns when the oldest node joined, which stands in for a creation time that was not recorded. */
    private long earliestMillis() {
        return data.nodes.all().stream().mapToLong(NodeEntry::sinceMillis).min().orElse(0);
    }

    private long swarmDigest() {
        var certificates = new ByteWriter().list(data.trust.roots(), ByteWriter::string);
        return digest(certificates.int64(data.trust.validitySeconds()))
                + data.trust.tokenRotations(Role.WORKER)
                + data.trust.tokenRotations(Role.MANAGER);
    }

    private static ByteWriter settings(NodeEntry node) {
        return new ByteWriter()
                .constant(node.role())
                .constant(node.availability())
                .stringMap(node.labels());
    }

    /** Returns a number from 1 to 2^30, which leaves room for counting even in a client that uses 32 bits. */
    private static long digest(ByteWriter content) {
        return 1L + (ByteBuffer.wrap(Sha256.of(content.toBytes())).getInt() >>> 2);
    }

    // ------------------------------------------------------------------ changes

    /** Stores the derived revisions of the objects that were created below the extended level. */
    void onExtendedLevel() {
        byKey.put(SWARM, ofSwarm());
        data.nodes.all().forEach(node -> byKey.put(NODE + node.id(), of(node)));
        data.networks.all().forEach(network -> byKey.put(NETWORK + network.id(), of(network)));
        data.services.all().forEach(service -> byKey.put(SERVICE + service.id(), of(service)));
        data.secrets.all().forEach(secret -> byKey.put(SECRET + secret.name(), of(secret)));
    }

    void onSwarmChanged() {
        record(SWARM, true);
    }

    /** Records that a node has been added, changed or removed. The other methods work likewise. */
    void onNodeChanged(String id) {
        record(NODE + id, data.nodes.find(id).isPresent());
    }

    void onNetworkChanged(String id) {
        record(NETWORK + id, data.networks.find(id).isPresent());
    }

    void onServiceChanged(String id) {
        record(SERVICE + id, data.services.find(id).isPresent());
    }

    void onSecretChanged(String name) {
        record(SECRET + name, data.secrets.named(name).isPresent());
    }

    private void record(String key, boolean exists) {
        if (!exists) {
            byKey.remove(key);
        } else if (data.isExtended()) {
            byKey.merge(
                    key,
                    Entry.of(1, data.nowMillis),
                    (before, _) -> new Entry(before.index + 1, before.createdMillis, data.nowMillis));
        }
    }

    // ------------------------------------------------------------------ encoding

    void write(ByteWriter out) {
        out.list(
                byKey.entrySet(),
                (each, revision) -> each.string(revision.getKey())
                        .int64(revision.getValue().index)
                        .int64(revision.getValue().createdMillis)
                        .int64(revision.getValue().updatedMillis));
    }

    void read(ByteReader in) {
        in.list(each -> {
            String key = each.string();
            var entry = new Entry(each.int64(), each.int64(), each.int64());
            if (entry.index < 1 || !byKey.isEmpty() && byKey.lastKey().compareTo(key) >= 0) {
                throw new MalformedBytesException("the revision of " + key + " is invalid or out of order");
            }
            return byKey.put(key, entry) == null;
        });
    }
}
