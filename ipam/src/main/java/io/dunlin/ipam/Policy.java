package io.dunlin.ipam;

/** The strategy for choosing among the free values of a pool. */
public enum Policy {
    /**
     * Allocates the next free value after the previous allocation, wrapping around after the last pool, as Docker does.
     * A released value is reused only after the search has wrapped around. Requests for a specific value do not move
     * the search cursor.
     */
    NEXT_FIT(0),
    /**
     * Allocates the lowest free value. Allocations stay compact, and a released value is reused as soon as its
     * quarantine ends.
     */
    LOWEST_FIRST(1);

    private final int number;

    Policy(int number) {
        this.number = number;
    }

    /** Returns the number that identifies this policy in the serialized state. */
    int number() {
        return number;
    }
}
