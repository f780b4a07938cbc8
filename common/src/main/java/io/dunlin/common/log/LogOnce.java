package io.dunlin.common.log;

/** The {@link Repeats} of a log that never forgets a message. Not thread-safe. */
public final class LogOnce {
    private static final int MAX_KEYS = 1024;

    private final Repeats<String> repeats = new Repeats<>(MAX_KEYS);

    /** Records the key, and returns whether its message should be logged. */
    public boolean isNew(String key) {
        return repeats.hasRoomFor(key) && repeats.add(key, "");
    }
}
