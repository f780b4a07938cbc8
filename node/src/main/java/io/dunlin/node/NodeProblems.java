package io.dunlin.node;

import io.dunlin.lb.Backend;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.tcp.BufferBudget;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reports the health problems that a node can detect locally, whether or not it belongs to a swarm.
 *
 * @param isRemoved tests whether a node has been removed from the swarm. This is needed because gossip keeps listing a
 *     removed node as failed for an hour
 * @param outdated returns the members whose version cannot reach this node on its free port
 * @param directPaths returns the results of probing the peers that this node should reach directly
 * @param wallClock the current time in milliseconds since the epoch
 */
record NodeProblems(
        OverlayNode node,
        ErrorLog errors,
        BufferBudget buffers,
        Predicate<String> isRemoved,
        Supplier<List<String>> outdated,
        Supplier<Map<String, PeerPath>> directPaths,
        LongSupplier wallClock)
        implements Supplier<List<Problem>> {
    /** The time after which an unfinished key rotation is reported as a problem. A rotation normally takes seconds. */
    private static final Duration ROTATION_OVERDUE = Duration.ofMinutes(1);

    @Override
    public List<Problem> get() {
        var problems = new ArrayList<Problem>();
        boolean isOutboundOnly = node.paths().reachability().state() == Reachability.State.OUTBOUND_ONLY;
        node.peers().all().stream()
                .filter(peer -> !isRemoved.test(peer.name()))
                .forEach(peer -> ofPeer(peer, isOutboundOnly).ifPresent(problems::add));
        if (isOutboundOnly) {
            problems.addAll(ofStaticRemotes("cannot reach this node, which is behind NAT or a firewall: static remotes"
                    + " need a node that can be dialed, so open this node's ports and restart it"));
        } else if (node.dataPathPort() != node.config().port()) {
            problems.addAll(ofFreePort());
        }
        for (OverlayNetwork network : node.networks()) {
            problems.addAll(network.policies().problems());
            network.services()
                    .all()
                    .forEach(service -> ofService(network, service).ifPresent(problems::add));
        }
        List<String> awaited = node.waitsFor();
        if (!awaited.isEmpty()) {
            problems.add(
                    new Problem(Problem.WAITING, "this node", "waiting for " + String.join(", and for ", awaited)));
        }
        node.keys().flatMap(this::ofKeys).ifPresent(problems::add);
        if (buffers.isFull()) {
            problems.add(new Problem(
                    Problem.ERROR,
                    "TCP memory",
                    "all " + (buffers.limit() >> 20)
                            + " MB are in use, so new connections are refused: give the JVM a larger heap (-Xmx)"));
        }
        errors.current().forEach((what, why) -> problems.add(new Problem(Problem.ERROR, what, why)));
        return problems;
    }

    private Optional<Problem> ofPeer(PeerStatus peer, boolean isOutboundOnly) {
        String subject = "node " + peer.name();
        if (peer.state() == PeerStatus.State.FAILED) {
            return Optional.of(new Problem(Problem.NODE, subject, "down: not responding to gossip"));
        }
        if (peer.path().state() != PeerPath.State.BLOCKED) {
            if (node.peers().isUdpBlocked(peer.name())) {
                return Optional.of(ofBlockedUdp(subject, node.config().port()));
            }
            PeerPath direct = directPaths.get().get(peer.name());
            if (direct == null || direct.state() != PeerPath.State.BLOCKED) {
                return Optional.empty();
            }
            int port = node.peers().freePort(peer.name()).orElse(node.config().port());
            return Optional.of(new Problem(
                    Problem.NODE,
                    subject,
                    "the direct path to UDP port " + port + " is blocked, so workload traffic takes a slower one:"
                            + " check the firewalls on and between the two hosts"));
        }
        boolean isPeerOutboundOnly = node.peers().isOutboundOnly(peer.name());
        String detail = isPeerOutboundOnly || isOutboundOnly
                ? "no path for workload traffic: " + (isPeerOutboundOnly ? "that" : "this")
                        + " node is behind NAT or a firewall, and no member that both nodes reach relays for them"
                : "gossip gets through, but workload traffic does not: check the UDP port of the data path";
        return Optional.of(new Problem(Problem.NODE, subject, detail));
    }

    static Problem ofBlockedUdp(String subject, int port) {
        return new Problem(
                Problem.NODE,
                subject,
                "it is not behind NAT, but UDP port " + port + " is blocked, so its workload traffic takes slower TCP"
                        + " links: check the firewalls on and between the hosts");
    }

    /** Returns the peers that cannot reach this node because its data path listens on a free port. */
    private List<Problem> ofFreePort() {
        String cause = "cannot reach this node, whose data path is on port " + node.dataPathPort() + " instead of "
                + node.config().port() + ": ";
        Stream<Problem> members = outdated.get().stream()
                .map(name -> new Problem(
                        Problem.NODE, "node " + name, cause + "upgrade that node, or give this node its own address"));
        List<Problem> remotes =
                ofStaticRemotes(cause + "static remotes do not learn ports, so give this node its own address");
        return Stream.concat(members, remotes.stream()).toList();
    }

    /** Returns one problem with the given detail for each VTEP of a static remote. */
    private List<Problem> ofStaticRemotes(String detail) {
        return node.networks().stream()
                .flatMap(network -> network.remotes().stream())
                .map(remote -> "VTEP " + remote.spec().vtep())
                .distinct()
                .map(vtep -> new Problem(Problem.NODE, vtep, detail))
                .toList();
    }

    private static Optional<Problem> ofService(OverlayNetwork network, ServiceStatus service) {
        var readiness = network.services().readiness(service.spec().name());
        long unhealthy = service.backends().stream()
                .filter(backend -> backend.state() == Backend.State.UNHEALTHY)
                .filter(backend -> !readiness.apply(backend).isStarting())
                .count();
        boolean isServing = service.backends().stream().anyMatch(backend -> backend.state() == Backend.State.HEALTHY);
        boolean isStarting = service.backends().stream()
                .anyMatch(backend -> readiness.apply(backend).isStarting());
        if (unhealthy == 0 && (isServing || isStarting || service.backends().isEmpty())) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                Problem.SERVICE,
                "service " + network.spec().name() + "/" + service.spec().name(),
                isServing
                        ? unhealthy + " of " + service.backends().size() + " backends are unhealthy"
                        : "no backend is healthy"));
    }

    private Optional<Problem> ofKeys(KeysStatus keys) {
        if (keys.epoch() == 0 || keys.waitingFor().isEmpty()) {
            return Optional.empty();
        }
        Instant began = keys.due().minus(node.config().keys().rotation().interval());
        if (began.plus(ROTATION_OVERDUE).isAfter(Instant.ofEpochMilli(wallClock.getAsLong()))) {
            return Optional.empty();
        }
        return Optional.of(
                new Problem(Problem.WAITING, "key rotation", "waiting for " + String.join(", ", keys.waitingFor())));
    }
}
