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
 * The addresses of the managers, as far as a node knows them. They are not part of the replicated state, because a
 * manager whose address changes must be found before anything can be committed with it. Each manager announces its own
 * address, and its latest announcement wins. Thread-safe.
 */
public final class AddressBook {
    /** The maximum number of entries, which no swarm reaches even with its former managers. */
    private static final int MOST = 100;

    private final Map<String, Place> places = new TreeMap<>(); // guarded by this

    /**
     * A manager's address.
     *
     * @param since when the manager first announced this address, in milliseconds since the epoch on its own clock
     */
    private record Place(String host, int port, long since) {
        boolean isAt(String otherHost, int otherPort) {
            return host.equals(otherHost) && port == otherPort;
        }

        InetSocketAddress address() {
            return new InetSocketAddress(host, port); // Resolves a host name on every call.
        }
    }

    /** Records the local manager's own address. */
    public synchronized void put(String node, String host, int port, long nowMillis) {
        Place before = places.get(node);
        if (before == null || !before.isAt(host, port)) {
            // Keeps the timestamp increasing if the clock was set back.
            long since = before == null ? nowMillis : Math.max(nowMillis, before.since + 1);
            places.put(node, new Place(host, port, since));
        }
    }

    /**
     * Records the address at which this node has found another manager. The entry keeps its timestamp, so it does not
     * propagate to other nodes, and that manager's next announcement replaces it.
     */
    synchronized void correct(String node, String host, int port) {
        Place before = places.get(node);
        places.put(node, new Place(host, port, before == null ? 0 : before.since));
    }

    /** Merges the newer entries of another node's address book, encoded by {@link #toBytes}. */
    synchronized void learn(ByteReader heard) {
        heard.all(in -> {
            String node = in.text();
            var place = new Place(in.text(), in.small(), in.number());
            Place before = places.get(node);
            boolean isNews = before == null ? places.size() < MOST : before.since < place.since;
            return isNews && places.put(node, place) == null;
        });
    }

    /** Removes the entries of nodes that are no longer managers. */
    synchronized void forget(Collection<String> nodes) {
        places.keySet().removeAll(nodes);
    }

    /** Returns a manager's address; empty if it is unknown. */
    public synchronized Optional<InetSocketAddress> find(String node) {
        return Optional.ofNullable(places.get(node)).map(Place::address);
    }

    /** Returns the addresses of all managers. */
    public synchronized List<InetSocketAddress> all() {
        return places.values().stream().map(Place::address).toList();
    }

    /** Returns the ids of the nodes that have an entry. */
    synchronized List<String> nodes() {
        return List.copyOf(places.keySet());
    }

    /** Returns the addresses of all managers except the given one. */
    synchronized List<InetSocketAddress> others(String self) {
        return places.entrySet().stream()
                .filter(each -> !each.getKey().equals(self))
                .map(each -> each.getValue().address())
                .toList();
    }

    synchronized byte[] toBytes() {
        return new ByteWriter()
                .all(
                        places.entrySet(),
                        (out, each) -> out.text(each.getKey())
                                .text(each.getValue().host)
                                .small(each.getValue().port)
                                .number(each.getValue().since))
                .toBytes();
    }
}
