package io.dunlin.grpc.balancing;

import java.util.concurrent.atomic.AtomicInteger;

/** The tickets by which a channel's pickers choose members. They share it, so that a new one continues the rotation. Thread-safe. */
final class Turns {
    /** 2^64 divided by the golden ratio, which spreads consecutive numbers evenly. */
    private static final long GOLDEN = 0x9e3779b97f4a7c15L;

    private final AtomicInteger plain = new AtomicInteger();
    private final AtomicInteger filtered = new AtomicInteger();

    /** Returns consecutive numbers. They begin at a hash of the caller's name, so that callers begin at different members. */
    int next(String caller) {
        return caller.hashCode() + plain.getAndIncrement();
    }

    /** Returns scattered numbers, because calls that alternate between two filters would otherwise always get the same members. */
    int nextScattered(String caller) {
        return Long.hashCode(GOLDEN * ((long) caller.hashCode() + filtered.getAndIncrement()));
    }
}
