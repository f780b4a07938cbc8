package io.dunlin.swarm.overlay;

import io.dunlin.cluster.state.NodeView;
import io.dunlin.ipam.Address;
import io.dunlin.swarm.overlay.AddressRequestQueue.Endpoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Reconciles the addresses in use by a node's endpoints with the managers' allocations.
 *
 * <p>When managers are restored from a backup, they lose their most recent allocations. The node then claims those
 * addresses again, so that they are not allocated to another endpoint. An endpoint has to release its addresses only if
 * the managers reject the claim. Thread-safe.
 */
final class HeldAddresses {
    private final BiConsumer<Endpoint, List<Address>> claim;
    private final Map<Endpoint, Held> held = new HashMap<>();

    private static final class Held {
        final List<Address> addresses;
        boolean isClaimed;
        Optional<String> rejection = Optional.empty();

        Held(List<Address> addresses) {
            this.addresses = addresses;
        }
    }

    /** @param claim a non-blocking callback that requests exactly the given addresses from the managers */
    HeldAddresses(BiConsumer<Endpoint, List<Address>> claim) {
        this.claim = claim;
    }

    synchronized void put(Endpoint endpoint, List<Address> addresses) {
        held.put(endpoint, new Held(addresses));
    }

    synchronized void remove(Endpoint endpoint) {
        held.remove(endpoint);
    }

    /** Removes all endpoints of the network with the given ID. */
    synchronized void removeAll(String network) {
        held.keySet().removeIf(endpoint -> endpoint.network().equals(network));
    }

    /**
     * Sends a claim for any address that is in use on this node but missing from the managers' allocations. Only one
     * claim is sent for each lost allocation.
     */
    synchronized void reconcile(NodeView view) {
        Map<Endpoint, Set<Address>> allocated = new HashMap<>();
        view.endpoints()
                .forEach(
                        each -> allocated.put(new Endpoint(each.network(), each.name()), Set.copyOf(each.addresses())));
        held.forEach((endpoint, each) -> {
            if (Set.copyOf(each.addresses).equals(allocated.get(endpoint))) {
                each.isClaimed = false;
                each.rejection = Optional.empty();
            } else if (!each.isClaimed) {
                each.isClaimed = true;
                claim.accept(endpoint, each.addresses);
            }
        });
    }

    /** Records that the managers have rejected an address claim. */
    synchronized void onRejected(Endpoint endpoint, List<Address> addresses, String reason) {
        Held each = held.get(endpoint);
        if (each != null && each.addresses.equals(addresses)) {
            each.rejection = Optional.of("the swarm's managers have revoked the address: " + reason);
        }
    }

    /** Returns why the endpoint must release its addresses, or empty if it may keep them. */
    synchronized Optional<String> rejection(Endpoint endpoint) {
        Held each = held.get(endpoint);
        return each == null ? Optional.empty() : each.rejection;
    }
}
