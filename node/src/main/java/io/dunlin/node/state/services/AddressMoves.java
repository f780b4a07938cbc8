package io.dunlin.node.state.services;

import io.dunlin.node.state.addresses.HolderNames;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Decides whether a self-assigning node's endpoints and services move after a conflict, and where. Guarded by the node's lock. */
public record AddressMoves(String node, AddressConflicts conflicts, Ledger ledger) {
    /** The addresses that the node has chosen, but may not have announced yet. */
    public interface Ledger {
        Set<IpAddress> reserved();

        /** Replaces the addresses of a holder that has lost a conflict. */
        void move(String holder, List<IpAddress> addresses, String loss);
    }

    /** Returns an endpoint's new addresses, or empty if it stays, which it also does if none are free. */
    public Optional<List<IpAddress>> ofEndpoint(String name, long generation, EndpointRecord endpoint) {
        if (!endpoint.isMovable()) {
            return Optional.empty();
        }
        var claim = new Claim(false, generation, node, RowKey.of(conflicts.vni(), name), endpoint);
        return conflicts.lossOf(claim).flatMap(loss -> replace(name, loss));
    }

    /** Returns a service's new definition, or empty if it stays. A definition that an older one overrides never moves. */
    public Optional<ServiceRecord> ofService(ServiceRecord own) {
        String name = own.spec().name();
        if (!own.equals(conflicts.definitions().oldest(NameInNetwork.of(conflicts.vni(), name)))) {
            return Optional.empty();
        }
        return conflicts
                .lossOf(own)
                .flatMap(loss -> replace(HolderNames.ofVips(name), loss))
                .map(vips -> own.movedTo(vips, null, node));
    }

    private Optional<List<IpAddress>> replace(String holder, String loss) {
        Optional<List<IpAddress>> chosen = conflicts.choose(node, holder, ledger.reserved());
        chosen.ifPresent(addresses -> ledger.move(holder, addresses, loss));
        return chosen;
    }
}
