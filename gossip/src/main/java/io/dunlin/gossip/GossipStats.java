package io.dunlin.gossip;

import io.dunlin.gossip.transport.TransportCounter;
import java.util.Map;

/**
 * A snapshot of a member's counters since it started.
 *
 * @param transport the traffic received, sent and rejected on the sockets; every counter is present
 * @param drops the number of messages dropped above the transport, by reason; reasons that never occurred are omitted
 * @param health the Lifeguard local health score, from 0 (best) to {@link Profile#awarenessMax} − 1 (worst)
 */
public record GossipStats(Map<TransportCounter, Long> transport, Map<String, Long> drops, int health) {}
