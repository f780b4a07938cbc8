package io.dunlin.gossip.netty;

/** A memory budget shared by several streams, on a first-come, first-served basis. Confined to the event loop. */
final class StreamBudget implements StreamMemory {
    private final long limit;
    private long taken;

    StreamBudget(long limit) {
        this.limit = limit;
    }

    @Override
    public boolean canEverHold(long bytes) {
        return bytes <= limit;
    }

    @Override
    public boolean take(long bytes) {
        if (bytes > limit - taken) {
            return false;
        }
        taken += bytes;
        return true;
    }

    @Override
    public void giveBack(long bytes) {
        taken -= bytes;
    }

    long taken() {
        return taken;
    }
}
