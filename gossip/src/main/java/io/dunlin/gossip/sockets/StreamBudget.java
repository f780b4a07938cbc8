package io.dunlin.gossip.sockets;

/** A memory budget shared by several streams, on a first-come, first-served basis. Confined to the event loop. */
final class StreamBudget implements StreamMemory {
    private final long limit;
    private long reserved;

    StreamBudget(long limit) {
        this.limit = limit;
    }

    @Override
    public boolean canEverHold(long bytes) {
        return bytes <= limit;
    }

    @Override
    public boolean reserve(long bytes) {
        if (bytes > limit - reserved) {
            return false;
        }
        reserved += bytes;
        return true;
    }

    @Override
    public void release(long bytes) {
        reserved -= bytes;
    }

    long reserved() {
        return reserved;
    }
}
