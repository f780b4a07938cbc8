package io.dunlin.node.diagnosis;

import io.dunlin.lb.Backend;
import io.dunlin.node.KeysStatus;
import io.dunlin.node.PeerPath;
import io.dunlin.node.PeerStatus;
import io.dunlin.node.Problem;
import io.dunlin.node.Reachability;
import io.dunlin.node.ServiceStatus;
import io.dunlin.node.managers.SharedProblems;
import io.dunlin.node.nat.NodeTraversal;
import io.dunlin.node.nat.PathStatuses;
import io.dunlin.node.nat.PeerStatuses;
import io.dunlin.node.network.AttachedNetwork;
import io.dunlin.node.network.NodeNetworks;
import io.dunlin.node.packet.NodeEncryption;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.keys.ClusterKeys;
import io.dunlin.node.state.security.KeyPolicy;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reports the health problems that a node can detect locally, whether or not it belongs to a swarm. */
public record NodeProblems(
        NodeEnvironment env,
        NodeMembership membership,
        NodeNetworks networks,
        PeerStatuses peers,
        PathStatuses paths,
        NodeEncryption encryption,
        int dataPathPort)
        implements SharedProblems {
    /** The time after which an unfinished key rotation is reported as a problem. A rotation normally takes seconds. */
    private static final Duration ROTATION_OVERDUE = Duration.ofMinutes(1);

    @Override
    public List<Problem> get() {
        return find(false);
    }

    @Override
    public List<Problem> own() {
        return find(true);
    }

    /** Finds the problems. Every node sees a failed peer, its backends and a stalled key rotation, so those are nobody's own. */
    private List<Problem> find(boolean isOwn) {
        var problems = new ArrayList<Problem>();
        boolean isOutboundOnly = paths.reachability().state() == Reachability.State.OUTBOUND_ONLY;
        List<PeerStatus> known = peers.all();
        List<PeerStatus> all =
                known.stream().filter(peer -> !hasRetired(peer.name())).toList();
        problems.addAll(membership.joinProblems(/* isLastHost= */ all.isEmpty() && !known.isEmpty()));
        Set<String> replaceable = replaceable(all);
        all.stream()
                .filter(peer -> !isRemoved(peer.name()) && !replaceable.contains(peer.name()))
                .filter(peer -> !isOwn || peer.state() != PeerStatus.State.FAILED)
                .forEach(peer -> ofPeer(peer, isOutboundOnly).ifPresent(problems::add));
        if (isOutboundOnly) {
            problems.addAll(ofStaticRemotes("cannot reach this node, which is behind NAT or a firewall: static remotes"
                    + " need a node that can be dialed, so open this node's ports and restart it"));
        } else if (dataPathPort != env.config().port()) {
            problems.addAll(ofFreePort());
        }
        // A swarm replaces the backends of any failed node, and that node is a problem already.
        Set<String> replaced = membership.managers().isEmpty() ? replaceable : failed(all);
        for (AttachedNetwork network : networks.snapshot()) {
            problems.addAll(network.policies().problems());
            problems.addAll(network.catalog().nameProblems());
            remoteWithoutKeys(network).ifPresent(problems::add);
            network.catalog().all().stream()
                    .filter(service -> !isOwn || hasUnhealthyBackendHere(service))
                    .forEach(service -> ofService(network, service, replaced).ifPresent(problems::add));
        }
        List<String> awaited = membership.waitsFor(encryption::isNeeded);
        if (!awaited.isEmpty()) {
            problems.add(
                    new Problem(Problem.WAITING, "this node", "waiting for " + String.join(", and for ", awaited)));
        }
        membership
                .keys()
                .filter(_ -> !isOwn)
                .map(ClusterKeys::status)
                .flatMap(this::ofKeys)
                .ifPresent(problems::add);
        problems.addAll(env.limits().problems());
        env.errors().current().forEach((what, why) -> problems.add(new Problem(Problem.ERROR, what, why)));
        return problems;
    }

    /**
     * Returns the failed nodes that are programs, which are replaced under other names rather than repaired. Only the
     * effect of such a failure is a problem: a service without a healthy backend, or this node without any peer.
     */
    private Set<String> replaceable(List<PeerStatus> all) {
        int failed = failed(all).size();
        if (failed == 0 || failed == all.size()) {
            return Set.of();
        }
        var isProgram = new HashMap<String, Boolean>();
        networks.snapshot().stream()
                .flatMap(network -> network.state().retainedEndpoints().stream())
                .forEach(
                        claim -> isProgram.merge(claim.owner(), claim.endpoint().isMovable(), Boolean::logicalAnd));
        isProgram.values().removeIf(each -> !each);
        return isProgram.keySet();
    }

    private static Set<String> failed(List<PeerStatus> all) {
        return all.stream()
                .filter(peer -> peer.state() == PeerStatus.State.FAILED)
                .map(PeerStatus::name)
                .collect(Collectors.toSet());
    }

    private boolean hasUnhealthyBackendHere(ServiceStatus service) {
        return service.backends().stream()
                .anyMatch(backend -> backend.state() == Backend.State.UNHEALTHY
                        && backend.node().equals(env.name()));
    }

    /** Gossip keeps listing a node that the swarm has removed as failed for an hour. */
    private boolean isRemoved(String name) {
        return membership.managers().filter(swarm -> swarm.isRemoved(name)).isPresent();
    }

    /** Returns whether a host is gone for good. Gossip lists one that has been reclaimed as failed for an hour. */
    private boolean hasRetired(String name) {
        return membership.addresses().hasRetired(name) && !membership.isAlive(name);
    }

    private Optional<Problem> ofPeer(PeerStatus peer, boolean isOutboundOnly) {
        String subject = "node " + peer.name();
        if (peer.state() == PeerStatus.State.FAILED) {
            return Optional.of(new Problem(Problem.NODE, subject, "down: not responding to gossip"));
        }
        if (peer.path().state() != PeerPath.State.BLOCKED) {
            if (peers.isUdpBlocked(peer.name())) {
                return Optional.of(
                        NodeTraversal.blockedUdp(subject, env.config().port()));
            }
            PeerPath direct = paths.direct(peer.name());
            if (direct == null || direct.state() != PeerPath.State.BLOCKED) {
                return Optional.empty();
            }
            int port = peers.freePort(peer.name()).orElse(env.config().port());
            return Optional.of(new Problem(
                    Problem.NODE,
                    subject,
                    "the direct path to UDP port " + port + " is blocked, so workload traffic takes a slower one:"
                            + " check the firewalls on and between the two hosts"));
        }
        boolean isPeerOutboundOnly = peers.isOutboundOnly(peer.name());
        String detail = isPeerOutboundOnly || isOutboundOnly
                ? "no path for workload traffic: " + (isPeerOutboundOnly ? "that" : "this")
                        + " node is behind NAT or a firewall, and no member that both nodes reach relays for them"
                : "gossip gets through, but workload traffic does not: check the UDP port of the data path";
        return Optional.of(new Problem(Problem.NODE, subject, detail));
    }

    /** Returns the static remotes that cannot reach this node because its data path listens on a free port. */
    private List<Problem> ofFreePort() {
        return ofStaticRemotes("cannot reach this node, whose data path is on port " + dataPathPort + " instead of "
                + env.config().port() + ": static remotes do not learn ports, so give this node its own address");
    }

    private Optional<Problem> remoteWithoutKeys(AttachedNetwork network) {
        String name = network.state().name();
        if (network.state().spec().isPlaintext()) {
            return Optional.empty();
        }
        for (var remote : network.remotes().all()) {
            IpAddress vtep = Objects.requireNonNull(remote.spec().vtep());
            if (encryption.lacksKeysFor(vtep)) {
                String detail = KeyPolicy.remoteWithoutKeys(name, remote.spec().name(), vtep);
                return Optional.of(new Problem(Problem.NODE, "VTEP " + vtep, detail));
            }
        }
        return Optional.empty();
    }

    /** Returns one problem with the given detail for each VTEP of a static remote. */
    private List<Problem> ofStaticRemotes(String detail) {
        return networks.snapshot().stream()
                .flatMap(network -> network.remotes().all().stream())
                .map(remote -> "VTEP " + remote.spec().vtep())
                .distinct()
                .map(vtep -> new Problem(Problem.NODE, vtep, detail))
                .toList();
    }

    private Optional<Problem> ofService(AttachedNetwork network, ServiceStatus service, Set<String> replaceable) {
        var readiness = network.catalog().readiness(service.spec().name());
        List<ServiceStatus.BackendStatus> backends = service.backends().stream()
                .filter(backend -> !hasRetired(backend.node()))
                .toList();
        long unhealthy = backends.stream()
                .filter(backend -> backend.state() == Backend.State.UNHEALTHY && !replaceable.contains(backend.node()))
                .filter(backend -> !readiness.apply(backend).isStarting())
                .count();
        boolean isServing = backends.stream().anyMatch(backend -> backend.state() == Backend.State.HEALTHY);
        boolean isStarting =
                backends.stream().anyMatch(backend -> readiness.apply(backend).isStarting());
        if (unhealthy == 0 && (isServing || isStarting || backends.isEmpty())) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                Problem.SERVICE,
                "service " + network.state().name() + "/" + service.spec().name(),
                isServing
                        ? unhealthy + " of " + backends.size() + " backends are unhealthy"
                        : "no backend is healthy"));
    }

    private Optional<Problem> ofKeys(KeysStatus keys) {
        List<String> awaited =
                keys.waitingFor().stream().filter(node -> !hasRetired(node)).toList();
        if (keys.epoch() == 0 || awaited.isEmpty()) {
            return Optional.empty();
        }
        Instant began = keys.due().minus(env.config().keys().rotation().interval());
        if (began.plus(ROTATION_OVERDUE).isAfter(env.now())) {
            return Optional.empty();
        }
        return Optional.of(new Problem(Problem.WAITING, "key rotation", "waiting for " + String.join(", ", awaited)));
    }
}
