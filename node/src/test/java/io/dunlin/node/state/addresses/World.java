package io.dunlin.node.state.addresses;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.ipam.IpamConfig;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The underlay of simulated hosts, with its faults and virtual time. A round trip takes 2 ms. Times are in seconds. */
final class World {
    static final long SECOND = 1_000_000_000;

    final SplittableRandom random;
    final Map<String, SimulatedHost> hosts = new LinkedHashMap<>();
    final Map<String, SimulatedHost> down = new LinkedHashMap<>();
    final Referee referee = new Referee(this);

    /** The pairs of hosts that cannot reach each other, and the directions that lose messages although gossip works. */
    final Set<List<String>> cuts = new HashSet<>();

    final Set<List<String>> jams = new HashSet<>();

    /** The extra seconds that messages take in a direction. */
    final Map<List<String>, Double> delays = new HashMap<>();

    /** Sees every message. */
    Consumer<Bytes> tap = _ -> {};

    IpamConfig pools = IpamConfig.of().pool("10.0.0.0/18", 24);
    boolean allowsTakeovers = true;
    double loss;
    double slowness;
    long now;
    long messages;
    long bytes;
    int longestMessage;

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::time).thenComparingLong(Event::serial));
    private long serial;

    private record Event(long time, long serial, @Nullable SimulatedHost host, Runnable action) {}

    World(long seed) {
        this.random = new SplittableRandom(seed);
    }

    long nextSerial() {
        return ++serial;
    }

    @SafeVarargs
    @SuppressWarnings("varargs")
    final <T> T anyOf(T... choices) {
        return any(Arrays.asList(choices));
    }

    <T> T any(Collection<T> choices) {
        return List.copyOf(choices).get(random.nextInt(choices.size()));
    }

    /** Runs an action after a delay. That of a host waits while it is paused, and is dropped if it stops. */
    void at(double delay, @Nullable SimulatedHost host, Runnable action) {
        events.add(new Event(now + (long) Math.ceil(delay * SECOND), ++serial, host, action));
    }

    void run(double seconds) {
        long end = now + (long) (seconds * SECOND);
        while (!events.isEmpty() && events.element().time() <= end) {
            Event event = events.remove();
            SimulatedHost host = event.host();
            now = event.time();
            if (host == null) {
                event.action().run();
            } else if (host.isPaused()) {
                events.add(new Event(host.pausedUntil, event.serial(), host, event.action()));
            } else if (host.isRunning()) {
                event.action().run();
                referee.afterEvent(host);
            }
        }
        now = end;
    }

    /** Returns the running and the stopped nodes. */
    Stream<SimulatedHost> all() {
        return Stream.concat(hosts.values().stream(), down.values().stream());
    }

    SimulatedHost host(String name) {
        return Objects.requireNonNull(hosts.get(name));
    }

    SimulatedHost start(String name, List<String> seeds) {
        return launch(new SimulatedHost(this, name, seeds, new MemoryDisk(), true), null);
    }

    SimulatedHost startJvm(String name, List<String> seeds) {
        return launch(new SimulatedHost(this, name, seeds, new MemoryDisk(), false), null);
    }

    /** Starts a stopped host, which attaches its surviving devices again. */
    SimulatedHost restart(String name, boolean hasDisk) {
        SimulatedHost before = Objects.requireNonNull(down.remove(name));
        if (before.isHost && !hasDisk) {
            referee.history.onStateLost(name);
        }
        referee.history.onRestart(name);
        return launch(
                new SimulatedHost(
                        this, name, before.gossip.seeds, hasDisk ? before.disk : new MemoryDisk(), before.isHost),
                before);
    }

    private SimulatedHost launch(SimulatedHost host, @Nullable SimulatedHost before) {
        hosts.put(host.name, host);
        host.start(before);
        review(host);
        return host;
    }

    void kill(String name) {
        SimulatedHost host = Objects.requireNonNull(hosts.remove(name));
        down.put(name, host);
        review(host);
    }

    /** Closes a host's networks, and then the host. */
    void retire(String name) {
        SimulatedHost host = host(name);
        List.copyOf(host.open.keySet()).forEach(host::close);
        host.protocol.stop(false);
        if (host.isHost) {
            referee.history.onStateLost(name);
        }
        hosts.values().forEach(other -> at(0.002, other, () -> other.gossip.sync(host)));
        at(0.003, null, () -> {
            hosts.remove(name, host);
            review(host);
        });
        run(0.004);
    }

    void pause(SimulatedHost host, double seconds) {
        host.pausedUntil = Math.max(host.pausedUntil, now + (long) (seconds * SECOND));
        review(host);
        at(0, host, () -> review(host));
    }

    /** Partitions the hosts by the side that each is on. */
    void split(Collection<String> names, ToIntFunction<String> sideOf) {
        var sides = new HashMap<String, Integer>();
        names.forEach(name -> sides.put(name, sideOf.applyAsInt(name)));
        cuts.clear();
        names.forEach(one -> names.stream()
                .filter(other -> !Objects.equals(sides.get(one), sides.get(other)))
                .forEach(other -> cuts.add(List.of(one, other))));
        hosts.values().forEach(this::review);
    }

    void heal() {
        split(List.of(), _ -> 0);
    }

    /** Lets gossip notice a change of a host. */
    void review(SimulatedHost host) {
        for (SimulatedHost other : hosts.values()) {
            other.gossip.review(host.name);
            host.gossip.review(other.name);
        }
    }

    boolean reaches(String from, String to) {
        SimulatedHost target = hosts.get(to);
        return target != null
                && !target.isPaused()
                && (cuts.isEmpty() || (!cuts.contains(List.of(from, to)) && !cuts.contains(List.of(to, from))));
    }

    void send(String from, String to, Bytes message) {
        tap.accept(message);
        messages++;
        Runnable onDelivered = referee.onSent(message);
        bytes += message.length();
        longestMessage = Math.max(longestMessage, message.length());
        for (int copies = random.nextDouble() < loss ? 2 : 1; copies > 0; copies--) {
            if (!cuts.contains(List.of(from, to)) && !jams.contains(List.of(from, to)) && random.nextDouble() >= loss) {
                double delay = random.nextDouble() < slowness
                        ? 3 * random.nextExponential()
                        : random.nextDouble(0.0005, 0.0015);
                at(delay + delays.getOrDefault(List.of(from, to), 0.0), null, () -> {
                    SimulatedHost target = hosts.get(to);
                    if (target != null) {
                        at(0, target, () -> {
                            onDelivered.run();
                            target.protocol.onMessage(message);
                        });
                    }
                });
            }
        }
    }
}
