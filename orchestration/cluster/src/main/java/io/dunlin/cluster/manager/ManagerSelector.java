package io.dunlin.cluster.manager;

import io.dunlin.cluster.rpc.RejectedException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Selects the address to which a worker sends an RPC, and fails over to the others. A firewall may let the node reach
 * only one of them, so a call never waits for one address after another to time out. Thread-safe.
 *
 * <ol>
 *   <li>It tries the addresses that are known to work: the managers, and then the {@link EntryPoints}. The order
 *       of the managers follows from the node's ID, so a node stays with the manager that can send it deltas, a clone
 *       meets its original there, and the nodes are balanced. The other managers are pinged in the background.
 *   <li>It pings the remaining addresses at the same time, and tries them in the order in which they respond.
 *   <li>It does the same with the former managers, which may have been promoted again.
 *   <li>It does the same with a few other members, and keeps that {@link Detour} until an address responds again.
 * </ol>
 */
final class ManagerSelector {
    private static final Duration PING_INTERVAL = Duration.ofMinutes(1);
    private static final Optional<IOException> PING_ABORTED =
            Optional.of(new IOException("the ping has failed on this node"));

    private final Supplier<Addresses> addresses;
    private final String node;
    private final Call<?> ping;
    private final Detour detour;
    private final Host host;

    /** The addresses that have responded at some time. */
    private final Set<InetSocketAddress> responsive = ConcurrentHashMap.newKeySet();

    /** The addresses whose last RPC failed. */
    private final Set<InetSocketAddress> failing = ConcurrentHashMap.newKeySet();

    private final Map<InetSocketAddress, Ping> pings = new ConcurrentHashMap<>();

    /** The known addresses. No address is in two lists. */
    record Addresses(
            List<InetSocketAddress> managers, List<InetSocketAddress> entryPoints, List<InetSocketAddress> former) {}

    interface Call<T> {
        T to(InetSocketAddress manager) throws IOException;
    }

    private record Ping(InetSocketAddress address, CompletableFuture<Optional<IOException>> failure, long repeatAt) {}

    ManagerSelector(String node, Supplier<Addresses> addresses, Call<?> ping, Detour detour, Host host) {
        this.detour = detour;
        this.node = node;
        this.addresses = addresses;
        this.ping = ping;
        this.host = host;
    }

    /** Tries each address at most once, until a manager responds. */
    <T> T call(Call<T> call) throws IOException {
        Addresses known = current();
        List<InetSocketAddress> preferred = preferred(known);
        List<InetSocketAddress> working =
                preferred.stream().filter(this::isWorking).toList();
        if (!working.isEmpty()) {
            known.managers().stream().filter(this::isPingDue).forEach(this::startPing);
        }
        var reasons = new TreeSet<String>();
        for (InetSocketAddress each : working) {
            Optional<T> response = attempt(call, each, reasons);
            if (response.isPresent()) {
                detour.onDirectResponse();
                return response.get();
            }
        }
        Optional<T> detoured = attemptDetour(call, preferred);
        if (detoured.isPresent()) {
            return detoured.get();
        }
        List<InetSocketAddress> rest =
                preferred.stream().filter(each -> !working.contains(each)).toList();
        Optional<T> response = race(call, rest, reasons);
        if (response.isEmpty()) {
            response = race(call, known.former(), reasons);
        }
        if (response.isPresent()) {
            detour.onDirectResponse();
        } else if (detour.takeSearch()) {
            response = searchDetour(call);
        }
        return response.orElseThrow(() -> new IOException(
                reasons.isEmpty()
                        ? "no manager address is known: provide one with \"overlay-node swarm join MANAGER\""
                        : "no manager responds: " + String.join(", ", reasons)));
    }

    /** The failures of detours are left out of the error, which names the managers that do not respond. */
    private <T> Optional<T> searchDetour(Call<T> call) throws IOException {
        Call<T> remembering = member -> {
            T response = call.to(member);
            detour.use(member);
            return response;
        };
        return race(remembering, detour.candidates(), new TreeSet<>());
    }

    private <T> Optional<T> attemptDetour(Call<T> call, List<InetSocketAddress> direct) throws IOException {
        Optional<InetSocketAddress> member = detour.current();
        if (member.isEmpty()) {
            return Optional.empty();
        }
        if (detour.takeSearch()) {
            for (InetSocketAddress each : direct) {
                var _ = startPing(each).failure().thenAccept(failure -> {
                    if (failure.isEmpty()) {
                        onResponse(each);
                    }
                });
            }
        }
        Optional<T> response = attempt(call, member.get(), new TreeSet<>());
        if (response.isEmpty()) {
            detour.onFailed();
        }
        return response;
    }

