package io.dunlin.node.packet.capture;

import io.dunlin.node.CaptureOptions;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The state that the workers and the reader of one capture share: its rings and its interfaces. Thread-safe. */
final class CaptureSession {
    /** The capacity of all rings together, in bytes. */
    static final int BUFFER_BYTES = 8 << 20;

    /** The smallest capacity of a ring, in bytes. It holds a full batch, which matters beyond 16 workers. */
    private static final int MIN_RING_BYTES = 512 << 10;

    /** The limit on distinct endpoint names, which bounds the memory of a capture in a network with much churn. */
    static final int MAX_INTERFACES = 16_384;

    private final int vni;
    private final CaptureOptions options;
    private final Arena arena = Arena.ofShared();
    private final List<CaptureRing> rings = new ArrayList<>();
    private volatile boolean isStopped;

    // Guarded by this.
    private final List<CaptureInterface> interfaces = new ArrayList<>();
    private final Map<String, CaptureInterface> byName = new HashMap<>();

    CaptureSession(int vni, CaptureOptions options, int workers) {
        this.vni = vni;
        this.options = options;
        long size = (long) Math.max(MIN_RING_BYTES, BUFFER_BYTES / workers & ~63) + CaptureRing.MARGIN;
        var memory = arena.allocate(size * workers, Long.BYTES);
        for (int i = 0; i < workers; i++) {
            rings.add(new CaptureRing(memory.asSlice(i * size, size), options.snapLength()));
        }
    }

    int vni() {
        return vni;
    }

    CaptureOptions options() {
        return options;
    }

    /** Returns the ring of each worker. */
    List<CaptureRing> rings() {
        return rings;
    }

    boolean selects(int network, String endpoint) {
        return network == vni
                && (options.endpoints().isEmpty()
                        || options.endpoints().stream().anyMatch(endpoint::equalsIgnoreCase));
    }

    /** Returns the interface of an endpoint, and adds it if it is new. Returns null if the limit is reached. */
    synchronized @Nullable CaptureInterface interfaceOf(String endpoint) {
        if (!byName.containsKey(endpoint) && interfaces.size() < MAX_INTERFACES) {
            var added = new CaptureInterface(interfaces.size(), endpoint);
            interfaces.add(added);
            byName.put(endpoint, added);
        }
        return byName.get(endpoint);
    }

    /** Returns the interfaces whose ID is at least {@code first}, in order. */
    synchronized List<CaptureInterface> interfacesFrom(int first) {
        return List.copyOf(interfaces.subList(first, interfaces.size()));
    }

    /** Records that no worker adds packets any more. */
    void markStopped() {
        isStopped = true;
    }

    boolean isStopped() {
        return isStopped;
    }

    /** Frees the rings. Called once, after the session has stopped. */
    void free() {
        arena.close();
    }
}
