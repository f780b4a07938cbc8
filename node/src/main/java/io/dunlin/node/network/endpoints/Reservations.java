package io.dunlin.node.network.endpoints;

import io.dunlin.node.EndpointSpec;
import io.dunlin.node.RefusedException;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Keeps addresses of a network allocated for endpoints that are not attached yet. Thread-safe. */
public record Reservations(NodeLock lock, NodeMembership membership, NetworkState network, SelfAssignment assignment) {
    public void reserve(EndpointSpec endpoint) {
        synchronized (lock) {
            if (network.isClosed() || network.endpoint(endpoint.name()) != null) {
                return;
            }
            if (endpoint.addresses().isEmpty()) {
                membership.addresses().expect(network.name(), endpoint.name());
            } else {
                membership.addresses().claimStatic(network.name(), Map.of(endpoint.name(), endpoint.addresses()));
            }
        }
    }

    /** Makes the endpoint's next allocation ask for the addresses that its device still has, if they are free. */
    public void prefer(String endpoint, List<IpAddress> previous) {
        synchronized (lock) {
            long families = previous.stream().map(IpAddress::isIpv4).distinct().count();
            if (families == previous.size()
                    && families == network.spec().subnets().size()
                    && previous.stream().allMatch(network::isUnassigned)) {
                membership.addresses().prefer(network.name(), endpoint, previous);
            }
        }
    }

    public void unreserve(String endpoint) {
        synchronized (lock) {
            if (network.endpoint(endpoint) == null) {
                membership.addresses().detach(network.name(), endpoint);
            }
        }
    }

    public List<IpAddress> reserveAddresses(String reservation, List<IpAddress> wanted) throws IOException {
        synchronized (lock) {
            network.requireFree(reservation, wanted);
            for (IpAddress address : wanted) {
                if (network.isTaken(address)) {
                    throw new RefusedException(
                            RefusedException.Reason.ADDRESS_IN_USE,
                            "network \"" + network.name() + "\": address " + address
                                    + " is already used by an endpoint on another node");
                }
            }
        }
        return assignment.allocate(reservation, wanted);
    }

    /**
     * Returns the addresses for an endpoint with a reservation. Naming those that a host has allocated for the reservation, as
     * the Docker driver does, neither makes them static nor changes their rank.
     */
    public List<IpAddress> take(String reservation, List<IpAddress> wanted) throws IOException {
        boolean isAllocated =
                membership.addresses().precedence(network.name(), reservation).isPresent();
        return isAllocated && reserveAddresses(reservation, List.of()).equals(wanted)
                ? wanted
                : reserveAddresses(reservation, wanted);
    }

    public void releaseAddresses(String reservation) {
        synchronized (lock) {
            if (!network.isClosed()) {
                membership.addresses().detach(network.name(), reservation);
            }
        }
    }

    /** Returns the refusal of an endpoint that must be attached again. */
    public Optional<String> lastingRefusal(Attachment endpoint) {
        return refusal(endpoint)
                .filter(_ -> endpoint.hasLostForGood() || membership.managers().isPresent());
    }

    /** Returns why an endpoint has lost its addresses in a conflict, or why a swarm's managers have revoked them. */
    public Optional<String> refusal(Attachment endpoint) {
        return membership.managers().isEmpty()
                ? endpoint.loss()
                : membership
                        .addresses()
                        .refusal(network.name(), endpoint.request().holder());
    }
}
