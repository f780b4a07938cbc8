package io.dunlin.kubernetes.routing;

import io.dunlin.kubernetes.Backend;
import io.dunlin.kubernetes.ClusterView;
import io.dunlin.kubernetes.Pod;
import io.dunlin.kubernetes.ServicePort;
import io.dunlin.kubernetes.pairs.Answer;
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
 * Decides on a pod's outgoing connections (docs/adr/0094). It never blocks. Thread-safe.
 *
 * <ol>
 *   <li>A member's address takes the overlay if its agent serves the port.
 *   <li>A Service with members takes its backends in turn, or keeps to one if it has affinity. The kernel calls a backend whose
 *       agent does not serve directly, because kube-proxy would choose again. If no agent serves, kube-proxy gets the connection.
 *   <li>A backend that is exiting, slow or has just stopped answering is skipped, because the Service's list lags behind it.
 *   <li>A connection waits while its peer is being asked. One to a strict pod also waits while that pod does not respond.
 *   <li>Where the network denies a member's port, a connection waits or is refused, as it would be in the kernel.
 *   <li>Nothing reaches a strict pod in clear text, so kube-proxy is never used while a Service has one.
 *   <li>A Service whose members are not ready is left to the kernel only after a {@linkplain ProxyTrials trial}.
 *   <li>Everything else goes to the kernel untouched.
 * </ol>
 */
public final class Dispatcher {
    /** How long after its last call a Service's new members are paired with in advance. */
    private static final Duration INTEREST = Duration.ofMinutes(5);

    private final InetAddress own;
    private final Agents agents;
    private final ProxyTrials trials;
    private final BooleanSupplier isViewCurrent;
    private final LongSupplier nanoClock;
    private final RandomGenerator random;

    /** The Services of the view that have been called. */
    private final Map<InetSocketAddress, Turn> turns = new ConcurrentHashMap<>();

    /** The agents of the other members. */
    public interface Agents {
        /** Returns whether the overlay reaches a port of a pod, for a connection that began at the given time. */
        Answer ask(Pod pod, int port, long since);

        /** Returns the latest answer, however old it is. */
        Answer peek(Pod pod, int port);

        /** Prepares for {@link #ask}. */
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
            ProxyTrials trials,
            BooleanSupplier isViewCurrent,
            LongSupplier nanoClock,
            RandomGenerator random) {
        this.isViewCurrent = isViewCurrent;
        this.own = own;
        this.agents = agents;
        this.trials = trials;
        this.nanoClock = nanoClock;
        this.random = random;
    }

    /** One connection. It takes one turn of its Service, however often it is decided. Not thread-safe. */
    public final class Call {
        private final InetSocketAddress destination;
        private final long since;
        private int first = -1;

        private Call(InetSocketAddress destination, long since) {
            this.destination = destination;
            this.since = since;
        }

        public Decision decide(ClusterView view) {
            if (destination.getAddress().equals(own)) {
                return new Decision.Local(destination);
            }
            Optional<Pod> member = view.member(destination.getAddress());
            if (member.isPresent()) {
                return toPod(member.get(), destination, since);
            }
            ServicePort service = view.service(destination).orElse(null);
            if (service != null && isDispatched(service)) {
                return toService(service);
            }
            if (service == null
                    || !service.backends().isEmpty()
                    || service.members().isEmpty()
                    || !isViewCurrent.getAsBoolean()) {
                return toKernel(view, destination);
            }
            String message = "service " + service.name() + " has no ready pod";
            return switch (trials.of(destination, since)) {
                case ACCEPTED -> toKernel(view, destination);
                case REFUSED -> new Decision.Refused(message, false);
                case UNKNOWN -> new Decision.Undecided(message, false);
            };
        }

