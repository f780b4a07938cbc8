package io.dunlin.cli.demo;

import io.dunlin.cli.demo.DemoReport.Result;
import io.dunlin.cli.demo.DemoReport.Verdict;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.request.ServiceRequests.InspectService;
import io.dunlin.daemon.text.ServiceText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Checks load balancing by sending HTTP requests from a workload to a service name. The backends must respond in
 * round-robin order. After a backend's node is killed, no new request may fail.
 */
final class ServiceCheck {
    static final int HTTP_PORT = 80;

    /** The service's published port on every host. */
    static final int PUBLISHED = 8080;

    private static final int REQUESTS = 10;
    /** The number of requests to send before the leader's node is killed: one per backend. */
    private static final int REQUESTS_BEFORE_KILL = 3;

    /** The request timeout during the failover check, in seconds. A request that times out counts as lost. */
    private static final String FAILOVER_TIMEOUT = "2";

    /**
     * The default request timeout, in seconds. It is long enough for a web server that is still warming up on a busy
     * machine.
     */
    private static final String REQUEST_TIMEOUT = "10";

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final String URL = "http://" + Topology.SERVICE + "/";
    private static final String CURL = "curl";

    private final Programs programs;
    private final Namespaces namespaces;
    private final Topology.Workload client;
    private final Path control;
    private final boolean curl = Tools.has(CURL);

    /**
     * One request and its outcome.
     *
     * @param answer the name of the backend that responded, or empty if none did
     */
    private record Request(long beganNanos, String answer) {
        boolean isLost() {
            return answer.isEmpty();
        }
    }

    /**
     * Creates the check.
     *
     * @param client the workload that sends the requests
     * @param control the control socket of the client's node
     */
    ServiceCheck(Programs programs, Namespaces namespaces, Topology.Workload client, Path control) {
        this.programs = programs;
        this.namespaces = namespaces;
        this.client = client;
        this.control = control;
    }

    /** Checks that ten sequential requests are distributed round-robin. */
    void checkRoundRobin(List<Topology.Workload> backends, DemoReport report) throws IOException {
        await(backends.size() + " healthy backends", service -> ServiceText.healthy(service) == backends.size());
        var answers = new ArrayList<String>();
        for (int i = 0; i < REQUESTS; i++) {
            answers.add(request(REQUEST_TIMEOUT).answer());
        }
        add(report, "ten requests, round-robin", isRoundRobin(answers, names(backends)), text(answers));
    }

    /** Sends an HTTP request to the published port of every node, from a host outside the swarm. */
    void checkPublishedPort(Topology.Workload outside, List<Topology.Workload> hosts, DemoReport report)
            throws IOException {
        var answers = new ArrayList<String>();
        for (Topology.Workload host : hosts) {
            answers.add(request(outside, "http://" + host.vtep() + ":" + PUBLISHED + "/", REQUEST_TIMEOUT));
        }
        report.add(new Result(
                "port " + PUBLISHED + " of each host, from outside",
                outside.host(),
                "all nodes",
                program(),
                answers.stream().anyMatch(String::isEmpty) ? Verdict.FAILED : Verdict.HELD,
                text(answers)));
    }

    /**
     * Sends requests continuously while the leader's node is killed.
     *
     * @param kill the action that kills the node
     * @param victim the backend on the killed node
     * @param others the surviving backends
     */
    void checkFailover(Runnable kill, Topology.Workload victim, List<Topology.Workload> others, DemoReport report)
            throws IOException {
        var requests = new LinkedBlockingQueue<Request>();
        var requester = Thread.ofVirtual().start(() -> requestContinuously(requests));
        try {
            var before = new ArrayList<Request>();
            while (before.size() < REQUESTS_BEFORE_KILL) {
                before.add(next(requests));
            }
            kill.run();
            long killed = System.nanoTime();
            await(
                    victim.name() + " to become unhealthy",
                    service -> service.backends().stream()
                            .anyMatch(backend -> backend.name().equals(victim.name())
                                    && backend.state().equals("unhealthy")));
            long found = System.nanoTime();
            var meanwhile = new ArrayList<Request>();
            var after = new ArrayList<Request>();
            while (after.size() < REQUESTS) {
                var request = next(requests);
                (request.beganNanos() - found < 0 ? meanwhile : after).add(request);
            }
            // A request that the victim had already accepted dies with it.
            meanwhile.removeIf(request -> request.beganNanos() - killed < 0);
            var answers = after.stream().map(Request::answer).toList();
            boolean isBalanced = isRoundRobin(answers, names(others));
            add(
                    report,
                    "kill -9 of " + victim.host() + "'s node, the leader",
                    lost(before) == 0 && lost(meanwhile) == 0 && isBalanced,
                    String.format(
                            Locale.ROOT,
                            "detected after %.1f s: %d of %d requests lost until then, %d of %d afterwards: %s",
                            (found - killed) / 1e9,
                            lost(meanwhile),
                            meanwhile.size(),
                            lost(after),
                            after.size(),
                            isBalanced ? text(answers.subList(0, others.size())) + " in turn" : text(answers)));
        } finally {
            requester.interrupt();
        }
    }

