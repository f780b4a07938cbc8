package io.dunlin.swarm.overlay;

/**
 * Marks the error of an endpoint for which its network has no address. The mark is in the text, because a container's
 * error reaches its task through the engine, which passes on nothing else.
 */
public final class AddressShortage {
    private static final String MARK = " (no address is free)";

    private AddressShortage() {}

    /** Adds the mark to the managers' refusal. */
    public static String describe(String refusal) {
        return refusal + MARK;
    }

    public static boolean isCauseOf(String error) {
        return error.contains(MARK);
    }
}
