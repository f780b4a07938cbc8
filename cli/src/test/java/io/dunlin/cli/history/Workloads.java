package io.dunlin.cli.history;

import io.dunlin.testkit.NamespaceLab;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;

/** Checks that the workloads of some hosts reach each other and their service by name, at their original addresses. */
final class Workloads {
    private static final String SERVICE = "web";

    private final NamespaceLab lab;
    private final List<Host> hosts;
    private final Map<String, String> addresses = new TreeMap<>();

    Workloads(NamespaceLab lab, List<Host> hosts) {
        this.lab = lab;
        this.hosts = hosts;
    }

    /**
     * Waits until all workloads reach each other. Fails with the last lines of each node's log if the time limit
     * expires.
     */
    void await(Duration limit, String history) {
        long end = System.nanoTime() + limit.toNanos();
        while (true) {
            String firstProblem = firstProblem();
            if (firstProblem.isEmpty()) {
                return;
            }
            if (System.nanoTime() > end) {
                var words = new StringBuilder();
                hosts.forEach(host -> words.append(host.logTail()));
                throw new AssertionError(
                        "not recovered after " + limit + " without faults: " + firstProblem + "\n" + history + words);
            }
            LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
        }
    }

    /**
     * Describes the first failed check, or returns an empty string if all pass. The first complete run records the
     * expected addresses.
     */
    private String firstProblem() {
        var seen = new HashMap<String, String>();
        for (Host from : hosts) {
            var names = new ArrayList<>(hosts.stream().map(Host::workload).toList());
            names.remove(from.workload());
            names.add(SERVICE);
            String answers =
                    lab.run(from.workload(), "bash", "-c", probeScript(names)).output();
            for (String name : names) {
                Optional<String> line = answers.lines()
                        .filter(each -> each.startsWith(name + " "))
                        .findAny();
                if (line.isEmpty()) {
                    return from.workload() + " does not reach " + name + ": " + answers;
                }
                seen.put(name, line.get());
            }
        }
        if (addresses.isEmpty()) {
            addresses.putAll(seen);
        }
        return seen.equals(addresses) ? "" : "the addresses changed from " + addresses + " to " + seen;
    }

    /**
     * Returns a script that prints the name and address of each reachable peer. A peer is reachable if its kernel
     * refuses a connection to a closed port.
     */
    private static String probeScript(List<String> names) {
        return """
                for name in %s; do (
                  address=$(timeout 2 getent ahostsv4 $name | awk '{print $1; exit}')
                  [ -n "$address" ] || exit
                  timeout 1 bash -c "exec 3<>/dev/tcp/$address/9" 2>&1 | grep -q refused && echo "$name $address"
                ) & done; wait
                """.formatted(String.join(" ", names));
    }
}
