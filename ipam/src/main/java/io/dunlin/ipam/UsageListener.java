package io.dunlin.ipam;

/** Receives warnings about pools that are nearly full. */
@FunctionalInterface
public interface UsageListener {
    /** A listener that ignores all warnings. */
    UsageListener NONE = (_, _) -> {};

    /**
     * Called when a pool's utilization reaches a threshold. Utilization includes both allocated and quarantined values.
     * The warning is not repeated until utilization has fallen five percentage points below the threshold.
     *
     * @param percent the threshold, 80 or 95
     */
    void onWarning(int percent, Usage usage);
}
