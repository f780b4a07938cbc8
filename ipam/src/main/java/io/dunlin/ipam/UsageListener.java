package io.dunlin.ipam;

/**
 * Receives warnings about pools that are nearly full. The listener runs on the requesting thread, after the request has
 * taken effect. Whatever it throws is logged through {@link System.Logger}, and the request still returns its result.
 */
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
