package io.dunlin.node.state.identity;

import io.dunlin.node.managers.Admission;
import io.dunlin.node.managers.Allocations;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.RowKey;
import java.util.function.Supplier;

/**
 * Looks up the identities of endpoints in a swarm's allocations.
 *
 * @param filtering the allocations that have admitted the gossiped endpoints
 * @param latest returns the newest allocations. A local task may send as soon as they have its address, which is before
 *     the filter has applied them
 */
record Admissions(Allocations filtering, Supplier<Allocations> latest) {
    static final Admissions UNCHECKED = new Admissions(Allocations.UNCHECKED, () -> Allocations.UNCHECKED);

    Admission ofGossiped(Claim claim) {
        return admit(filtering, claim);
    }

    /** Returns the identity of a local or static endpoint. */
    Admission ofOwn(Claim claim) {
        return admit(latest.get(), claim);
    }

    /** A static endpoint has no allocation, and a local one may have lost it. Both remain usable, but unverified. */
    private static Admission admit(Allocations allocations, Claim claim) {
        EndpointRecord endpoint = claim.endpoint();
        var announced = Admission.announced(RowKey.name(claim.key()), endpoint.services(), endpoint.labels());
        return allocations
                .admit(claim.owner(), endpoint.vni(), endpoint.addresses(), announced)
                .orElse(announced);
    }
}
