package io.dunlin.node;

/** Selects the size of tests that run for minutes under {@code mvn -Plong verify}. */
public final class LongTests {
    private LongTests() {}

    /** Returns {@code extended} if long tests are enabled, and {@code normal} otherwise. */
    public static int either(int normal, int extended) {
        return Boolean.getBoolean("dunlin.long") ? extended : normal;
    }
}
