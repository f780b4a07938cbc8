package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.Host;
import io.dunlin.gossip.wire.KeyRing;
import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a gossip key ring equal to the keys from the managers. A removed node knows the key of the previous generation,
 * so that key is accepted only while the other nodes learn of the new one. The managers withdraw it too, but they may be
 * down or run version 0.3.0. Thread-safe.
 */
final class ManagedGossipKeys implements AutoCloseable {
    private final KeyRing ring;
    private final Host host;

    // Guarded by this.
    private int generation;
    private List<byte[]> keys;
    private boolean isClosed;

    /** The thread that retires the previous generation, or null if it is retired. */
    private @Nullable Thread retirement;

    /** A node that starts sends with the current key, so the previous one would be of no use to it. */
    ManagedGossipKeys(int generation, List<byte[]> keys, Host host) {
        this.ring = KeyRing.of(keys.getFirst());
        this.host = host;
        this.generation = generation;
        this.keys = keys;
        install();
    }

    KeyRing ring() {
        return ring;
    }

    /** @param nextKeys for each root CA, the current key and, except in generation 0, the previous one */
    synchronized void update(int nextGeneration, List<byte[]> nextKeys) {
        if (isClosed) {
            return;
        }
        keys = nextKeys;
        if (nextGeneration != generation) {
            generation = nextGeneration;
            cancelRetirement();
            retirement = Thread.ofVirtual().name("dunlin-gossip-key").start(this::retireLater);
        }
        install();
    }

    private void retireLater() {
        try {
            host.pause(RequestedRotations.REPEAT_DELAY);
        } catch (InterruptedIOException _) {
            return; // There is a newer generation, or the node has stopped.
        }
        synchronized (this) {
            if (Thread.currentThread().equals(retirement)) {
                retirement = null;
                install();
            }
        }
    }

    private void cancelRetirement() {
        if (retirement != null) {
            retirement.interrupt();
            retirement = null;
        }
    }

    private void install() {
        List<byte[]> accepted = IntStream.range(0, keys.size())
                .filter(index -> index % 2 == 0 || generation == 0 || retirement != null)
                .mapToObj(keys::get)
                .toList();
        accepted.forEach(ring::install);
        var _ = ring.use(accepted.getFirst());
        for (KeyRing.Key each : ring.keys()) {
            byte[] key = each.getEncoded();
            if (key != null && accepted.stream().noneMatch(other -> Arrays.equals(other, key))) {
                var _ = ring.remove(key);
            }
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        cancelRetirement();
        ring.close();
    }
}
