package io.dunlin.benchmarks.gossip;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Compares Dunlin's gossip implementation with HashiCorp memberlist, in alternating runs. Each run starts a 50-member
 * cluster on loopback with the LAN profile. It measures idle CPU and memory usage, then kills five members and measures
 * the failure detection time. Run by {@code benchmarks/gossip [ROUNDS]}.
 */
final class GossipExperiment {
    private static final int AGENTS = 50;
    private static final List<Integer> VICTIMS = List.of(7, 17, 27, 37, 47);
    private static final long SETTLE_MILLIS = 10_000;
    private static final long IDLE_MILLIS = 20_000;
    private static final long TIMEOUT_MILLIS = 90_000;

    private GossipExperiment() {}

    private interface Start {
        Swarm run() throws IOException, InterruptedException;
    }

    /**
     * The result of one round of the experiment. Detection times are in milliseconds since the members were killed,
     * with one element per killed member.
     */
    private record Result(
            List<Long> first,
            List<Long> all,
            long missing,
            long falsePositives,
            double cpuPerAgent,
            double mibPerAgent) {}

    /** Runs the experiment. The arguments are the path to the Go memberlist agent and the number of rounds. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        String go = arguments[0];
        int rounds = Integer.parseInt(arguments[1]);
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Map<String, Start> sides = new TreeMap<>(Map.of(
                "memberlist, 50 processes",
                () -> Swarm.inManyProcesses(AGENTS, List.of(go, "-quiet", "-profile", "lan")),
                "memberlist, one process",
                () -> Swarm.inOneProcess(
                        AGENTS, List.of(go, "-quiet", "-profile", "lan", "-name", "n", "-count", "" + AGENTS)),
                "Dunlin, one JVM",
                () -> Swarm.inOneProcess(
                        AGENTS,
                        List.of(
                                java,
                                "-Xmx128m",
                                "-XX:+UseSerialGC",
                                "-cp",
                                System.getProperty("java.class.path"),
                                GossipSwarm.class.getName(),
                                "" + AGENTS))));
        System.out.println(
                "| | first detection, s: median, max | detection by all, s: median, max | missed | false positives | CPU, ms/s per agent | MiB per agent |");
        System.out.println("|---|---|---|---|---|---|---|");
        for (int round = 1; round <= rounds; round++) {
            for (var side : sides.entrySet()) {
                try (Swarm swarm = side.getValue().run()) {
                    print(side.getKey(), measure(swarm));
                }
            }
        }
    }

    private static Result measure(Swarm swarm) throws IOException, InterruptedException {
        int agents = swarm.agents();
        long joined = swarm.await("join", (long) agents * agents, TIMEOUT_MILLIS);
        if (joined < (long) agents * agents) {
            throw new IllegalStateException(
                    "only " + joined + " of " + agents * agents + " join events arrived before the timeout");
        }
        Thread.sleep(SETTLE_MILLIS);
        long cpu = swarm.cpuMillis();
        Thread.sleep(IDLE_MILLIS);
        double cpuPerAgent = (swarm.cpuMillis() - cpu) / (IDLE_MILLIS / 1000.0) / agents;
        double mibPerAgent = swarm.memoryKib() / 1024.0 / agents;

        long killed = System.currentTimeMillis();
        for (int victim : VICTIMS) {
            swarm.kill(victim);
        }
        long expected = (long) (agents - VICTIMS.size()) * VICTIMS.size();
        long seen = swarm.await("leave", expected, TIMEOUT_MILLIS);
        return result(swarm.events("leave"), killed, expected - seen, cpuPerAgent, mibPerAgent);
    }

    private static Result result(
            List<Swarm.Event> leaves, long killed, long missing, double cpuPerAgent, double mibPerAgent) {
        List<String> victims = VICTIMS.stream().map(victim -> "n" + victim).toList();
        Map<String, List<Long>> times = leaves.stream()
                .filter(leave -> victims.contains(leave.name()) && !victims.contains(leave.agent()))
                .collect(Collectors.groupingBy(
                        Swarm.Event::name,
                        TreeMap::new,
                        Collectors.mapping(leave -> leave.millis() - killed, Collectors.toList())));
        var first = new ArrayList<Long>();
        var all = new ArrayList<Long>();
        times.values().forEach(seen -> {
            first.add(seen.stream().min(Long::compare).orElseThrow());
            all.add(seen.stream().max(Long::compare).orElseThrow());
        });
        long falsePositives =
                leaves.stream().filter(leave -> !victims.contains(leave.name())).count();
        first.sort(Long::compare);
        all.sort(Long::compare);
        return new Result(first, all, missing, falsePositives, cpuPerAgent, mibPerAgent);
    }

    private static void print(String side, Result result) {
        System.out.printf(
                Locale.ROOT,
                "| %s | %s | %s | %d | %d | %.2f | %.1f |%n",
                side,
                medianAndMax(result.first()),
                medianAndMax(result.all()),
                result.missing(),
                result.falsePositives(),
                result.cpuPerAgent(),
                result.mibPerAgent());
    }

    private static String medianAndMax(List<Long> sorted) {
        return sorted.isEmpty()
                ? "never"
                : String.format(
                        Locale.ROOT, "%.1f, %.1f", sorted.get(sorted.size() / 2) / 1000.0, sorted.getLast() / 1000.0);
    }
}
