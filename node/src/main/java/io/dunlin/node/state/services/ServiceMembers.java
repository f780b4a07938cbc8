package io.dunlin.node.state.services;

import io.dunlin.lb.Backend;
import io.dunlin.node.Caller;
import io.dunlin.node.ServiceMember;
import io.dunlin.node.ServiceMember.State;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;

/** Presents the backends that a node balances over as {@link ServiceMember}s. Guarded by the node's lock. */
public final class ServiceMembers {
    private final KnownServices services;
    private final BiFunction<Vni, IpAddress, Optional<Caller>> callers;
    private final LongSupplier ownGeneration;

    /**
     * Creates a reader, which has no state of its own.
     *
     * @param callers returns the identity behind an address
     * @param ownGeneration returns the generation with which other nodes see this node's rows
     */
    public ServiceMembers(
            KnownServices services, BiFunction<Vni, IpAddress, Optional<Caller>> callers, LongSupplier ownGeneration) {
        this.services = services;
        this.callers = callers;
        this.ownGeneration = ownGeneration;
    }

    /** Returns a view of the services that may have members. */
    public Set<NameInNetwork> services() {
        return services.endpoints().services();
    }

    /** Returns the members of a service, which need not be defined, sorted by name. It has none in a closed network. */
    public List<ServiceMember> of(NameInNetwork service) {
        GossipedPeers.Addresses network = services.network(service.vni());
        if (network == null) {
            return List.of();
        }
        var members = new ArrayList<ServiceMember>();
        services.endpoints().forEachBackend(service, network, (claim, backend) -> members.add(member(claim, backend)));
        return List.copyOf(members);
    }

    private ServiceMember member(Claim claim, Backend backend) {
        Optional<Caller> caller = callers.apply(
                        claim.endpoint().vni(), backend.addresses().getFirst())
                .filter(found -> found.node().equals(claim.owner()));
        return new ServiceMember(
                backend,
                claim.owner().equals(services.self()) ? ownGeneration.getAsLong() : claim.generation(),
                stateOf(claim),
                caller.map(Caller::labels).orElse(Map.of()),
                caller.filter(Caller::isVerified).isPresent(),
                claim.endpoint().metadata().entries());
    }

    private static State stateOf(Claim claim) {
        if (claim.isRetained()) {
            return State.UNREACHABLE;
        }
        ServiceRole role = Objects.requireNonNull(claim.endpoint().role());
        return switch (role.state()) {
            case HEALTHY -> State.READY;
            case DRAINING -> role.isUnready() ? State.UNREADY : State.DRAINING;
            case UNHEALTHY -> role.readiness().isStarting() ? State.STARTING : State.UNREADY;
        };
    }
}
