package io.dunlin.kubernetes.routing;

import io.dunlin.kubernetes.Backend;
import io.dunlin.kubernetes.ClusterView;
import io.dunlin.kubernetes.Pod;
import io.dunlin.kubernetes.ServicePort;
import io.dunlin.overlay.pairs.Answer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides on a pod's outgoing connections (docs/adr/0094). Thread-safe.
 *
 * <ol>
 *   <li>A member's address takes the overlay if its agent serves the port.
 *   <li>A Service with members takes its backends in turn, or keeps to one if it has affinity. A backend whose agent does not
 *       serve leaves the connection to kube-proxy, so each side gets its share.
 *   <li>A backend that is exiting or has just stopped answering is skipped, because the Service's list lags behind it.
 *   <li>Nothing reaches a strict pod in clear text, so kube-proxy is bypassed while a Service has one.
 *   <li>Everything else goes to the kernel untouched.
 * </ol>
 */
public final class Dispatcher {
    /** How long after its last call a Service's new members are paired with in advance. */
    private static final Duration INTEREST = Duration.ofMinutes(5);

    private final InetAddress own;
    private final Agents agents;
    private final BooleanSupplier isViewCurrent;
    private final LongSupplier nanoClock;
    private final RandomGenerator random;

    /** The Services of the view that have been called. */
    private final Map<InetSocketAddress, Turn> turns = new ConcurrentHashMap<>();

    /** The agents of the other members. */
    public interface Agents {
        /** Returns whether the overlay reaches a port of a pod, which may take a few seconds. */
        Answer ask(Pod pod, int port);

        /** Prepares for {@link #ask} without blocking. */
        void prepare(Pod pod);
    }

    /** Where a Service's next connection begins its search. */
    private static final class Turn {
        private int next;
        private @Nullable InetSocketAddress latest;
        private long calledAt;

        Turn(int first, long now) {
            this.next = first;
            this.calledAt = now;
        }

        synchronized int take(ServicePort service, long now) {
            boolean isSticky = now - calledAt < service.affinity().toNanos();
            calledAt = now;
            List<Backend> backends = service.backends();
            int index = Math.floorMod(next++, backends.size());
            for (int i = 0; isSticky && i < backends.size(); i++) {
                if (backends.get(i).address().equals(latest)) {
                    index = i;
                }
            }
            latest = backends.get(index).address();
            return index;
        }

        synchronized void moveTo(Backend backend) {
            latest = backend.address();
        }

        synchronized boolean isIdle(Duration time, long now) {
            return now - calledAt > time.toNanos();
        }
    }

    public Dispatcher(
            InetAddress own,
            Agents agents,
            BooleanSupplier isViewCurrent,
            LongSupplier nanoClock,
            RandomGenerator random) {
        this.isViewCurrent = isViewCurrent;
        this.own = own;
        this.agents = agents;
        this.nanoClock = nanoClock;
        this.random = random;
    }

    public Decision decide(ClusterView view, InetSocketAddress destination) {
        if (destination.getAddress().equals(own)) {
            return new Decision.Local(destination);
        }
        Optional<Pod> member = view.member(destination.getAddress());
        if (member.isPresent()) {
            return toPod(member.get(), destination);
        }
        ServicePort service = view.service(destination).orElse(null);
        if (service != null && isDispatched(service)) {
            return toService(service, destination);
        }
        return view.members().isEmpty()
                ? new Decision.Unencrypted(destination, destination, Reason.NO_VIEW, "no member is known")
                : new Decision.Unencrypted(
                        destination,
                        destination,
                        Reason.NOT_A_MEMBER,
                        service == null ? "it is not a member" : "it has no ready member");
    }

    /**
     * Where the connections to one destination would go.
     *
     * @param taken the decisions among which they would alternate; never empty
     * @param skipped what the backends that they would avoid have led to
     */
    public record Survey(List<Decision> taken, List<Decision> skipped) {}

    /** Returns the possible results of {@link #decide}, up to a limit, without affecting the choice of later connections. */
    public Survey survey(ClusterView view, InetSocketAddress destination, int limit) {
        ServicePort service = view.service(destination).orElse(null);
        if (service == null || service.backends().isEmpty() || !isDispatched(service)) {
            return new Survey(List.of(decide(view, destination)), List.of());
        }
        prepare(service);
        boolean avoidsProxy = hasStrictPod(service);
        var taken = new ArrayList<Decision>();
        var skipped = new ArrayList<Decision>();
        for (int i = 0; i < service.backends().size() && taken.size() < limit; i++) {
            Backend backend = service.backends().get(i);
            Candidate candidate = consider(backend, avoidsProxy ? backend.address() : destination);
            (candidate.isGood() ? taken : skipped).add(candidate.decision());
        }
        if (taken.isEmpty()) {
            skipped.sort(Comparator.comparingInt(Dispatcher::rank));
            taken.add(skipped.removeFirst());
        }
        return new Survey(taken, skipped);
    }

