package io.dunlin.gossip;

/** The result of {@link Table#put}. */
public sealed interface PutResult {
    /** The row is in the table and is being replicated. If the value was unchanged, {@code row} is the existing row. */
    record Accepted(Row row) implements PutResult {}

    /**
     * The write would exceed the {@link TableLimits}, and nothing changed. {@code why} states the current usage and the
     * limit.
     */
    record Refused(String why) implements PutResult {}
}