    /** Returns all addresses, with those that are known to work first. */
    List<InetSocketAddress> candidates() {
        Addresses known = current();
        List<InetSocketAddress> ordered = preferred(known);
        Set<InetSocketAddress> working =
                Set.copyOf(ordered.stream().filter(this::isWorking).toList());
        ordered.sort(Comparator.comparing(each -> !working.contains(each)));
        detour.current().ifPresent(member -> ordered.add(working.size(), member));
        ordered.addAll(known.former());
        return ordered;
    }

    /** Records that a manager has responded at an address outside this class. */
    void onResponse(InetSocketAddress address) {
        responsive.add(address);
        failing.remove(address);
    }

    private Addresses current() {
        Addresses known = addresses.get();
        List<InetSocketAddress> all = Stream.of(known.managers(), known.entryPoints(), known.former())
                .flatMap(List::stream)
                .toList();
        responsive.retainAll(all);
        failing.retainAll(all);
        pings.keySet().retainAll(all);
        return known;
    }

    private List<InetSocketAddress> preferred(Addresses known) {
        var ordered = new ArrayList<>(known.managers());
        Collections.shuffle(ordered, new SplittableRandom(node.hashCode()));
        ordered.addAll(known.entryPoints());
        return ordered;
    }

    private boolean isWorking(InetSocketAddress address) {
        return responsive.contains(address) && !failing.contains(address);
    }

    private boolean isPingDue(InetSocketAddress address) {
        Ping last = pings.get(address);
        return !responsive.contains(address) && (last == null || host.isExpired(last.repeatAt()));
    }

    private <T> Optional<T> race(Call<T> call, List<InetSocketAddress> candidates, Set<String> reasons)
            throws IOException {
        if (candidates.size() == 1) {
            return attempt(call, candidates.getFirst(), reasons);
        }
        var finished = new LinkedBlockingQueue<Ping>();
        for (InetSocketAddress each : candidates) {
            Ping started = startPing(each);
            var _ = started.failure().thenRun(() -> finished.add(started));
        }
        try {
            for (int i = 0; i < candidates.size(); i++) {
                Ping next = finished.take();
                Optional<IOException> failure = next.failure().resultNow();
                failure.ifPresent(e -> reasons.add(reason(next.address(), e)));
                Optional<T> response = failure.isEmpty() ? attempt(call, next.address(), reasons) : Optional.empty();
                if (response.isPresent()) {
                    return response;
                }
            }
            return Optional.empty();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /** Pings an address, unless a ping is in progress. */
    private Ping startPing(InetSocketAddress address) {
        return pings.compute(address, (_, last) -> {
            if (last != null && !last.failure().isDone()) {
                return last;
            }
            var started = new Ping(address, new CompletableFuture<>(), host.deadline(PING_INTERVAL));
            host.supervisor().spawn("dunlin-manager-ping", () -> {
                Optional<IOException> failure = PING_ABORTED;
                try {
                    failure = sendPing(address);
                } finally {
                    started.failure().complete(failure); // A call may be waiting for the result, without a timeout.
                }
            });
            return started;
        });
    }

    private Optional<IOException> sendPing(InetSocketAddress address) {
        try {
            var _ = ping.to(address);
        } catch (RejectedException _) {
            // The manager is there, and the call itself gets the reason.
        } catch (IOException e) {
            return Optional.of(e);
        } catch (RuntimeException e) {
            return Optional.of(new IOException(e));
        }
        responsive.add(address);
        return Optional.empty();
    }

    private <T> Optional<T> attempt(Call<T> call, InetSocketAddress address, Set<String> reasons) throws IOException {
        try {
            T response = call.to(address);
            onResponse(address);
            return Optional.of(response);
        } catch (RejectedException e) {
            throw e;
        } catch (IOException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e; // The node is closing, so no other manager is tried.
            }
            failing.add(address);
            reasons.add(reason(address, e));
            return Optional.empty();
        }
    }

    private static String reason(InetSocketAddress manager, IOException failure) {
        String address = manager.getHostString() + ":" + manager.getPort();
        String text = failure.getMessage();
        if (text == null) { // The manager closed the connection.
            return address + " has no leader, or its replica is out of date";
        }
        return text.contains(address) ? text : address + " (" + text + ")";
    }
}
