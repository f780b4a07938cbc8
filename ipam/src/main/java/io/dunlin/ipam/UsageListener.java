package io.dunlin.ipam;

/** Receives warnings about pools that are nearly full. */
@FunctionalInterface
public interface UsageListener {
    /** A listener that ignores all warnings. */
    UsageListener NONE = (_, _) -> {};

    /**
     * Called when the share of a pool that is allocated or in quarantine reaches a threshold. It is not called again
     * for that threshold until usage has fallen five percentage points below it.
     *
     * @param percent the threshold, 80 or 95
     */
    void onWarning(int percent, Usage usage);
}
