package io.dunlin.gossip.table;

/**
 * A digest of the table rows written by one member (their owner). It describes the sender's replica of those rows.
 *
 * @param version the version up to which the sender has all of the owner's row updates
 * @param hash a hash of the rows as of {@code version}, equal on all members at that version; 0 if the sender is in the
 *     middle of a transfer
 */
public record OwnerDigest(String owner, long generation, long version, long hash) {
    /** Returns whether {@code other} has a later generation or version. */
    public boolean isBehind(OwnerDigest other) {
        return generation < other.generation || (generation == other.generation && version < other.version);
    }

    /** Returns whether both digests have the same generation and version but different hashes. */
    public boolean contradicts(OwnerDigest other) {
        return generation == other.generation
                && version == other.version
                && hash != other.hash
                && hash != 0
                && other.hash != 0;
    }
}
