package io.dunlin.node.state.addresses;

import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.state.addresses.SimulatedGossip.Held;
import io.dunlin.node.state.records.NetworkRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The seeded scenarios of address allocation. Each leaves its findings with the world's {@link Referee}. */
enum Scenario {
    /** Every fault at once, in tiny subnets. Without takeovers and lost disks, nothing excuses a duplicate. */
    CHAOS(world -> chaos(world, false, 0, 0)),
    CHAOS_WITH_LOST_DISKS(world -> chaos(world, false, 0.5, 0)),
    CHAOS_WITH_TAKEOVERS(world -> chaos(world, true, 0.5, 0)),
    /** JVMs create networks, take addresses out of the hosts' shares, and suffer the same faults. Nothing excuses the hosts. */
    CHAOS_WITH_JVMS(world -> chaos(world, false, 0, 3)),
    OVERTAKEN_CLAIM(Races::overtakenClaim),
    CRASH_AFTER_TRANSFER(Races::crashAfterTransfer),
    SERVICE_OUTLIVES_ITS_FIRST_HOST(Races::serviceOutlivesItsFirstHost),
    STALE_VIRTUAL_IP(Races::staleVirtualIp),
    QUIET_RETURN(Races::quietReturn),
    TRANSFER_OUTLASTS_CHECK(Races::transferOutlastsCheck),
    CRASH_AFTER_CHECK(Races::crashAfterCheck),
    CRASH_AFTER_MERGE(Races::crashAfterMerge),
    DEVICE_RETURNS_LATE(Races::deviceReturnsLate),
    TOGETHER(world -> together(world, 0)),
    TOGETHER_WITH_LOSS(world -> together(world, 0.2)),
    ROLLING_RETIREMENT(world -> rolling(world, 200, World::retire)),
    ROLLING_KILLS(world -> rolling(world, 20, World::kill)),
    ROLLING_LOST_DISKS(Scenario::lostDisks),
    PARTITION(world -> partition(world, 20)),
    PARTITION_WITH_A_FULL_SUBNET(world -> partition(world, 260)),
    LONG_PAUSE(Scenario::longPause),
    BOOTSTRAPPED_AGAIN(Scenario::bootstrappedAgain),
    BUSY_REPLACEMENT(world -> replaceHosts(world, 10, 22, 4));

    @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
    private final Consumer<World> script;

    Scenario(Consumer<World> script) {
        this.script = script;
    }

    World run(long seed) {
        var world = new World(seed);
        script.accept(world);
        return world;
    }

    /** Returns the failures of a run, for a caller in another class loader. */
    static Set<String> failures(String scenario, long seed) {
        return valueOf(scenario).run(seed).referee.failures;
    }

    static List<SimulatedHost> cluster(World world, int size) {
        List<String> seeds = world.anyOf(List.of("h0"), List.of("h0", "h1"));
        List<SimulatedHost> hosts = IntStream.range(0, size)
                .mapToObj(i -> world.start("h" + i, seeds))
                .toList();
        world.run(8);
        return hosts;
    }

