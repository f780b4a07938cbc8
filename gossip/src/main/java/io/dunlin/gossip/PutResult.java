package io.dunlin.gossip;

/** The result of {@link Table#put}. */
public sealed interface PutResult {
    /**
     * The row was written to the local table and is being replicated. If the value was unchanged, {@code row} is the
     * existing row.
     */
    record Accepted(Row row) implements PutResult {}

    /**
     * The write was rejected because it would exceed the {@link TableLimits}; the table is unchanged. {@code why}
     * states the current usage and the limit.
     */
    record Refused(String why) implements PutResult {}
}
