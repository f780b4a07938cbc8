package io.dunlin.node;

import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.DropReason;
import java.util.Map;

/**
 * A snapshot of a node's counters since it started. The counters are not read atomically, and may differ from each
 * other by one batch.
 *
 * @param counters the packets and bytes per stage; every counter is present, in pipeline order
 * @param drops the dropped packets by reason; reasons that did not occur are absent
 * @param errors the errors that stopped a device or socket, as one-line descriptions with their number of occurrences
 */
public record NodeStats(Map<Counter, Long> counters, Map<DropReason, Long> drops, Map<String, Long> errors) {}
