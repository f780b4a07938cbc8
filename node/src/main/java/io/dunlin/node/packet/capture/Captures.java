package io.dunlin.node.packet.capture;

import io.dunlin.common.text.Excerpt;
import io.dunlin.node.CaptureOptions;
import io.dunlin.vxlan.io.PacketDevice;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The captures of a node, and the devices that they can select. Keeps each worker's tap current. Thread-safe. */
public final class Captures {
    /** The limit on open captures, which bounds their memory and the copies that a worker makes of each packet. */
    static final int MAX_CAPTURES = 4;

    private static final int MAX_LISTED_NAMES = 20;

    /** A worker of the data path. */
    public interface Worker {
        /** Replaces the worker's tap, or removes it if null. Returns once the previous tap is no longer in use. */
        void tap(@Nullable Tap tap);
    }

    private record Source(String endpoint, int vni) {}

    private final List<? extends Worker> workers;
    private final LongSupplier nanoClock;
    private final LongSupplier wallClock;

    // Guarded by this.
    private final Map<PacketDevice, Source> devices = new LinkedHashMap<>();
    private final List<CaptureSession> running = new ArrayList<>();
    private int open;

    /**
     * Creates the captures of a node.
     *
     * @param workers the workers, in the order of their numbers
     * @param wallClock the time in milliseconds since the epoch, which is read once for each capture
     */
    public Captures(List<? extends Worker> workers, LongSupplier nanoClock, LongSupplier wallClock) {
        this.workers = workers;
        this.nanoClock = nanoClock;
        this.wallClock = wallClock;
    }

    /**
     * Starts a capture. Every packet that a worker handles after this method has returned is offered to it.
     *
     * @param origin names the network and the node, for error messages and for the file's comment
     * @throws IllegalArgumentException if a selected endpoint is not attached
     * @throws IllegalStateException if too many captures are open
     */
    public synchronized CaptureReader start(int vni, String origin, CaptureOptions options) {
        options.endpoints().forEach(endpoint -> requireAttached(vni, origin, endpoint));
        if (open == MAX_CAPTURES) {
            throw new IllegalStateException("cannot capture " + origin + ": the node already has the maximum of "
                    + MAX_CAPTURES + " captures: close one of them");
        }
        var session = new CaptureSession(vni, options, workers.size());
        var reader = new CaptureReader(this, session, origin, wallClock.getAsLong(), nanoClock);
        open++;
        running.add(session);
        publish();
        return reader;
    }

    private void requireAttached(int vni, String origin, String endpoint) {
        List<String> names = devices.values().stream()
                .filter(source -> source.vni() == vni)
                .map(Source::endpoint)
                .toList();
        if (names.stream().noneMatch(endpoint::equalsIgnoreCase)) {
            String some = String.join(", ", names.subList(0, Math.min(names.size(), MAX_LISTED_NAMES)));
            throw new IllegalArgumentException("endpoint \"" + Excerpt.of(endpoint) + "\" is not attached to " + origin
                    + " (attached: " + (names.isEmpty() ? "none" : some)
                    + (names.size() > MAX_LISTED_NAMES ? ", ..." : "") + "): capture on the node that has it");
        }
    }

    /** Adds a device. Must be called before a worker reads from it, so that its first packet is captured. */
    public synchronized void attached(PacketDevice device, String endpoint, int vni) {
        devices.put(device, new Source(endpoint, vni));
        stopIf(session -> session.selects(vni, endpoint) && session.interfaceOf(endpoint) == null);
        if (running.stream().anyMatch(session -> session.selects(vni, endpoint))) {
            publish();
        }
    }

    /** Forgets a device. Does nothing if it is unknown. */
    public synchronized void detached(PacketDevice device) {
        Source source = devices.remove(device);
        if (source != null && running.stream().anyMatch(session -> session.selects(source.vni(), source.endpoint()))) {
            publish();
        }
    }

    /** Stops the captures of a network that is closed. Their buffered packets can still be read. */
    public synchronized void closed(int vni) {
        stopIf(session -> session.vni() == vni);
    }

    synchronized void stop(CaptureSession session) {
        stopIf(session::equals);
    }

    /** Frees a stopped session, and lets another capture take its place. */
    synchronized void release(CaptureSession session) {
        open--;
        session.free();
    }

    private void stopIf(Predicate<CaptureSession> condition) {
        List<CaptureSession> stopping = running.stream().filter(condition).toList();
        if (running.removeAll(stopping)) {
            try {
                publish();
            } finally {
                stopping.forEach(CaptureSession::markStopped);
            }
        }
    }

    private void publish() {
        for (int number = 0; number < workers.size(); number++) {
            workers.get(number).tap(running.isEmpty() ? null : tapOf(number));
        }
    }

    private Tap tapOf(int worker) {
        var tap = new Tap(nanoClock);
        for (CaptureSession session : running) {
            devices.forEach((device, source) -> {
                CaptureInterface where = session.selects(source.vni(), source.endpoint())
                        ? session.interfaceOf(source.endpoint())
                        : null;
                if (where != null) {
                    tap.add(device.queue(worker), session.rings().get(worker), where);
                }
            });
        }
        return tap;
    }
}
