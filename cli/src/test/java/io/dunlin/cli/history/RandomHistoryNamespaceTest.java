package io.dunlin.cli.history;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Injects random faults into five hosts: nodes are stopped and killed, singly and all at once, links go down, disks
 * fill up, addresses change, and workloads restart. Within {@link #RECOVERY_TIMEOUT} after each round of faults, every workload
 * must reach every other by name at its original address, and the service must keep its virtual IP.
 *
 * <p>With {@code -Plong} the test takes an hour. {@code -Ddunlin.seed} reproduces a failure from its printed seed, and
 * {@code -Ddunlin.rounds} sets the number of rounds.
 */
@Tag("slow")
class RandomHistoryNamespaceTest {
    /**
     * The time allowed for recovery. It is longer in the regular suite, where the five nodes compete with other tests
     * for CPU.
     */
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(Boolean.getBoolean("dunlin.long") ? 30 : 120);

    private static final int HOSTS = 5;
    private static final int SEEDS = 3;

    private enum Event {
        STOP,
        KILL,
        POWER_CUT,
        CABLE,
        DISK,
        ADDRESS,
        WORKLOAD
    }

    private final List<Host> hosts = new ArrayList<>();
    private final List<String> history = new ArrayList<>();
    private int moves;

    @Test
    void workloadsRecoverFromRandomFaultsAndKeepTheirAddresses(@TempDir Path directory) throws Exception {
        Optional<String> obstacle = NamespaceLab.obstacle("getent", "mount");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        long seed = Long.getLong("dunlin.seed", 1);
        int rounds = Integer.getInteger("dunlin.rounds", Boolean.getBoolean("dunlin.long") ? 300 : 2);
        System.out.println("dunlin.seed=" + seed + ", dunlin.rounds=" + rounds);
        var random = new Random(seed);
        var disks = new ArrayList<Path>();
        try (var lab = new NamespaceLab(1500)) {
            for (int i = 1; i <= HOSTS; i++) {
                Path disk = Files.createDirectory(directory.resolve("disk" + i));
                Program.run(
                                NamespaceLab.SHORT,
                                List.of("mount", "-t", "tmpfs", "-o", "size=512k", "dunlin-test", disk.toString()))
                        .orFail();
                disks.add(disk);
                hosts.add(new Host(lab, disk, i));
            }
            var workloads = new Workloads(lab, hosts);
            hosts.forEach(Host::start);
            workloads.await(RECOVERY_TIMEOUT, "at the start");
            for (int round = 1; round <= rounds; round++) {
                long begin = System.nanoTime();
                history.add("round " + round + ":");
                int events = 1 + random.nextInt(3);
                for (int i = 0; i < events; i++) {
                    Event event = Event.values()[random.nextInt(Event.values().length)];
                    // seeds keep their addresses, which are in the configuration files
                    int first = event == Event.ADDRESS ? SEEDS : 0;
                    inject(event, hosts.get(first + random.nextInt(HOSTS - first)));
                    LockSupport.parkNanos(
                            // the random delay is part of the scenario
                            Duration.ofMillis(random.nextInt(3000)).toNanos());
                }
                repair();
                long quiet = System.nanoTime();
                workloads.await(RECOVERY_TIMEOUT, "seed " + seed + ", " + String.join(" ", history));
                System.out.printf(
                        "%s recovered after %.1f s (%.1f s in total)%n",
                        String.join(" ", history),
                        (System.nanoTime() - quiet) / 1e9,
                        (System.nanoTime() - begin) / 1e9);
                history.clear();
            }
        } finally {
            hosts.forEach(host -> host.stop(false));
            disks.forEach(disk -> Program.run(NamespaceLab.SHORT, List.of("umount", disk.toString())));
        }
    }

    private void inject(Event event, Host host) {
        history.add(event + " " + host.workload());
        switch (event) {
            case STOP -> host.stop(true);
            case KILL -> host.stop(false);
            case POWER_CUT -> hosts.forEach(each -> each.stop(false));
            case CABLE -> host.setLinkUp(false);
            case DISK -> host.fillDisk();
            case ADDRESS -> host.move("192.168.39." + (100 + moves++ % 100));
            case WORKLOAD -> host.replaceWorkload();
        }
    }

    private void repair() {
        hosts.forEach(Host::freeDisk);
        hosts.forEach(host -> host.setLinkUp(true));
        hosts.forEach(Host::start);
    }
}
