package io.dunlin.gossip;

import io.dunlin.gossip.transport.TransportCounter;
import java.util.Map;

/**
 * A snapshot of a member's counters, which are cumulative since startup.
 *
 * @param transport the socket-level counters for received, sent and rejected traffic; every counter is present
 * @param drops the number of messages dropped above the transport layer, by reason; reasons that never occurred are
 *     omitted
 * @param health the Lifeguard local health score, from 0 (best) to {@link Profile#awarenessMax()} − 1 (worst)
 */
public record GossipStats(Map<TransportCounter, Long> transport, Map<String, Long> drops, int health) {}