    private static void chaos(World world, boolean allowsTakeovers, double amnesia, int jvms) {
        world.pools = IpamConfig.of().pool("10.0.0.0/26", 28).quarantine(Duration.ofMillis(world.anyOf(0, 1000)));
        world.allowsTakeovers = allowsTakeovers;
        world.loss = world.anyOf(0.0, 0.05, 0.2);
        world.slowness = world.anyOf(0.0, 0.1, 0.3);
        world.referee.allowsForgetting = amnesia > 0;
        List<String> initialHosts = IntStream.range(0, world.random.nextInt(2, 6))
                .mapToObj(i -> "h" + i)
                .toList();
        int layout = world.random.nextInt(3);
        var unborn = new TreeMap<String, List<String>>();
        for (int i = 0; i < initialHosts.size(); i++) {
            unborn.put(
                    initialHosts.get(i),
                    layout == 0
                            ? initialHosts.subList(0, Math.min(i, 1))
                            : layout == 1 ? initialHosts.subList(0, 2) : initialHosts.subList(Math.max(0, i - 1), i));
        }
        IntStream.range(0, jvms).forEach(i -> unborn.put("j" + i, List.of(world.any(initialHosts))));
        var everyone = new TreeSet<>(unborn.keySet());
        List<String> networks = world.anyOf(List.of("a"), List.of("a", "b"));
        double pace = world.anyOf(0.01, 0.03, 0.1);
        for (int step = 0; step < 400; step++) {
            world.run(world.anyOf(0.0, 0.001, 0.2, 1.0));
            SimulatedHost host = world.hosts.isEmpty() ? null : world.any(world.hosts.values());
            if (world.random.nextDouble() < 0.15 && unborn.size() + world.down.size() > 0) {
                String name = world.any(Stream.concat(unborn.keySet().stream(), world.down.keySet().stream())
                        .toList());
                List<String> seeds = unborn.remove(name);
                var _ = seeds != null
                        ? start(world, name, seeds)
                        : world.restart(name, world.random.nextDouble() >= amnesia);
            } else if (host != null && world.random.nextDouble() < pace) {
                injectFault(world, host, everyone, unborn, amnesia > 0 && !initialHosts.contains(host.name));
            } else if (host != null && !host.isPaused()) {
                call(world, host, world.any(networks));
            }
        }
        world.loss = 0;
        world.slowness = 0;
        world.heal();
        unborn.forEach((name, seeds) -> start(world, name, seeds));
        List.copyOf(world.down.keySet()).forEach(name -> world.restart(name, true));
        world.hosts.values().forEach(host -> host.disk.isFull = false);
        world.run(100);
        world.referee.checkContact();
        world.hosts.values().forEach(host -> networks.forEach(host::detachAll));
        world.run(3);
        // A retirement may have been lost, which only an operator or a takeover gets past.
        everyone.stream()
                .filter(name -> !world.hosts.containsKey(name))
                .forEach(name -> world.hosts.values().stream()
                        .filter(host -> host.protocol.knows(name))
                        .forEach(host -> host.protocol.reclaim(name)));
        world.hosts.values().forEach(host -> host.attach("a"));
        world.run(80);
        world.referee.checkNobodyWaits();
    }

    private static SimulatedHost start(World world, String name, List<String> seeds) {
        return name.startsWith("j") ? world.startJvm(name, seeds) : world.start(name, seeds);
    }

    private static void injectFault(
            World world,
            SimulatedHost host,
            Set<String> everyone,
            Map<String, List<String>> unborn,
            boolean mayRetire) {
        int fault = world.random.nextInt(10);
        switch (fault) {
            case 0, 1, 2 -> world.split(everyone, _ -> world.random.nextInt(1 + fault));
            case 3 -> {
                world.cuts.add(List.of(host.name, world.any(everyone)));
                world.review(host);
            }
            case 4 -> world.pause(host, world.anyOf(2, 10, 70));
            case 5, 6 -> {
                if (mayRetire && !host.isPaused()) {
                    world.retire(host.name);
                } else {
                    world.kill(host.name);
                }
            }
            case 7 -> {
                String victim = world.any(everyone);
                world.at(0, host, () -> host.gossip.declareDead(victim));
            }
            case 8 -> {
                if (everyone.stream().filter(name -> !name.startsWith("j")).count() < 6) {
                    String name = "n" + world.nextSerial();
                    everyone.add(name);
                    unborn.put(name, List.of(host.name.startsWith("h") ? host.name : "h0"));
                }
            }
            default -> world.hosts.values().forEach(each -> call(world, each, "a"));
        }
    }

    private static void call(World world, SimulatedHost host, String network) {
        double call = world.random.nextDouble();
        if (host.isPaused()) {
            return;
        }
        if (call < 0.5 && host.waitingIn(network).size() < 2) {
            String holder = world.anyOf("e" + world.nextSerial(), "e" + world.nextSerial(), "vip:one", "vip:two");
            host.attach(network, host.isHost || !HolderNames.isVips(holder) ? holder : "e" + world.nextSerial());
        } else if (call < 0.93 && !host.heldIn(network).isEmpty()) {
            host.detach(network, world.any(host.heldIn(network).keySet()));
        } else if (call >= 0.93) {
            host.close(network);
        }
    }

