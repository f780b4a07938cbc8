package io.dunlin.node.network.services;

import io.dunlin.node.network.endpoints.Attachment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * Decides which endpoints accept no new flow, because their policies are unknown, and says why. Guarded by the node's lock.
 * <ul>
 *   <li>An endpoint awaits its services.
 *   <li>A backend follows {@linkplain SharedPolicies shared policies}, and the node has yet to receive them.
 *   <li>The same, and a restart has lost the latest policy of one of its services.
 *   <li>An {@linkplain AdoptedBackends adopted backend} has a service that nobody has declared.
 * </ul>
 */
final class UnknownPolicies {
    /** The time after which a wait that is part of every start is reported. */
    private static final Duration USUAL_WAIT = Duration.ofSeconds(30);

    private final PolicySources sources;
    private final SharedPolicies shared;
    private final AdoptedBackends adopted;
    private final LongSupplier nanoClock;
    private final long openedAtNanos;

    UnknownPolicies(PolicySources sources, SharedPolicies shared, AdoptedBackends adopted, LongSupplier nanoClock) {
        this.sources = sources;
        this.shared = shared;
        this.adopted = adopted;
        this.nanoClock = nanoClock;
        this.openedAtNanos = nanoClock.getAsLong();
    }

    boolean closes(Attachment endpoint) {
        return !undeclaredServicesOf(endpoint).isEmpty()
                || !lostServicesOf(endpoint).isEmpty()
                || endpoint.awaitsServices()
                || shared.awaitsOthers() && sources.followsShared(ServicePolicies.servicesOf(endpoint));
    }

    /** Returns whether a restart has lost the policy that would apply to a service. */
    boolean isLost(String service) {
        return !sources.isManaged(service) && shared.isLost(service);
    }

    /** Returns the services of an adopted backend that have neither been declared, nor have a policy from any source. */
    private List<String> undeclaredServicesOf(Attachment endpoint) {
        List<String> services = ServicePolicies.servicesOf(endpoint);
        List<String> awaited = adopted.awaitedBy(endpoint, services);
        if (awaited.isEmpty() || !sources.followsShared(services)) {
            return List.of();
        }
        return awaited.stream()
                .filter(service -> !sources.isManaged(service) && shared.revisionOf(service) == null)
                .toList();
    }

    private List<String> lostServicesOf(Attachment endpoint) {
        List<String> services = ServicePolicies.servicesOf(endpoint);
        List<String> lost = services.stream().filter(this::isLost).toList();
        return lost.isEmpty() || sources.followsShared(services) ? lost : List.of();
    }

    /** Returns the reasons that an operator should know of, each with its remedy. */
    List<String> faults(List<Attachment> endpoints) {
        var lost = new TreeSet<String>();
        var undeclared = new TreeSet<String>();
        for (Attachment endpoint : endpoints) {
            lost.addAll(lostServicesOf(endpoint));
            undeclared.addAll(undeclaredServicesOf(endpoint));
        }
        var faults = new ArrayList<String>();
        if (!lost.isEmpty()) {
            faults.add("the backends of " + String.join(", ", lost) + " accept no connections, because this node"
                    + " could not store their latest rules before it restarted: start a node that has the rules, or"
                    + " set them again");
        }
        boolean isOverdue = nanoClock.getAsLong() - openedAtNanos > USUAL_WAIT.toNanos();
        if (isOverdue && !undeclared.isEmpty()) {
            faults.add("the adopted backends of " + String.join(", ", undeclared) + " accept no connections, because"
                    + " their rules are not known: declare these services, or call removeLeftovers()");
        }
        if (isOverdue && shared.awaitsOthers()) {
            faults.add("other nodes know rules that have not arrived, so this node's backends accept no"
                    + " connections: check gossip between the nodes");
        }
        return faults;
    }
}
