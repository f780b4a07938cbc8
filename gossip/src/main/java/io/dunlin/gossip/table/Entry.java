package io.dunlin.gossip.table;

import io.dunlin.gossip.wire.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The latest change to a row by its owner.
 *
 * @param version the sequence number of the change among all of the owner's changes in all tables, starting at 1
 * @param value the new value, or null if the row was removed
 */
public record Entry(
        String table, String key, long version, @Nullable Bytes value) {}
