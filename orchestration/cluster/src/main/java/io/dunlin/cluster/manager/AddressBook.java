package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The manager addresses known to a node. Each manager announces its own address, and its latest announcement wins.
 * Thread-safe.
 *
 * <p>The addresses are not replicated through Raft. A manager whose address has changed must be reachable before it can
 * help commit anything, including its new address.
 */
public final class AddressBook {
    /** The maximum number of manager addresses. No real swarm reaches this limit, even counting former managers. */
    private static final int MAX_ENTRIES = 100;

    private final Map<String, Entry> entries = new TreeMap<>(); // guarded by this

    /**
     * A manager's address.
     *
     * @param since when the manager first announced this address, in milliseconds since the epoch on its own clock
     */
    private record Entry(String host, int port, long since) {
        boolean isAt(String otherHost, int otherPort) {
            return host.equals(otherHost) && port == otherPort;
        }

        InetSocketAddress address() {
            return new InetSocketAddress(host, port); // Resolves a host name on every call.
        }
    }

    /** Records the local manager's own address. */
    public synchronized void put(String node, String host, int port, long nowMillis) {
        Entry before = entries.get(node);
        if (before == null || !before.isAt(host, port)) {
            // Keeps the timestamp increasing if the clock was set back.
            long since = before == null ? nowMillis : Math.max(nowMillis, before.since + 1);
            entries.put(node, new Entry(host, port, since));
        }
    }

    /**
     * Overrides a manager's address locally, after this node has reached the manager at the given address. The entry
     * keeps its timestamp, so the override does not propagate to other nodes, and the manager's next announcement
     * replaces it.
     */
    synchronized void correct(String node, String host, int port) {
        Entry before = entries.get(node);
        entries.put(node, new Entry(host, port, before == null ? 0 : before.since));
    }

    /**
     * Merges another node's address book, as encoded by {@link #toBytes}, into this one. For each manager, the newer
     * entry wins.
     */
    synchronized void merge(ByteReader received) {
        received.list(in -> {
            String node = in.string();
            var entry = new Entry(in.string(), in.int32(), in.int64());
            Entry before = entries.get(node);
            boolean isNewer = before == null ? entries.size() < MAX_ENTRIES : before.since < entry.since;
            return isNewer && entries.put(node, entry) == null;
        });
    }

    /** Removes the addresses of nodes that are no longer managers. */
    synchronized void removeAll(Collection<String> nodes) {
        entries.keySet().removeAll(nodes);
    }

    /** Returns a manager's address; empty if it is unknown. */
    public synchronized Optional<InetSocketAddress> find(String node) {
        return Optional.ofNullable(entries.get(node)).map(Entry::address);
    }

    public synchronized List<InetSocketAddress> all() {
        return entries.values().stream().map(Entry::address).toList();
    }

    /** Returns the IDs of the managers whose addresses are known. */
    synchronized List<String> nodes() {
        return List.copyOf(entries.keySet());
    }

    /** Returns the addresses of all managers except the given one. */
    synchronized List<InetSocketAddress> others(String self) {
        return entries.entrySet().stream()
                .filter(each -> !each.getKey().equals(self))
                .map(each -> each.getValue().address())
                .toList();
    }

    synchronized byte[] toBytes() {
        return new ByteWriter()
                .list(
                        entries.entrySet(),
                        (out, each) -> out.string(each.getKey())
                                .string(each.getValue().host)
                                .int32(each.getValue().port)
                                .int64(each.getValue().since))
                .toBytes();
    }
}
