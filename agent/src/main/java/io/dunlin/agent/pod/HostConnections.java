package io.dunlin.agent.pod;

import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The connections that the program has accepted from the kernel, and may still hold. One of them can have the addresses and
 * ports of a connection on the overlay, whose identity it must not borrow. Thread-safe.
 */
final class HostConnections {
    private record Key(int port, InetSocketAddress client) {}

    private static final class Entry extends WeakReference<Object> {
        private final Key key;

        Entry(Key key, Object connection, ReferenceQueue<Object> queue) {
            super(connection, queue);
            this.key = key;
        }
    }

    private final Map<Key, Entry> entries = new ConcurrentHashMap<>();
    private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

    void add(int port, InetSocketAddress client, Object connection) {
        removeCollected();
        var key = new Key(port, client);
        entries.put(key, new Entry(key, connection, collected));
    }

    boolean contains(int port, InetSocketAddress client) {
        removeCollected();
        return entries.containsKey(new Key(port, client));
    }

    private void removeCollected() {
        while (collected.poll() instanceof Entry entry) {
            entries.remove(entry.key, entry);
        }
    }
}
