package io.dunlin.node.reconcile;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Applies the access policies of a network's desired services. Only one thread at a time may use it.
 *
 * <p>A policy is shared by all nodes, and the latest write wins. This class therefore writes only what has changed in the
 * desired state. In particular, a definition without rules does not remove the rules that another node has set. The
 * same holds for its own: a definition that loses its rules is refused, because only a command opens a service. The
 * policies of a swarm's services come from its managers, and are not changed.
 */
final class AppliedPolicies {
    private static final PrintableLog LOG = PrintableLog.of(AppliedPolicies.class);

    private final OverlayNetwork network;
    private final Consumer<String> log;

    /** The policies with rules that this node has set, by the service's name in lower case. */
    private final Map<String, AccessPolicy> applied = new HashMap<>();

    /** The policies that were in force before the current change replaced them. */
    private final Map<String, AccessPolicy> replaced = new HashMap<>();

    /**
     * The policies of a network that the node is about to leave, for the case that the same change joins it again.
     *
     * @param inForce the policies that were in force, from any source
     * @param applied those that came from the desired state
     */
    record Snapshot(Map<String, AccessPolicy> inForce, Map<String, AccessPolicy> applied) {}

    AppliedPolicies(OverlayNetwork network, Consumer<String> log) {
        this.network = network;
        this.log = log;
    }

    /**
     * Sets the new and changed policies. Call this before endpoints are attached, so that a backend is guarded from its
     * first packet, and follow it with {@link #commit} or {@link #revert}.
     *
     * @throws RejectedStateException if a policy is refused
     */
    void apply(List<DesiredNetwork.Service> services) {
        byName(services).forEach((name, service) -> {
            if (dropsRules(name, service)) {
                throw new RejectedStateException(service.errorPrefix() + "removing \"allowFrom\" would open service "
                        + name
                        + " to everyone: write allowFrom: [nobody], or first open it with \"overlay-node service update --network "
                        + network.spec().name() + " --allow-all " + name
                        + "\"");
            }
            if (!service.policy().isOpen() && !service.policy().equals(applied.get(name))) {
                AccessPolicy previous = network.policies().get(name);
                try {
                    set(name, service.policy());
                } catch (IllegalArgumentException | IllegalStateException e) {
                    throw new RejectedStateException(service.errorPrefix() + e.getMessage(), e);
                }
                replaced.putIfAbsent(name, previous);
            }
        });
    }

    private boolean dropsRules(String name, DesiredNetwork.Service service) {
        return service.policy().isOpen()
                && !service.origin().equals(Origin.SWARM)
                && network.policies().get(name).equals(applied.get(name));
    }

    /**
     * Completes a change that has been accepted, and removes the rules of the services that it removed. Removing them only now means
     * that a rejected change never opens a service. A removed service keeps its rules while other nodes announce it, or
     * while it has backends, which stay reachable at their own addresses.
     */
    void commit(DesiredNetwork state) {
        Map<String, DesiredNetwork.Service> desired = byName(state.services());
        for (String name : applied.keySet()) {
            if (desired.containsKey(name)) {
                continue;
            }
            if (!isInUse(name, state)) {
                setOrLog(name, AccessPolicy.OPEN);
            } else {
                LOG.info(
                        log,
                        "service " + name
                                + " keeps its access rules, because it still has backends or other nodes announce it");
            }
        }
        replaced.clear();
        applied.clear();
        desired.forEach((name, service) -> applied.put(name, service.policy()));
        applied.values().removeIf(AccessPolicy::isOpen);
    }

    /** Restores the policies that a rejected change has replaced, which other nodes may have set. */
    void revert() {
        replaced.forEach(this::setOrLog);
        replaced.clear();
    }

    /** Returns the current policies, except for those of the swarm's services among the given ones. */
    Snapshot snapshot(List<DesiredNetwork.Service> services) {
        var inForce = new HashMap<>(network.policies().all());
        byName(services).forEach((name, service) -> {
            if (service.origin().equals(Origin.SWARM)) {
                inForce.remove(name);
            }
        });
        return new Snapshot(inForce, Map.copyOf(applied));
    }

    /**
     * Takes over the policies of the network that this one replaces. The backends are attached again, so they would
     * otherwise lose every rule that neither the desired state nor another node has.
     *
     * @throws RejectedStateException if a policy is refused
     */
    void inherit(Snapshot previous, String errorPrefix) {
        previous.inForce().forEach((service, policy) -> {
            if (network.policies().get(service).isOpen()) {
                try {
                    set(service, policy);
                } catch (IllegalStateException e) {
                    throw new RejectedStateException(errorPrefix + e.getMessage(), e);
                }
            }
        });
        applied.putAll(previous.applied());
    }

    private static Map<String, DesiredNetwork.Service> byName(List<DesiredNetwork.Service> services) {
        var byName = new TreeMap<String, DesiredNetwork.Service>();
        services.forEach(service -> byName.put(service.name().toLowerCase(Locale.ROOT), service));
        return byName;
    }

    private boolean isInUse(String service, DesiredNetwork state) {
        Stream<IpAddress> addresses = Stream.concat(
                network.endpoints().stream().flatMap(local -> local.spec().addresses().stream()),
                network.peers().all().stream().flatMap(peer -> peer.addresses().stream()));
        return isAnnounced(service)
                || state.endpoints().stream()
                        .anyMatch(each -> service.equalsIgnoreCase(each.spec().service()))
                || addresses
                        .flatMap(address -> network.caller(address.toInetAddress()).stream())
                        .anyMatch(caller -> caller.isService(service));
    }

    private boolean isAnnounced(String service) {
        return network.services()
                .status(service)
                .filter(status -> !status.nodes().isEmpty())
                .isPresent();
    }

    private void set(String service, AccessPolicy policy) {
        network.policies().set(service, policy);
        LOG.info(log, "service " + service + ": " + summary(policy));
    }

    private void setOrLog(String service, AccessPolicy policy) {
        try {
            set(service, policy);
        } catch (IllegalStateException e) {
            LOG.warn(log, "service " + service + " keeps its access rules: " + e.getMessage());
        }
    }

    private static String summary(AccessPolicy policy) {
        int count = policy.rules().size();
        if (count == 0) {
            return "no access rules";
        }
        return count
                + (count == 1 ? " access rule, " : " access rules, ")
                + (policy.isAudit() ? "audited" : "enforced");
    }
}