        private Decision toService(ServicePort service) {
            List<Backend> backends = service.backends();
            if (backends.isEmpty()) {
                return new Decision.Refused("service " + service.name() + " has no ready pod", false);
            }
            Turn turn = turnOf(service, destination);
            if (first < 0) {
                first = turn.take(service, since);
            }
            Decision lastResort = null;
            for (int i = 0; i < backends.size(); i++) {
                Backend backend = backends.get((first + i) % backends.size());
                Candidate candidate = consider(service, backend, destination, since);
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
    }

    /** Returns a connection that began at the given time. */
    public Call call(InetSocketAddress destination, long since) {
        return new Call(destination, since);
    }

    private static Decision toKernel(ClusterView view, InetSocketAddress destination) {
        Optional<String> strict = view.strictService(destination);
        if (strict.isPresent()) {
            return new Decision.Refused(
                    "service " + strict.get() + " has a strict pod, and the agent cannot tell where this address leads:"
                            + " call a ClusterIP that kube-proxy serves",
                    true);
        }
        if (view.members().isEmpty()) {
            return new Decision.Unencrypted(destination, destination, Reason.NO_VIEW, "no member is known");
        }
        String detail = view.service(destination).isEmpty() ? "it is not a member" : "it has no ready member";
        return new Decision.Unencrypted(destination, destination, Reason.NOT_A_MEMBER, detail);
    }

    /**
     * Returns whether an agent is known to serve every pod that the kernel could reach at a destination. It pairs with them in the
     * background, so a later call may know more.
     */
    public boolean isServed(ClusterView view, InetSocketAddress destination) {
        List<Backend> backends = view.member(destination.getAddress())
                .map(pod -> List.of(new Backend(destination, pod)))
                .or(() -> view.service(destination).map(ServicePort::backends))
                .orElse(List.of());
        boolean isServed = !backends.isEmpty();
        for (Backend backend : backends) {
            Pod pod = backend.member();
            if (pod == null || pod.address().equals(own)) {
                return false;
            }
            agents.prepare(pod);
            isServed &= agents.peek(pod, backend.address().getPort()) instanceof Answer.Served;
        }
        return isServed;
    }

    /**
     * Where the connections to one destination would go.
     *
     * @param taken the decisions among which they would alternate; never empty
     * @param skipped what the backends that they would avoid have led to
     */
    public record Survey(List<Decision> taken, List<Decision> skipped) {}

    /** Returns the possible results of {@link Call#decide}, up to a limit, without affecting the choice of later connections. */
    public Survey survey(ClusterView view, InetSocketAddress destination, long since, int limit) {
        ServicePort service = view.service(destination).orElse(null);
        if (service == null || service.backends().isEmpty() || !isDispatched(service)) {
            return new Survey(List.of(call(destination, since).decide(view)), List.of());
        }
        prepare(service);
        var taken = new ArrayList<Decision>();
        var skipped = new ArrayList<Decision>();
        for (int i = 0; i < service.backends().size() && taken.size() < limit; i++) {
            Candidate candidate = consider(service, service.backends().get(i), destination, since);
            (candidate.isGood() ? taken : skipped).add(candidate.decision());
        }
        if (taken.isEmpty()) {
            skipped.sort(Comparator.comparingInt(Dispatcher::rank));
            taken.add(skipped.removeFirst());
        }
        return new Survey(taken, skipped);
    }

    /** Returns whether a Service's backend is chosen here. */
    private static boolean isDispatched(ServicePort service) {
        return service.backends().stream().anyMatch(backend -> backend.member() != null) || hasStrictPod(service);
    }

    private Decision toPod(Pod pod, InetSocketAddress destination, long since) {
        return switch (agents.ask(pod, destination.getPort(), since)) {
            case Answer.Served _ -> new Decision.Encrypted(destination);
            case Answer.Waiting waiting -> waitFor(pod, waiting);
            case Answer.Unserved unserved when isDenial(unserved) -> toDenied(pod, unserved);
            case Answer.Unserved unserved ->
                pod.isStrict()
                        ? toStrict(pod, unserved)
                        : new Decision.Unencrypted(
                                destination, destination, Reason.of(unserved.obstacle()), unserved.detail());
        };
    }

    private Turn turnOf(ServicePort service, InetSocketAddress clusterIp) {
        Turn turn = turns.get(clusterIp);
        if (turn == null) {
            turn = turns.computeIfAbsent(clusterIp, _ -> new Turn(randomStart(), nanoClock.getAsLong()));
            prepare(service);
        }
        return turn;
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
        return switch (decision) {
            case Decision.Encrypted _, Decision.Local _ -> 0;
            case Decision.Undecided _ -> 1;
            case Decision.Unencrypted _ -> 2;
            case Decision.Refused _ -> 3;
        };
    }

    /** What a backend leads to. One that is not good is taken only if no other is. */
    private record Candidate(Decision decision, boolean isGood) {}

    private Candidate consider(ServicePort service, Backend backend, InetSocketAddress clusterIp, long since) {
        InetSocketAddress address = backend.address();
        Pod pod = backend.member();
        if ((pod == null ? address.getAddress() : pod.address()).equals(own)) {
            return new Candidate(new Decision.Local(address), true);
        }
        if (pod == null) {
            InetSocketAddress target = bypassesProxy(service) ? address : clusterIp;
            return new Candidate(
                    new Decision.Unencrypted(target, address, Reason.NOT_A_MEMBER, "it is not a member"), true);
        }
        return switch (agents.ask(pod, address.getPort(), since)) {
            case Answer.Waiting waiting -> new Candidate(waitFor(pod, waiting), !waiting.isOverdue());
            case Answer.Served served
            when served.workload().equals(pod.uid()) ->
                // A Service of the second address family lists an address that the overlay does not have.
                new Candidate(
                        new Decision.Encrypted(new InetSocketAddress(pod.address(), address.getPort())),
                        !served.isDraining());
            case Answer.Served _ -> {
                String detail = "its address has passed to another pod";
                yield new Candidate(
                        hasStrictPod(service)
                                ? new Decision.Refused("pod " + pod.name() + " is gone: " + detail, false)
                                : new Decision.Unencrypted(clusterIp, address, Reason.NO_VIEW, detail),
                        false);
            }
            case Answer.Unserved unserved when isDenial(unserved) -> new Candidate(toDenied(pod, unserved), false);
            case Answer.Unserved unserved when pod.isStrict() -> new Candidate(toStrict(pod, unserved), false);
            case Answer.Unserved(var obstacle, var detail, boolean isTransient) -> {
                boolean isDirect = isTransient ? hasStrictPod(service) : bypassesProxy(service);
                var decision =
                        new Decision.Unencrypted(isDirect ? address : clusterIp, address, Reason.of(obstacle), detail);
                // An old view keeps listing pods that are gone, which must not end the encryption to the others.
                yield new Candidate(decision, !isTransient && isViewCurrent.getAsBoolean());
            }
        };
    }

    /** Returns whether kube-proxy could choose a backend that should get no clear text. */
    private boolean bypassesProxy(ServicePort service) {
        return hasStrictPod(service)
                || (isViewCurrent.getAsBoolean() && service.backends().stream().anyMatch(this::mayBeServed));
    }

    private boolean mayBeServed(Backend backend) {
        Pod pod = backend.member();
        return pod != null && !(agents.peek(pod, backend.address().getPort()) instanceof Answer.Unserved);
    }

    private static Decision waitFor(Pod pod, Answer.Waiting waiting) {
        return new Decision.Undecided(
                "the agent of pod " + pod.name() + " has not answered: " + Reason.SILENT.remedy(), waiting.isLasting());
    }

    private static boolean isDenial(Answer.Unserved unserved) {
        return unserved.obstacle() == Answer.Obstacle.PORT_BLOCKED
                || unserved.obstacle() == Answer.Obstacle.PORT_REFUSED;
    }

    /** The kernel does not get this connection, because it would complete it in clear text once the port is open. */
    private static Decision toDenied(Pod pod, Answer.Unserved unserved) {
        String message = "pod " + pod.name() + " listens, but " + unserved.detail() + ": check the NetworkPolicy";
        return unserved.obstacle() == Answer.Obstacle.PORT_BLOCKED
                ? new Decision.Undecided(message, false)
                : new Decision.Refused(message, false);
    }

    /** The kernel would keep trying to reach a pod that does not respond, and so does this. */
    private static Decision toStrict(Pod pod, Answer.Unserved unserved) {
        Reason reason = Reason.of(unserved.obstacle());
        String message = "pod " + pod.name() + " is strict, and " + unserved.detail() + ": " + reason.remedy();
        boolean isFault = reason.isFault() && !unserved.isTransient();
        return reason == Reason.TCP_BLOCKED || reason == Reason.SILENT
                ? new Decision.Undecided(message, isFault)
                : new Decision.Refused(message, isFault);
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
