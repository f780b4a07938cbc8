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
 * Where managers are reached, as far as a node has heard. That is no part of what managers agree on, as a node that moves has to be found before anything can be agreed
 * with it. Each manager says of itself where it is; what it said last counts. Any thread.
 */
public final class AddressBook {
    /** A limit that no swarm reaches, former managers included. */
    private static final int MOST = 100;

    private final Map<String, Place> places = new TreeMap<>(); // under this

    /** @param since when the manager came there, in milliseconds since 1970 by its own clock */
    private record Place(String host, int port, long since) {
        boolean isAt(String otherHost, int otherPort) {
            return host.equals(otherHost) && port == otherPort;
        }

        InetSocketAddress address() {
            return new InetSocketAddress(host, port); // looks a name up anew each time
        }
    }

    /** Enters a manager's own address. */
    public synchronized void put(String node, String host, int port, long nowMillis) {
        Place before = places.get(node);
        if (before == null || !before.isAt(host, port)) {
            long since = before == null ? nowMillis : Math.max(nowMillis, before.since + 1); // its clock was set back
            places.put(node, new Place(host, port, since));
        }
    }

    /**
     * Enters the address at which this node has found another manager. The entry keeps its age, so it is not spread to other
     * books, and the manager's own next announcement replaces it.
     */
    synchronized void correct(String node, String host, int port) {
        Place before = places.get(node);
        places.put(node, new Place(host, port, before == null ? 0 : before.since));
    }

    /** Adopts later entries from another node's book ({@link #toBytes}). */
    synchronized void learn(ByteReader heard) {
        heard.all(in -> {
            String node = in.text();
            var place = new Place(in.text(), in.small(), in.number());
            Place before = places.get(node);
            boolean isNews = before == null ? places.size() < MOST : before.since < place.since;
            return isNews && places.put(node, place) == null;
        });
    }

    /** Forgets nodes that are no managers. */
    synchronized void forget(Collection<String> nodes) {
        places.keySet().removeAll(nodes);
    }

    /** Where a manager is reached; empty: nobody knows for now. */
    public synchronized Optional<InetSocketAddress> find(String node) {
        return Optional.ofNullable(places.get(node)).map(Place::address);
    }

    /** Where managers are reached. */
    public synchronized List<InetSocketAddress> all() {
        return places.values().stream().map(Place::address).toList();
    }

    /** The nodes that have an entry. */
    synchronized List<String> nodes() {
        return List.copyOf(places.keySet());
    }

    /** Where other managers are reached. */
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
