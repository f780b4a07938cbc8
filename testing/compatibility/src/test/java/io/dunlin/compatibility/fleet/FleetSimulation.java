package io.dunlin.compatibility.fleet;

import io.dunlin.lb.Backend;
import io.dunlin.lb.Service;
import io.dunlin.node.packet.policy.ServiceRules;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.testkit.VirtualTime;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The life of 3 to 50 JVMs, on virtual time:
 *
 * <ol>
 *   <li>All start at once, behind one name. For two seeds in three, the subnet has barely room for them.
 *   <li>They are paused, throttled, killed, restarted and partitioned, and at some point all are replaced.
 *   <li>For every other seed, a second environment has the same key and the same seed name in its own DNS zone. It takes
 *       over the addresses of JVMs that have ended, which may still be in the first one's zone. The two must stay apart.
 *   <li>Meanwhile they call services and each other, with fresh and with old addresses. A call follows the tables of its
 *       two nodes. It may fail, but must neither go astray nor evade the rules.
 *   <li>Fifteen seconds after the last fault, all must agree, and every call must arrive.
 * </ol>
 */
final class FleetSimulation {
    private static final long SECOND = 1_000_000_000L;
    private static final Cidr UNDERLAY = Cidr.parse("198.18.0.0/15");
    private static final int FAULTS = 8;
    private static final int MIN_STAGING = 3;
    private static final int MAX_STAGING = 7;
    private static final String STAGING = "staging";

    private final VirtualTime time = new VirtualTime();
    private final SplittableRandom random;
    private final Function<SimulatedJvm.Settings, SimulatedJvm> version;
    private final Map<InetSocketAddress, SimulatedHost> hosts = new LinkedHashMap<>();
    private final List<SimulatedJvm> jvms = new ArrayList<>();
    private final List<SimulatedJvm> staging = new ArrayList<>();

    /** The addresses of ended JVMs, and the times until which the fleet's zone still has them. */
    private final Map<InetSocketAddress, Long> stale = new LinkedHashMap<>();

    private final boolean hasStaging;
    private final Map<Violation, String> violations = new EnumMap<>(Violation.class);
    private final List<String> services;
    private final int size;
    private final Cidr subnet;
    private int sides = 1;
    private int started;

    enum Violation {
        MERGED,
        MISROUTED,
        WRONG_CALLER,
        FORBIDDEN_CALL,
        DUPLICATE,
        DISAGREEMENT,
        UNREACHABLE
    }

    FleetSimulation(long seed, Function<SimulatedJvm.Settings, SimulatedJvm> version) {
        this.random = new SplittableRandom(seed);
        this.version = version;
        this.hasStaging = seed % 2 == 1;
        this.services = List.of("web" + seed, "api", "db", "auth" + seed, "audit" + seed); // Their virtual IPs vary.
        this.size = random.nextInt(3, seed % 10 == 9 ? 51 : 13);
        int needed = size + services.size() + 3; // Three addresses of a subnet are reserved.
        this.subnet = Cidr.parse("10.119.0.0/" + (seed % 3 == 0 ? 18 : Integer.numberOfLeadingZeros(needed)));
    }

    /** Returns the first violation of each kind. */
    Map<Violation, String> run() {
        if (hasStaging) {
            for (int i = 0; i < MIN_STAGING; i++) {
                startStaging(UNDERLAY.address(++started));
            }
            time.pass(5 * SECOND);
        }
        sides = random.nextInt(1, 3);
        for (int i = 0; i < size; i++) {
            startNew(services.get(i % services.size()));
        }
        int deployment = random.nextInt(FAULTS);
        for (int i = 0; i < FAULTS; i++) {
            pass(random.nextLong(8 * SECOND));
            if (i == deployment) {
                replaceAll();
            } else {
                injectFault();
            }
        }
        pass(jvms.stream()
                        .mapToLong(jvm -> Math.max(jvm.host.pausedUntil, jvm.host.throttledUntil))
                        .max()
                        .orElseThrow()
                - time.now());
        partition(1);
        pass(15 * SECOND);
        checkAgreement();
        return violations;
    }

    private void injectFault() {
        SimulatedJvm victim = any(jvms);
        switch (random.nextInt(5)) {
            case 0 ->
                victim.host.pausedUntil = Math.max(victim.host.pausedUntil, time.now() + random.nextLong(30 * SECOND));
            case 1 -> partition(random.nextInt(1, 4));
            case 2 -> {
                retire(victim);
                startNew(victim.service);
            }
            case 3 -> {
                victim.host.throttlePeriod = random.nextLong(SECOND / 10, 4 * SECOND);
                victim.host.throttledUntil = time.now() + random.nextLong(40 * SECOND);
            }
            default -> {
                kill(victim);
                start(victim.name, victim.service, victim.host.address);
            }
        }
    }

    private void replaceAll() {
        for (SimulatedJvm old : List.copyOf(jvms)) {
            startNew(old.service);
            pass(random.nextLong(10 * SECOND / size));
            if (old.host.isAwake() && old.host.isListening()) {
                old.gossip.leave(() -> retire(old));
                jvms.remove(old);
            } else {
                retire(old);
            }
        }
    }

    private void partition(int count) {
        sides = count;
        jvms.forEach(jvm -> jvm.host.side = random.nextInt(sides));
    }

    private void startNew(String service) {
        started++;
        start(service + "-" + started + "-" + random.nextInt(1000), service, UNDERLAY.address(started));
    }

