package io.dunlin.lb;

import io.dunlin.common.text.Excerpt;
import java.util.Locale;

/** The load balancing strategy that selects a healthy backend for a new flow. All strategies honor weights. */
public enum Strategy {
    /**
     * Weighted round robin, with the backends interleaved evenly. All workers of a node share one counter, so the
     * distribution is exact.
     */
    ROUND_ROBIN,
    /** Selects the backend with the fewest flows from this node, relative to its weight. */
    LEAST_FLOWS,
    /**
     * Maps each client address to a fixed backend by rendezvous hashing, with the same result on all nodes. Adding or
     * removing a backend moves as few clients as possible.
     */
    CLIENT_HASH;

    /**
     * Parses {@code round-robin}, {@code least-flows} or {@code client-hash}.
     *
     * @throws IllegalArgumentException if the string is none of these
     */
    public static Strategy parse(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "round-robin" -> ROUND_ROBIN;
            case "least-flows" -> LEAST_FLOWS;
            case "client-hash" -> CLIENT_HASH;
            default ->
                throw new IllegalArgumentException("unknown strategy \"" + Excerpt.of(text)
                        + "\": expected round-robin, least-flows or client-hash");
        };
    }

    /** Returns the string representation of this strategy, such as {@code round-robin}. */
    public String text() {
        return switch (this) {
            case ROUND_ROBIN -> "round-robin";
            case LEAST_FLOWS -> "least-flows";
            case CLIENT_HASH -> "client-hash";
        };
    }
}
