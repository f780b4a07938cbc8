package io.dunlin.node.edge.mesh;

import io.dunlin.lb.Backend;
import io.dunlin.node.ServiceStatus.BackendStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The targets of a published SCTP port. Virtual IPs do not support SCTP, so the targets are the backends themselves.
 *
 * @param next the targets for new associations, in round-robin order; each backend appears in proportion to its weight
 * @param kept the targets that existing associations may keep, even if new ones would not select them
 */
public record SctpTargets(List<Target> next, List<Target> kept) {
    /**
     * Selects the forwarding targets of a published SCTP port from the service's backends.
     *
     * @param prefersLocal whether new associations stay on this host while it has a healthy backend
     * @param port the port on the backends
     */
    public static SctpTargets of(
            List<BackendStatus> backends, boolean prefersLocal, Predicate<BackendStatus> isLocal, int port) {
        List<BackendStatus> healthy = backends.stream()
                .filter(backend -> backend.state() == Backend.State.HEALTHY)
                .toList();
        List<BackendStatus> local = healthy.stream().filter(isLocal).toList();
        List<Target> kept = backends.stream()
                .filter(backend -> backend.state() != Backend.State.UNHEALTHY)
                .flatMap(backend -> targets(backend, port).stream())
                .toList();
        return new SctpTargets(weightedRoundRobin(prefersLocal && !local.isEmpty() ? local : healthy, port), kept);
    }

    private static List<Target> weightedRoundRobin(List<BackendStatus> backends, int port) {
        int unit = backends.stream().mapToInt(BackendStatus::weight).reduce(0, SctpTargets::gcd);
        var targets = new ArrayList<Target>();
        // Interleave the backends until each appears in proportion to its weight.
        for (int round = 1; round <= Backend.MAX_WEIGHT; round++) {
            for (BackendStatus backend : backends) {
                if (backend.weight() >= round * unit) {
                    targets.addAll(targets(backend, port));
                }
            }
        }
        return targets;
    }

    private static int gcd(int one, int other) {
        return other == 0 ? one : gcd(other, one % other);
    }

    private static List<Target> targets(BackendStatus backend, int port) {
        return backend.addresses().stream()
                .map(address -> new Target(address, port))
                .toList();
    }
}
