package io.dunlin.gossip;

/**
 * The sizes and error counters of a member's tables.
 *
 * @param rows the number of stored rows, including the hidden rows of failed members
 * @param bytes the total size of the stored keys and values, in bytes
 * @param malformed the number of table messages that could not be decoded
 * @param refused the number of batches of row updates rejected because of the {@link TableLimits}, or because
 *     their generation lies decades in the future; if nonzero, this member may be missing rows
 * @param contradictions the number of times a peer had different rows at the same version; a nonzero value indicates
 *     forgery or a bug
 * @param superseded the number of times this member started a new generation of its rows because a peer reported a
 *     generation or version that this member never wrote
 */
public record TableStats(long rows, long bytes, long malformed, long refused, long contradictions, long superseded) {}