    /** Hosts open new networks and services at the same instant, from a pool that is just large enough. */
    private static void together(World world, double loss) {
        world.pools = IpamConfig.of().pool("10.0.0.0/22", 24);
        world.referee.checksNames = true;
        List<SimulatedHost> hosts = cluster(world, 5);
        world.loss = loss;
        for (int batch = 0; batch < 5; batch++) {
            List<String> jobs = List.of("a" + batch, "b" + batch, "c" + batch);
            for (String job : jobs) {
                int first = world.random.nextInt(hosts.size());
                for (int i = first; i < first + 3; i++) {
                    SimulatedHost host = hosts.get(i % hosts.size());
                    host.attach(job);
                    world.at(0.5, host, () -> host.attach(job, "vip:web"));
                }
            }
            world.run(loss > 0 ? 70 : 3);
            world.referee.checkNobodyWaits();
            hosts.forEach(host -> jobs.forEach(host::close));
            world.run(1);
        }
    }

    /** Attaches endpoints to a host, while a short job starts somewhere every three seconds. */
    private static void fill(World world, SimulatedHost host, int endpoints) {
        List<String> holders =
                IntStream.range(0, endpoints).mapToObj(_ -> host.attach("a")).toList();
        for (int i = 0; i < 40 && !host.heldIn("a").keySet().containsAll(holders); i++) {
            shortJob(world, world.any(world.hosts.values()));
            world.run(3);
        }
        if (!host.heldIn("a").keySet().containsAll(holders)) {
            world.referee.fail("stuck");
        }
    }

    static void shortJob(World world, SimulatedHost host) {
        String job = host.attach("a");
        world.at(5, host, () -> host.detach("a", job));
    }

    /** Replaces the oldest host twelve times, in a /24. Killed hosts keep their used addresses for an hour. */
    private static void rolling(World world, int endpoints, BiConsumer<World, String> stop) {
        int size = world.anyOf(2, 5);
        cluster(world, size).forEach(host -> fill(world, host, endpoints / size));
        for (int i = 0; i < 12; i++) {
            stop.accept(world, world.hosts.keySet().iterator().next());
            world.down.clear();
            fill(
                    world,
                    world.start("n" + i, world.hosts.keySet().stream().limit(2).toList()),
                    endpoints / size);
        }
        world.referee.checkContact();
    }

    /** Each host returns without its state file, and adopts its devices while all hosts attach. None may move. */
    private static void lostDisks(World world) {
        int size = world.anyOf(2, 5);
        cluster(world, size).forEach(host -> fill(world, host, 100 / size));
        for (int i = 0; i < 6; i++) {
            String name = world.hosts.keySet().iterator().next();
            world.run(70);
            world.kill(name);
            world.run(world.anyOf(0.1, 3.0, 20.0));
            SimulatedHost host = world.restart(name, false);
            IntStream.range(0, 30).forEach(_ -> shortJob(world, host));
            world.hosts.values().forEach(each -> shortJob(world, each));
            world.run(10);
            world.referee.checkNobodyWaits();
        }
        if (world.referee.movedDevices > 0) {
            world.referee.fail("old workload");
        }
    }

    /** Returns a check that the current endpoints keep their addresses. */
    private static Runnable keepWorkloads(World world, List<SimulatedHost> hosts) {
        List<Map<String, Held>> before =
                hosts.stream().map(host -> Map.copyOf(host.heldIn("a"))).toList();
        return () -> IntStream.range(0, hosts.size())
                .filter(i -> !hosts.get(i)
                        .heldIn("a")
                        .entrySet()
                        .containsAll(before.get(i).entrySet()))
                .forEach(_ -> world.referee.fail("old workload"));
    }