    /** Returns whether a Service is decided here. A view that may be out of date refuses nothing, except for a strict pod. */
    private boolean isDispatched(ServicePort service) {
        return service.backends().stream().anyMatch(backend -> backend.member() != null)
                || hasStrictPod(service)
                || (service.backends().isEmpty() && !service.members().isEmpty() && isViewCurrent.getAsBoolean());
    }

    private Decision toPod(Pod pod, InetSocketAddress destination) {
        return switch (agents.ask(pod, destination.getPort())) {
            case Answer.Served _ -> new Decision.Encrypted(destination);
            case Answer.Unserved unserved ->
                pod.isStrict()
                        ? refusal(pod, unserved)
                        : new Decision.Unencrypted(
                                destination, destination, Reason.of(unserved.obstacle()), unserved.detail());
        };
    }

    private Decision toService(ServicePort service, InetSocketAddress clusterIp) {
        if (service.backends().isEmpty()) {
            // So would kube-proxy, but it may be the first to learn that a member has become ready, and a pool
            // would keep that connection in clear text.
            return new Decision.Refused("service " + service.name() + " has no ready pod", false);
        }
        long now = nanoClock.getAsLong();
        Turn turn = turns.get(clusterIp);
        if (turn == null) {
            turn = turns.computeIfAbsent(clusterIp, _ -> new Turn(randomStart(), now));
            prepare(service);
        }
        List<Backend> backends = service.backends();
        boolean avoidsProxy = hasStrictPod(service);
        int first = turn.take(service, now);
        Decision lastResort = null;
        for (int i = 0; i < backends.size(); i++) {
            Backend backend = backends.get((first + i) % backends.size());
            Candidate candidate = consider(backend, avoidsProxy ? backend.address() : clusterIp);
            if (candidate.isGood()) {
                turn.moveTo(backend);
                return candidate.decision();
            }
            if (lastResort == null || rank(candidate.decision()) < rank(lastResort)) {
                lastResort = candidate.decision();
            }
        }
        return Objects.requireNonNull(lastResort);
    }

    /** Returns whether a Service lists a strict pod, even one that is not ready. */
    private static boolean hasStrictPod(ServicePort service) {
        return service.members().stream().anyMatch(Pod::isStrict);
    }

    private int randomStart() {
        synchronized (random) {
            return random.nextInt(Short.MAX_VALUE);
        }
    }

    private static int rank(Decision decision) {
        return decision instanceof Decision.Encrypted ? 0 : decision instanceof Decision.Refused ? 2 : 1;
    }

    /** What a backend leads to. One that is not good is taken only if no other is. */
    private record Candidate(Decision decision, boolean isGood) {}

    private Candidate consider(Backend backend, InetSocketAddress throughKernel) {
        InetSocketAddress address = backend.address();
        Pod pod = backend.member();
        if ((pod == null ? address.getAddress() : pod.address()).equals(own)) {
            return new Candidate(new Decision.Local(address), true);
        }
        if (pod == null) {
            return new Candidate(
                    new Decision.Unencrypted(throughKernel, address, Reason.NOT_A_MEMBER, "it is not a member"), true);
        }
        Answer answer = agents.ask(pod, address.getPort());
        if (answer instanceof Answer.Served served && served.workload().equals(pod.uid())) {
            // A Service of the second address family lists an address that the overlay does not have.
            var target = new InetSocketAddress(pod.address(), address.getPort());
            return new Candidate(new Decision.Encrypted(target), !served.isDraining());
        }
        if (!(answer instanceof Answer.Unserved unserved)) {
            String detail = "its address has passed to another pod";
            return new Candidate(
                    throughKernel.equals(address)
                            ? new Decision.Refused("pod " + pod.name() + " is gone: " + detail, false)
                            : new Decision.Unencrypted(throughKernel, address, Reason.NO_VIEW, detail),
                    false);
        }
        return pod.isStrict()
                ? new Candidate(refusal(pod, unserved), false)
                : new Candidate(
                        new Decision.Unencrypted(
                                throughKernel, address, Reason.of(unserved.obstacle()), unserved.detail()),
                        !unserved.isTransient());
    }

    private static Decision refusal(Pod pod, Answer.Unserved unserved) {
        Reason reason = Reason.of(unserved.obstacle());
        return new Decision.Refused(
                "pod " + pod.name() + " is strict, and " + unserved.detail() + ": " + reason.remedy(),
                reason.isFault() && !unserved.isTransient());
    }

    /** Pairs with the members of the Services that are in use, including those that are not ready yet. Call it every second. */
    public void prepareCalled(ClusterView view) {
        long now = nanoClock.getAsLong();
        turns.forEach((clusterIp, turn) -> {
            Optional<ServicePort> service = view.service(clusterIp);
            if (service.isPresent() && !turn.isIdle(INTEREST, now)) {
                prepare(service.get());
            } else if (service.isEmpty() || turn.isIdle(service.get().affinity(), now)) {
                turns.remove(clusterIp, turn);
            }
        });
    }

    private void prepare(ServicePort service) {
        service.members().stream().filter(pod -> !pod.address().equals(own)).forEach(agents::prepare);
    }
}
