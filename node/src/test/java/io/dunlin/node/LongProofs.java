package io.dunlin.node;

/** Selects the size of tests that run for minutes under {@code mvn -Plong verify}. */
public final class LongProofs {
    private LongProofs() {}

    /** Returns {@code asked} if long tests are enabled, and {@code usual} otherwise. */
    public static int either(int usual, int asked) {
        return Boolean.getBoolean("dunlin.long") ? asked : usual;
    }
}
