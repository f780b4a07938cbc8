package io.dunlin.ipam;

import java.lang.System.Logger.Level;

/** A warning that a pool's utilization has reached a threshold. */
record UsageWarning(int percent, Usage usage) {
    /**
     * Calls the listener, and logs its failure. The value has already been allocated, so an exception in place of the
     * result would leave it with a requester that cannot release it.
     */
    void deliverTo(UsageListener listener) {
        try {
            listener.onWarning(percent, usage);
        } catch (Throwable failure) {
            System.getLogger(UsageListener.class.getName())
                    .log(Level.WARNING, "the usage listener failed at " + percent + " % of " + usage.pool(), failure);
        }
    }
}