    private void start(String name, String service, IpAddress address) {
        var host = new SimulatedHost(address, time, random, hosts);
        host.side = random.nextInt(sides);
        SimulatedJvm jvm = version.apply(new SimulatedJvm.Settings(name, service, subnet, host, random.split(), false));
        jvms.add(jvm);
        host.zone = () -> {
            stale.values().removeIf(until -> until < time.now());
            return Stream.concat(jvms.stream().map(each -> each.host.socket), stale.keySet().stream())
                    .toList();
        };
        jvm.searchSeeds(() -> jvm.start(random.nextLong(random.nextBoolean() ? SECOND : SECOND / 100)));
    }

    private void startStaging(IpAddress address) {
        var host = new SimulatedHost(address, time, random, hosts);
        host.zone = () -> staging.stream().map(each -> each.host.socket).toList();
        SimulatedJvm jvm = version.apply(
                new SimulatedJvm.Settings(STAGING + staging.size(), "db", subnet, host, random.split(), false));
        staging.add(jvm);
        jvm.searchSeeds(() -> jvm.start(0));
    }

    /** Ends a JVM, and gives its address away. Stale addresses stay a minority, as they must without cluster names. */
    private void retire(SimulatedJvm jvm) {
        kill(jvm);
        if (hasStaging && staging.size() < MAX_STAGING) {
            if (stale.size() < 2) {
                stale.put(jvm.host.socket, time.now() + random.nextLong(30 * SECOND));
            }
            time.after(random.nextLong(random.nextBoolean() ? SECOND : 40 * SECOND), () -> {
                if (staging.size() < MAX_STAGING) {
                    startStaging(jvm.host.address);
                }
            });
        }
    }

    private void checkSeparation() {
        for (SimulatedJvm jvm : staging) {
            jvm.livePeers()
                    .forEach(peer -> check(peer.startsWith(STAGING), Violation.MERGED, jvm.name + " has " + peer));
        }
        for (SimulatedJvm jvm : jvms) {
            jvm.livePeers()
                    .forEach(peer -> check(!peer.startsWith(STAGING), Violation.MERGED, jvm.name + " has " + peer));
        }
    }

    private void kill(SimulatedJvm jvm) {
        jvm.host.close();
        jvms.remove(jvm);
    }

    private void pass(long nanos) {
        long end = time.now() + nanos;
        while (time.now() < end) {
            time.pass(Math.min(SECOND / 100, end - time.now()));
            SimulatedJvm client = any(jvms);
            String target = random.nextBoolean() ? any(services) : any(jvms).name;
            if (random.nextBoolean()) {
                client.resolve(target).ifPresent(address -> client.resolved.put(target, address));
            }
            IpAddress address = client.resolved.get(target);
            if (address != null && client.host.isAwake()) {
                call(client, target, address);
            }
        }
        checkSeparation();
    }

    /** Returns whether the call has reached a server, which may have denied it. */
    private boolean call(SimulatedJvm client, String target, IpAddress dialed) {
        if (client.endpoint == null || !client.mayDial(target, dialed)) {
            return false;
        }
        IpAddress from = client.endpoint.addresses().getFirst();
        IpAddress to = balance(client, dialed);
        for (SimulatedJvm server : jvms) {
            if (to != null
                    && server.isTaken(to)
                    && server.host.isAwake()
                    && server.host.side == client.host.side
                    && client.routes(to, server)
                    && server.routes(from, client)) {
                Identity caller = server.identityAt(from);
                boolean isDenied = new ServiceRules(Map.of(server.service, server.policies.get(server.service)))
                        .denies(caller, from, server.identityAt(to), IpProtocol.TCP, 80);
                boolean isAllowed =
                        !server.service.equals("db") || client.service.equals("api") || client.equals(server);
                String call = client.name + " calls " + target + " at " + dialed + ", and reaches " + server.name;
                check(target.equals(server.name) || target.equals(server.service), Violation.MISROUTED, call);
                check(caller.endpoint().equals(client.name), Violation.WRONG_CALLER, call);
                check(isDenied != isAllowed, Violation.FORBIDDEN_CALL, call);
                return true;
            }
        }
        return false;
    }

    private @Nullable IpAddress balance(SimulatedJvm client, IpAddress dialed) {
        Service service =
                client.services.table().get().serviceAt(SimulatedJvm.VNI.value(), dialed.high(), dialed.low());
        if (service == null) {
            return dialed;
        }
        List<Backend> healthy = service.backends().stream()
                .filter(each -> each.state() == Backend.State.HEALTHY)
                .toList();
        return healthy.isEmpty() ? null : any(healthy).addresses().getFirst();
    }

    private void checkAgreement() {
        var holders = new HashMap<IpAddress, String>();
        for (SimulatedJvm server : jvms) {
            check(
                    server.policies.get("db").equals(SimulatedJvm.DB_POLICY),
                    Violation.DISAGREEMENT,
                    server.name + " lacks the rules");
            for (String target : List.of(server.name, server.service)) {
                Optional<IpAddress> own = server.resolve(target);
                own.ifPresent(address -> check(
                        holders.computeIfAbsent(address, _ -> target).equals(target),
                        Violation.DUPLICATE,
                        target + " has " + address));
                for (SimulatedJvm client : jvms) {
                    String pair = target + " from " + client.name;
                    check(client.resolve(target).equals(own), Violation.DISAGREEMENT, pair);
                    check(
                            client.resolve(target)
                                    .filter(address -> call(client, target, address))
                                    .isPresent(),
                            Violation.UNREACHABLE,
                            pair);
                }
            }
        }
    }

    private void check(boolean holds, Violation kind, String detail) {
        if (!holds) {
            violations.putIfAbsent(
                    kind, detail + " (" + size + " JVMs in " + subnet + ", after " + time.now() / 1_000_000 + " ms)");
        }
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
