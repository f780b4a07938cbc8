package io.dunlin.node;

import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.DropReason;
import java.util.Map;

/**
 * A snapshot of a node's counters since it started. The counters are not read atomically, so they may be inconsistent
 * by up to one packet batch.
 *
 * @param counters the packet and byte counts per pipeline stage; every counter is present, in pipeline order
 * @param drops the dropped packet counts by reason; reasons that did not occur are absent
 * @param errors the errors that stopped a device or socket, as a map from a one-line description to the number of
 *     occurrences
 */
public record NodeStats(Map<Counter, Long> counters, Map<DropReason, Long> drops, Map<String, Long> errors) {}