    /** Checks that a restarted node's backend rejoins the round-robin rotation. */
    void checkRecovery(Topology.Workload returned, List<Topology.Workload> backends, DemoReport report)
            throws IOException {
        long began = System.nanoTime();
        await(returned.name() + " to become healthy", service -> ServiceText.healthy(service) == backends.size());
        long millis = Duration.ofNanos(System.nanoTime() - began).toMillis();
        var answers = new ArrayList<String>();
        for (int i = 0; i < backends.size(); i++) {
            answers.add(request(REQUEST_TIMEOUT).answer());
        }
        add(
                report,
                returned.host() + "'s node restarted",
                isRoundRobin(answers, names(backends)),
                "healthy " + millis + " ms after rejoining: " + text(answers));
    }

    private void requestContinuously(BlockingQueue<Request> requests) {
        try {
            while (true) {
                requests.add(request(FAILOVER_TIMEOUT));
            }
        } catch (IOException e) {
            // the thread was interrupted, or the demo is shutting down
        }
    }

    private static Request next(BlockingQueue<Request> requests) throws IOException {
        try {
            var request = requests.poll(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            if (request == null) {
                throw new IOException("no request to " + URL + " completed within " + TIMEOUT.toSeconds() + " s");
            }
            return request;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private Request request(String timeout) throws IOException {
        long began = System.nanoTime();
        return new Request(began, request(client, URL, timeout));
    }

    /** Returns the response body, or an empty string if the request failed. */
    private String request(Topology.Workload from, String url, String timeout) throws IOException {
        // Force IPv4: each IP version has its own round-robin order, and curl falls back to the other version if the
        // first is slow.
        List<String> fetch = curl
                ? List.of(CURL, "-4", "-sS", "--noproxy", "*", "--max-time", timeout, url)
                : Jvm.program(JdkFetch.class, url, timeout);
        var outcome = programs.run(TIMEOUT, namespaces.inside(from.namespace(), fetch));
        return outcome.succeeded() ? outcome.output().strip() : "";
    }

    private String program() {
        return (curl ? CURL : "JDK HTTP client") + ", jdk.httpserver";
    }

    private void await(String what, Predicate<ServicesReply.Service> condition) throws IOException {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            var service = inspect();
            if (condition.test(service)) {
                return;
            }
            if (System.nanoTime() - end > 0) {
                throw new IOException("timed out after " + TIMEOUT.toSeconds() + " s waiting for " + what + "; "
                        + ServiceText.summary(service));
            }
            PeerReadiness.pause(POLL_INTERVAL);
        }
    }

    private ServicesReply.Service inspect() throws IOException {
        try (var node = ControlClient.connect(control)) {
            return node.send(new InspectService(Topology.BACKEND, Topology.SERVICE))
                    .services()
                    .getFirst();
        }
    }

    private static long lost(List<Request> requests) {
        return requests.stream().filter(Request::isLost).count();
    }

    private static Set<String> names(List<Topology.Workload> workloads) {
        return workloads.stream().map(Topology.Workload::name).collect(Collectors.toSet());
    }

    /** Returns whether every backend answers once per round, in the same order in each round. */
    private static boolean isRoundRobin(List<String> answers, Set<String> names) {
        int round = names.size();
        return new HashSet<>(answers.subList(0, round)).equals(names)
                && answers.subList(round, answers.size()).equals(answers.subList(0, answers.size() - round));
    }

    private static String text(List<String> answers) {
        return answers.stream()
                .map(answer -> answer.isEmpty() ? "none" : answer)
                .collect(Collectors.joining(" "));
    }

    private void add(DemoReport report, String check, boolean passed, String seen) {
        report.add(new Result(check, client.name(), URL, program(), passed ? Verdict.HELD : Verdict.FAILED, seen));
    }
}
