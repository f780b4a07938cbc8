package io.dunlin.cluster.state;

import io.dunlin.cluster.state.Outcome.Reason;
import io.dunlin.cluster.state.ServiceEntry.Attachment;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.IpamState;
import io.dunlin.ipam.Requester;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/**
 * Attaches services to networks: resolves the networks of a task specification, checks names for conflicts, and
 * allocates and releases the virtual IPs. Not thread-safe.
 *
 * <p>A service's name must be unique in each of its networks. Aliases need not be: as in Docker, several services may
 * share an alias, which may also be another service's name.
 */
record ServiceNetworks(IpamState pools, Networks networks) {
    static final int MAX_NETWORKS = 32;
    static final int MAX_ALIASES = 64;

    /** The result of a step that can be rejected. */
    sealed interface Result {
        record Attached(List<Attachment> attachments) implements Result {}

        record Refused(Outcome outcome) implements Result {}
    }

    /**
     * Returns the attachments that a task specification asks for, without virtual IPs.
     *
     * @param implied the ID of the network to use if the specification lists none
     */
    Result resolve(String service, String run, String implied) {
        List<EncodedTaskSpec.Network> listed = EncodedTaskSpec.of(run).networks();
        if (listed.isEmpty()) {
            return networks.find(implied).isPresent()
                    ? new Result.Attached(List.of(new Attachment(implied, List.of(), List.of())))
                    : new Result.Refused(Networks.notFound(implied));
        }
        if (listed.size() > MAX_NETWORKS) {
            return invalid(service, "has " + listed.size() + " networks: the maximum is " + MAX_NETWORKS);
        }
        var attachments = new ArrayList<Attachment>();
        var seen = new HashSet<String>();
        for (EncodedTaskSpec.Network each : listed) {
            Optional<NetworkEntry> network = networks.namedOrWithId(each.name());
            if (network.isEmpty()) {
                return new Result.Refused(Networks.notFound(each.name()));
            }
            String name = network.get().name();
            if (!seen.add(network.get().id())) {
                return invalid(service, "is attached to network " + name + " twice: list each network once");
            }
            if (each.aliases().size() > MAX_ALIASES) {
                return invalid(
                        service,
                        "has " + each.aliases().size() + " aliases in network " + name + ": the maximum is "
                                + MAX_ALIASES);
            }
            attachments.add(new Attachment(network.get().id(), each.aliases(), List.of()));
        }
        return new Result.Attached(attachments);
    }

    private static Result invalid(String service, String problem) {
        return new Result.Refused(Outcome.rejected(Reason.INVALID, "service " + service + " " + problem));
    }

    /** Returns a rejection if another service has the same name in one of the networks. */
    Optional<Outcome> nameConflict(ServiceEntry service, List<Attachment> wanted, Collection<ServiceEntry> all) {
        return all.stream()
                .filter(other ->
                        !other.id().equals(service.id()) && other.name().equalsIgnoreCase(service.name()))
                .flatMap(other -> wanted.stream().map(Attachment::network).filter(other::isIn))
                .findFirst()
                .map(network -> nameTaken(network, service.name()));
    }

    Outcome nameTaken(String network, String service) {
        return Outcome.rejected(
                Reason.EXISTS,
                "network " + networks.find(network).map(NetworkEntry::name).orElse(network)
                        + " already has a service named " + service);
    }

    /**
     * Completes attachments with their virtual IPs, either all of them or none.
     *
     * @param wanted the attachments, each with the virtual IPs that it requests, if any
     * @param held the service's current attachments, whose virtual IPs are kept
     */
    Result allocate(ServiceEntry service, List<Attachment> wanted, List<Attachment> held, long nowMillis) {
        var transaction = new PoolTransaction(pools, nowMillis);
        var attachments = new ArrayList<Attachment>();
        for (Attachment each : wanted) {
            List<Address> vips = held.stream()
                    .filter(before -> before.network().equals(each.network()))
                    .findFirst()
                    .map(Attachment::vips)
                    .or(() -> networks.find(each.network())
                            .filter(_ -> service.hasVip())
                            .map(network -> networks.allocate(network, requester(service), each.vips(), transaction)))
                    .orElse(List.of());
            attachments.add(new Attachment(each.network(), each.aliases(), vips));
        }
        if (transaction.refusal().isPresent()) {
            transaction.rollBack();
            return new Result.Refused(Networks.rejected(
                    "service " + service.name(), transaction.refusal().get()));
        }
        return new Result.Attached(attachments);
    }

    void release(ServiceEntry service, Attachment attachment, long nowMillis) {
        networks.find(attachment.network())
                .ifPresent(network ->
                        networks.release(network, new Allocation(requester(service), attachment.vips()), nowMillis));
    }

    private static Requester requester(ServiceEntry service) {
        return new Requester("vip:" + service.id());
    }
}
