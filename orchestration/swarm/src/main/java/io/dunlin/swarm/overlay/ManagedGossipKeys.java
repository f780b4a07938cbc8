package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.Host;
import io.dunlin.common.threads.Loop;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Keeps a gossip key ring equal to the keys from the managers. A removed node knows the keys of earlier generations, so
 * each of those is accepted only for a minute, while the other nodes learn of its successor. The managers withdraw it
 * too, but they may be down. Thread-safe.
 */
final class ManagedGossipKeys implements AutoCloseable {
    /** In a burst of removals, the first keys are kept, because the nodes that lag behind have those. */
    private static final int MAX_RETIRING = 3;

    private final KeyRing ring;
    private final Host host;

    // Guarded by this.
    private int generation;
    private List<Bytes> current;
    private boolean isClosed;

    /** The keys of earlier generations that are still accepted, each with the thread that will retire it. */
    private final Map<Bytes, Loop> retiring = new LinkedHashMap<>();

    /** A node that starts sends with the current key, so the previous one would be of no use to it. */
    ManagedGossipKeys(int generation, List<byte[]> keys, Host host) {
        this.ring = KeyRing.of(keys.getFirst());
        this.host = host;
        this.generation = generation;
        this.current = currentOf(generation, keys);
        install();
    }

    private static List<Bytes> currentOf(int generation, List<byte[]> keys) {
        return IntStream.range(0, keys.size())
                .filter(index -> index % 2 == 0 || generation == 0)
                .mapToObj(index -> Bytes.wrap(keys.get(index)))
                .toList();
    }

    KeyRing ring() {
        return ring;
    }

    /** @param nextKeys for each root CA, the current key and, except in generation 0, the previous one */
    synchronized void update(int nextGeneration, List<byte[]> nextKeys) {
        if (isClosed) {
            return;
        }
        var known = new ArrayList<>(current);
        nextKeys.forEach(key -> known.add(Bytes.wrap(key)));
        current = currentOf(nextGeneration, nextKeys);
        if (nextGeneration != generation) {
            generation = nextGeneration;
            known.removeAll(current);
            known.forEach(this::startRetiring);
        }
        install();
    }

    private void startRetiring(Bytes key) {
        if (retiring.size() < MAX_RETIRING && !retiring.containsKey(key)) {
            Loop loop = host.supervisor()
                    .loop("dunlin-gossip-key-retirement", Loop.OnFailure.RESTART, () -> retireLater(key));
            loop.start();
            retiring.put(key, loop);
        }
    }

    private boolean retireLater(Bytes key) throws InterruptedIOException {
        host.pause(RequestedRotations.REPEAT_DELAY);
        synchronized (this) {
            retiring.remove(key);
            if (!isClosed) {
                install();
            }
        }
        return false;
    }

    private void install() {
        var accepted = new ArrayList<>(current);
        accepted.addAll(retiring.keySet());
        accepted.forEach(key -> ring.install(key.array()));
        var _ = ring.use(current.getFirst().array());
        for (KeyRing.Key each : ring.keys()) {
            byte[] key = each.getEncoded();
            if (key != null && !accepted.contains(Bytes.wrap(key))) {
                var _ = ring.remove(key);
            }
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        retiring.values().forEach(Loop::stop);
        ring.close();
    }
}