    /** Five minutes apart in a /24. Both sides run short jobs, and open the same new network. One side adds endpoints. */
    private static void partition(World world, int load) {
        List<SimulatedHost> hosts = cluster(world, world.anyOf(2, 5));
        for (int i = 0; i < 24; i++) {
            hosts.get(i % hosts.size()).attach("a");
            world.run(0.1);
        }
        world.run(15);
        Runnable check = keepWorkloads(world, hosts);
        List<SimulatedHost> side = hosts.subList(0, world.random.nextInt(1, hosts.size()));
        world.split(world.hosts.keySet(), name -> side.contains(world.host(name)) ? 0 : 1);
        for (int second = 0; second < 300; second++) {
            SimulatedHost host = world.any(hosts);
            shortJob(world, host);
            if (second < load) {
                world.any(side).attach("a");
            }
            if (second == 8) {
                side.getFirst().open("only-here");
            }
            if (second >= 15 && second < 30) {
                host.attach("b");
            }
            world.run(1);
        }
        world.heal();
        world.run(20);
        world.referee.checkContact();
        check.run();
        if (load < 100 && world.referee.excusedDuplicates > 0) {
            world.referee.fail("collision");
        }
        if (hosts.stream()
                        .map(host -> host.open.get("b"))
                        .filter(Objects::nonNull)
                        .map(NetworkRecord::subnets)
                        .distinct()
                        .count()
                > 1) {
            world.referee.fail("names");
        }
    }

    /** A host is paused while the other fills the subnet. It must not allocate from its old share when it resumes. */
    private static void longPause(World world) {
        List<SimulatedHost> hosts = cluster(world, 2);
        hosts.forEach(host -> fill(world, host, 1));
        world.run(3);
        hosts.get(1).attach("a");
        world.pause(hosts.get(1), 150);
        IntStream.range(0, 250).forEach(_ -> hosts.get(0).attach("a"));
        world.run(170);
        world.referee.checkNobodyWaits();
        if (world.referee.excusedDuplicates > 0) {
            world.referee.fail("collision");
        }
    }

    /**
     * Kills a host every five minutes, and starts one under a new name. Each has two endpoints, and a short job starts every ten
     * seconds. No attach on a settled host may wait.
     */
    static void replaceHosts(World world, int size, int prefix, int hours) {
        world.pools = IpamConfig.of().pool("10.0.0.0/8", prefix);
        cluster(world, size).forEach(host -> IntStream.range(0, 2).forEach(_ -> host.attach("a")));
        world.run(30);
        for (int i = 0; i < 12 * hours; i++) {
            world.kill(world.any(world.hosts.keySet()));
            world.down.clear();
            List<SimulatedHost> settled = List.copyOf(world.hosts.values());
            SimulatedHost replacement = world.start(
                    "n" + i, settled.stream().limit(3).map(host -> host.name).toList());
            IntStream.range(0, 2).forEach(_ -> replacement.attach("a"));
            world.referee.longestAttach.clear();
            for (int job = 0; job < 30; job++) {
                shortJob(world, world.any(settled));
                world.run(10);
            }
            world.referee.longestAttach.remove(replacement.name);
            if (world.referee.longestAttach.values().stream().anyMatch(wait -> wait > World.SECOND / 10)
                    || settled.stream().anyMatch(host -> !host.refusals.isEmpty())) {
                world.referee.fail("wait");
            }
            world.referee.checkNobodyWaits();
        }
        world.referee.checkContact();
    }

    /** The first seed loses its disk while it is cut off, and bootstraps the cluster again. */
    private static void bootstrappedAgain(World world) {
        world.referee.allowsForgetting = true;
        List<SimulatedHost> hosts = cluster(world, 3);
        IntStream.range(0, 80).forEach(i -> hosts.get(1 + i % 2).attach("a"));
        world.run(15);
        Runnable check = keepWorkloads(world, hosts.subList(1, 3));
        world.split(world.hosts.keySet(), name -> name.equals("h0") ? 0 : 1);
        world.kill("h0");
        SimulatedHost again = world.restart("h0", false);
        IntStream.range(0, 40).forEach(_ -> again.attach("a"));
        world.run(30);
        world.heal();
        world.run(30);
        world.referee.checkContact();
        world.referee.checkNobodyWaits();
        check.run();
    }
}
