package io.dunlin.node.nat.traversal;

/** A rate limit that allows bursts. It starts full. */
final class TokenBucket {
    private static final long TOKEN = 1000;

    private final int perSecond;
    private final long capacity;

    /** The content in thousandths of a token, so that each millisecond adds {@link #perSecond}. */
    private long level;

    private long updated;

    TokenBucket(int perSecond, int burst) {
        this.perSecond = perSecond;
        this.capacity = burst * TOKEN;
        this.level = capacity;
    }

    boolean has(int tokens, long now) {
        level = Math.min(capacity, level + (now - updated) * perSecond);
        updated = now;
        return level >= tokens * TOKEN;
    }

    /** Takes a token. Returns false if there is none. */
    boolean take(long now) {
        if (!has(1, now)) {
            return false;
        }
        level -= TOKEN;
        return true;
    }
}
