package io.dunlin.gossip.callbacks;

import org.jspecify.annotations.Nullable;

/** One call of a listener or a watcher. Each implementing class has its own memory budget in the queue. */
public interface Callback extends Runnable {
    /** Returns the size of the data that only this call keeps in memory, in bytes. */
    int retainedBytes();

    /** A call that reports a new state. Beyond the budget, such calls are coalesced, and all others are dropped. */
    interface Change extends Callback {
        /** Returns what has changed, as a key that includes the recipient. */
        Object subject();

        /** Returns the net effect of an earlier change to the same subject and this one, or null if there is none. */
        @Nullable
        Change after(Change earlier);
    }
}
