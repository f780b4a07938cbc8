package io.dunlin.gossip.table;

import io.dunlin.gossip.wire.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The latest update to a table row, as replicated between members.
 *
 * @param version the update's sequence number. Each writing member has one sequence for all its tables, starting at 1
 * @param value the new value, or null if the row was removed
 */
public record Entry(
        String table, String key, long version, @Nullable Bytes value) {}
