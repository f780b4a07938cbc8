package io.dunlin.node.packet.capture;

import java.util.concurrent.atomic.AtomicLong;

/** An endpoint in one capture, which pcapng calls an interface, with its drop counters. Thread-safe. */
final class CaptureInterface {
    private final int id;
    private final String name;
    private final AtomicLong dropped = new AtomicLong();
    private final AtomicLong recentDrops = new AtomicLong();

    CaptureInterface(int id, String name) {
        this.id = id;
        this.name = name;
    }

    /** Returns the position among the capture's interfaces, by which pcapng blocks refer to this one. */
    int id() {
        return id;
    }

    String name() {
        return name;
    }

    void countDrops(int packets) {
        dropped.addAndGet(packets);
        recentDrops.addAndGet(packets);
    }

    /** Returns the number of drops since the previous call, so that the next packet can mark the gap. */
    long takeRecentDrops() {
        return recentDrops.getOpaque() == 0 ? 0 : recentDrops.getAndSet(0);
    }

    long dropped() {
        return dropped.get();
    }
}
