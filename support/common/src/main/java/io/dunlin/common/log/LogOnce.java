package io.dunlin.common.log;

import java.util.HashSet;
import java.util.Set;

/** Remembers which messages have been logged, so that each is logged only once. Not thread-safe. */
public final class LogOnce {
    /**
     * The maximum number of distinct messages to remember. Beyond this limit, new messages are suppressed. This bounds
     * memory use, because remote nodes can influence the message keys.
     */
    private static final int MAX_KEYS = 1024;

    private final Set<String> keys = new HashSet<>();

    /** Records the key, and returns whether its message should be logged. */
    public boolean isNew(String key) {
        return keys.size() < MAX_KEYS && keys.add(key);
    }
}
