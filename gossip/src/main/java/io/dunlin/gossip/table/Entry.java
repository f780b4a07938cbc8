package io.dunlin.gossip.table;

import io.dunlin.gossip.wire.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The latest update of a table row, as replicated between members.
 *
 * @param version the sequence number of the update among all row updates by the same member, across all tables,
 *     starting at 1
 * @param value the new value, or null if the row was removed
 */
public record Entry(
        String table, String key, long version, @Nullable Bytes value) {}
