package io.dunlin.node.state.addresses;

import io.dunlin.node.state.records.NetworkRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Decides between networks that have one name, but cannot merge (docs/adr/0086). Every version obeys the oldest definition,
 * so a larger network prevails by dating its definition before those of its rivals. Confined to the thread of
 * {@link AddressProtocol}.
 */
final class RivalNetworks {
    /** How many gossip convergence times a lead must last, because a partition heals one member after another. */
    private static final int LEAD_PERIODS = 3;

    private final long leadNanos;

    /** For each network's name, the number of other nodes that announce each definition. */
    private final Map<String, Map<NetworkRecord, Integer>> announcers = new HashMap<>();

    private final Map<String, Long> leadingSince = new HashMap<>();

    RivalNetworks(AddressTimes times) {
        this.leadNanos = LEAD_PERIODS * times.settleNanos();
    }

    void resetCounts() {
        announcers.clear();
    }

    /** Counts another node's announcement. */
    void count(String network, NetworkRecord record) {
        announcers.computeIfAbsent(network, _ -> new HashMap<>()).merge(record, 1, Integer::sum);
    }

    /** Returns the oldest of the rivals to which the local network must yield. */
    Optional<NetworkRecord> winnerOver(String network, NetworkRecord own) {
        int size = 1 + sizeOf(network, own);
        return definitionsOf(network).keySet().stream()
                .filter(rival -> rival.isOlderThan(own) && !rival.isCompatibleWith(own))
                .filter(rival -> sizeOf(network, rival) >= size || !mayPrecede(own, rival))
                .reduce((one, two) -> one.isOlderThan(two) ? one : two);
    }

    /** No majority may make the members of an encrypted network restart into a plaintext one. */
    private static boolean mayPrecede(NetworkRecord own, NetworkRecord rival) {
        return (own.isEncrypted() || !rival.isEncrypted()) && rival.createdAtMillis() > 0;
    }

    /** Notes that the local network outnumbers its older rivals, and returns whether it has done so for long enough. */
    boolean lead(String network, long now) {
        return now - leadingSince.computeIfAbsent(network, _ -> now) >= leadNanos;
    }

    void endLead(String network) {
        leadingSince.remove(network);
    }

    boolean hasLead() {
        return !leadingSince.isEmpty();
    }

    private int sizeOf(String network, NetworkRecord record) {
        return definitionsOf(network).entrySet().stream()
                .filter(each -> each.getKey().isCompatibleWith(record))
                .mapToInt(Map.Entry::getValue)
                .sum();
    }

    private Map<NetworkRecord, Integer> definitionsOf(String network) {
        return announcers.getOrDefault(network, Map.of());
    }
}
