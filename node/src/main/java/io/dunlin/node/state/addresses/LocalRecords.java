package io.dunlin.node.state.addresses;

import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What a node stores about a network, whether or not it is the owner: the addresses allocated to its own endpoints and
 * services, and the last known hosts. Both are written in the background, so no attach waits for them. Not thread-safe.
 */
final class LocalRecords {
    private final Map<String, Map<String, List<IpAddress>>> claims = new TreeMap<>();
    private final Map<String, Set<String>> hosts = new TreeMap<>();
    private boolean isChanged;

    boolean isEmpty() {
        return claims.isEmpty() && hosts.isEmpty();
    }

    boolean isChanged() {
        return isChanged;
    }

    void markSaved() {
        isChanged = false;
    }

    void remove(String network) {
        isChanged |= claims.remove(network) != null;
        isChanged |= hosts.remove(network) != null;
    }

    /** Removes the records of all other networks, which the file format does not allow. */
    void retainNetworks(Set<String> networks) {
        claims.keySet().retainAll(networks);
        hosts.keySet().retainAll(networks);
    }

    /** Returns the claims by network and holder. The caller must not change them. */
    Map<String, Map<String, List<IpAddress>>> claims() {
        return claims;
    }

    /** Returns the addresses that a holder on this node had last, or an empty list. */
    List<IpAddress> claim(String network, String holder) {
        return claims.getOrDefault(network, Map.of()).getOrDefault(holder, List.of());
    }

    void putClaim(String network, String holder, List<IpAddress> addresses) {
        isChanged |= !addresses.equals(
                claims.computeIfAbsent(network, _ -> new TreeMap<>()).put(holder, addresses));
    }

    void removeClaim(String network, String holder) {
        Map<String, List<IpAddress>> ofNetwork = claims.get(network);
        if (ofNetwork != null && ofNetwork.remove(holder) != null) {
            isChanged = true;
            if (ofNetwork.isEmpty()) {
                claims.remove(network);
            }
        }
    }

    /** Removes the claims whose network and holder do not pass the test. */
    void retainClaims(BiPredicate<String, String> isKept) {
        claims.forEach((network, ofNetwork) ->
                isChanged |= ofNetwork.keySet().removeIf(holder -> !isKept.test(network, holder)));
        claims.values().removeIf(Map::isEmpty);
    }

    /** Returns the last known hosts by network. The caller must not change them. */
    Map<String, Set<String>> hosts() {
        return hosts;
    }

    /** Returns a network's last known hosts, without its owner, or null if this node has never seen an owner of it. */
    @Nullable
    Set<String> hosts(String network) {
        return hosts.get(network);
    }

    boolean hasOtherHosts(String network, String self) {
        return hosts.getOrDefault(network, Set.of()).stream().anyMatch(host -> !host.equals(self));
    }

    void setHosts(String network, Set<String> known) {
        if (!known.equals(hosts.get(network))) {
            hosts.put(network, new TreeSet<>(known));
            isChanged = true;
        }
    }
}
