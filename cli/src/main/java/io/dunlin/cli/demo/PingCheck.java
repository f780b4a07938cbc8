package io.dunlin.cli.demo;

import io.dunlin.cli.demo.DemoReport.Result;
import io.dunlin.cli.demo.DemoReport.Verdict;
import io.dunlin.cli.demo.Topology.Endpoint;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Checks that workloads can ping each other over IPv4 and IPv6. Not thread-safe. */
final class PingCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final int REQUESTS = 3;

    /** Matches a reply such as "64 bytes from 10.77.0.12: icmp_seq=1 ttl=64 …". BusyBox prints "seq=0" instead. */
    private static final Pattern REPLY = Pattern.compile(" bytes from .* (?:icmp_)?seq=(\\d+) ");

    /** Matches the minimum in "rtt min/avg/max/mdev = 0.061/…". BusyBox prints "round-trip min/avg/max" instead. */
    private static final Pattern MIN_RTT = Pattern.compile("= ([\\d.]+)/");

    private static final Pattern JDK_LINE = Pattern.compile("(?m)^(\\S+) (\\d+) ([\\d.]+)$");

    private static final String PING_LOOPBACK = "ping -n -q -c20 -i0.01 -w1 127.0.0.1";
    /**
     * A shell script that pings the loopback address while pinned to each CPU in turn. CPUs that are unavailable to
     * this process are skipped.
     */
    private static final String PING_LOOPBACK_PER_CPU = "for cpu in $(seq 0 $(($(nproc --all) - 1))); do"
            + " taskset -c $cpu true 2>/dev/null || continue; taskset -c $cpu " + PING_LOOPBACK + " || exit; done";

    private final Programs programs;
    private final Namespaces namespaces;
    private final boolean ping = Tools.has("ping");
    private @Nullable Boolean answersIpv4;

    /**
     * The result of pinging one address.
     *
     * @param millis the minimum round-trip time, in milliseconds
     */
    private record Echo(int answers, double millis) {
        boolean all() {
            return answers == REQUESTS;
        }

        @Override
        public String toString() {
            return all() ? millis + " ms" : answers + " of " + REQUESTS + " answered";
        }
    }

    private static final Echo NONE = new Echo(0, 0);

    PingCheck(Programs programs, Namespaces namespaces) {
        this.programs = programs;
        this.namespaces = namespaces;
    }

    /** Returns an installation hint if ping is missing, otherwise an empty string. */
    String hint() {
        return ping
                ? ""
                : Tools.notFound("ping") + "; using the JDK's ICMP echo instead (apt-get install iputils-ping)";
    }

    /** Pings every endpoint from every other one. */
    void run(List<Endpoint> endpoints, DemoReport report) throws IOException {
        for (var from : endpoints) {
            run(from, endpoints.stream().filter(other -> !other.equals(from)).toList(), report);
        }
    }

    /** Pings the given endpoints from another endpoint in the same network. */
    void run(Endpoint from, List<Endpoint> others, DemoReport report) throws IOException {
        boolean ipv4 = kernelAnswersIpv4(from.workload(), report);
        var echoes = ping ? byPing(from, others, ipv4) : byJdk(from, others);
        var shortest = new ArrayList<Double>();
        var each = new ArrayList<Result>();
        for (var to : others) {
            var echo4 = echoes.getOrDefault(to.address(), NONE);
            var echo6 = echoes.getOrDefault(to.address6(), NONE);
            boolean passed = (echo4.all() || !ipv4) && echo6.all();
            shortest.add(ipv4 ? Math.min(echo4.millis(), echo6.millis()) : echo6.millis());
            each.add(result(ipv4, from, to.workload().name(), passed, ipv4 ? echo4 + ", " + echo6 : echo6.toString()));
        }
        String names = others.stream().map(to -> to.workload().name()).collect(Collectors.joining(" "));
        var failed = each.stream()
                .filter(result -> result.verdict() == Verdict.FAILED)
                .map(result -> result.to() + ": " + result.seen())
                .toList();
        String seen = failed.isEmpty()
                ? shortest.stream().map(millis -> millis + " ms").collect(Collectors.joining(", "))
                : String.join("; ", failed);
        report.add(result(ipv4, from, names, failed.isEmpty(), seen), each);
    }

    private Result result(boolean ipv4, Endpoint from, String to, boolean passed, String seen) {
        return new Result(
                ipv4 ? "ping, IPv4 and IPv6" : "ping, IPv6",
                from.workload().name(),
                to,
                ping ? "ping" : "JDK ICMP echo",
                passed ? Verdict.HELD : Verdict.FAILED,
                seen);
    }

    /**
     * Returns whether the kernel answers IPv4 pings. The check sends 20 echo requests to the loopback address from each
     * CPU. After hours of network tests, a kernel has been seen to stop answering pings on some or all CPUs
     * (docs/adr/0009). In that case, a failed ping does not indicate a problem in the overlay.
     */
    private boolean kernelAnswersIpv4(Topology.Workload workload, DemoReport report) throws IOException {
        if (!ping) {
            return true;
        }
        if (answersIpv4 == null) {
            var toItself = Tools.has("taskset")
                    ? List.of("sh", "-c", PING_LOOPBACK_PER_CPU)
                    : List.of(PING_LOOPBACK.split(" "));
            var outcome = programs.run(TIMEOUT, namespaces.inside(workload.namespace(), toItself));
            answersIpv4 = outcome.succeeded();
            if (!answersIpv4) {
                report.add(new Result(
                        "ping, IPv4",
                        "all",
                        "all",
                        "ping",
                        Verdict.SKIPPED,
                        "even a ping to 127.0.0.1, which does not use the overlay, fails here: " + outcome.lastLine()));
            }
        }
        return answersIpv4;
    }

    /** Pings all addresses in parallel, because each ping process spends most of its time waiting. */
    private Map<String, Echo> byPing(Endpoint from, List<Endpoint> others, boolean ipv4) throws IOException {
        var running = new LinkedHashMap<String, Task<Echo>>();
        for (var to : others) {
            for (String address : ipv4 ? List.of(to.address(), to.address6()) : List.of(to.address6())) {
                running.put(address, Task.start(() -> byPing(from.workload(), address)));
            }
        }
        var echoes = new LinkedHashMap<String, Echo>();
        for (var entry : running.entrySet()) {
            echoes.put(entry.getKey(), entry.getValue().result());
        }
        return echoes;
    }

    private Echo byPing(Topology.Workload from, String address) throws IOException {
        var outcome = programs.run(
                TIMEOUT,
                namespaces.inside(
                        from.namespace(),
                        List.of("ping", "-n", "-c", Integer.toString(REQUESTS), "-i", "0.2", "-w", "3", address)));
        var shortest = MIN_RTT.matcher(outcome.output());
        return new Echo(answers(outcome.output()), shortest.find() ? Double.parseDouble(shortest.group(1)) : 0);
    }

    /**
     * Returns how many of the first {@code REQUESTS} echo requests were answered, by counting the reply lines. The
     * summary that ping prints is unreliable: without -w, ping waits only twice the longest round-trip time for the
     * last reply; with -w, it sends extra requests while replies are in flight.
     */
    private static int answers(String output) {
        var numbers = REPLY.matcher(output)
                .results()
                .map(answer -> Integer.parseInt(answer.group(1)))
                .collect(Collectors.toSet());
        int first = numbers.contains(0) ? 0 : 1;
        return (int) IntStream.range(first, first + REQUESTS)
                .filter(numbers::contains)
                .count();
    }

    private Map<String, Echo> byJdk(Endpoint from, List<Endpoint> others) throws IOException {
        var addresses = new ArrayList<String>();
        for (var to : others) {
            addresses.add(to.address());
            addresses.add(to.address6());
        }
        var command = Jvm.program(JdkPing.class, addresses.toArray(String[]::new));
        var outcome = programs.run(TIMEOUT, namespaces.inside(from.workload().namespace(), command));
        var echoes = new LinkedHashMap<String, Echo>();
        var lines = JDK_LINE.matcher(outcome.output());
        while (lines.find()) {
            echoes.put(lines.group(1), new Echo(Integer.parseInt(lines.group(2)), Double.parseDouble(lines.group(3))));
        }
        return echoes;
    }
}
