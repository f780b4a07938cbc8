package io.dunlin.cli.demo;

import io.dunlin.cli.demo.DemoReport.Result;
import io.dunlin.cli.demo.DemoReport.Verdict;
import io.dunlin.cli.demo.Topology.Workload;
import io.dunlin.cli.output.SwarmText;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.NodesReply;
import io.dunlin.daemon.api.request.MemberRequests.ListNodes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

/** The leading manager's node is killed while workloads talk: the traffic goes on, another manager leads, and the killed one comes back. */
final class LeaderCheck {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration BETWEEN = Duration.ofMillis(100);
    private static final String LEADER = "leader";

    private final Topology topology;
    private final HostNodes nodes;
    private final SwarmSetup swarm;
    private final Console console;
    private final DemoReport report;

    LeaderCheck(Topology topology, HostNodes nodes, SwarmSetup swarm, Console console, DemoReport report) {
        this.topology = topology;
        this.nodes = nodes;
        this.swarm = swarm;
        this.console = console;
        this.report = report;
    }

    /**
     * Kills the leader, and starts it again.
     *
     * @param service gets requests all the time; each manager has a backend of it
     * @param transfer something between two workers that takes longer than the kill
     */
    void run(ServiceCheck service, Callable<Result> transfer) throws IOException {
        Workload leader = manager(LEADER, topology.managers());
        var others = new ArrayList<>(topology.managers());
        others.remove(leader);
        String next = others.getFirst().host();
        String change = "network create --attachable later";

        var transferring = Task.start(transfer);
        var changing = new ArrayList<Task<Duration>>();
        service.outlives(
                () -> {
                    nodes.kill(leader.host());
                    long killed = System.nanoTime();
                    changing.add(Task.start(() -> {
                        console.run(next, change);
                        return Duration.ofNanos(System.nanoTime() - killed);
                    }));
                },
                leader,
                others,
                report);
        report.add(transferring.result());
        console.show(next, change);
        Duration made = changing.getFirst().result();
        add(
                "a network made by the next leader",
                next,
                made,
                "after the kill; " + manager(LEADER, others).host() + " leads");

        long began = System.nanoTime();
        nodes.start(leader);
        swarm.attach(leader);
        manager("reachable", List.of(leader));
        add(
                leader.host() + " is a manager again",
                leader.host(),
                Duration.ofNanos(System.nanoTime() - began),
                "after its start");
        var _ = swarm.reachable();
        service.takesBack(leader, topology.managers(), report);
    }

    private void add(String check, String from, Duration took, String since) {
        String seen = String.format(Locale.ROOT, "%.1f s %s", took.toMillis() / 1e3, since);
        report.add(new Result(check, from, "swarm", "overlay-node", Verdict.HELD, seen));
    }

    /**
     * Waits until one of these managers has a status, as the last of these sees it.
     *
     * @throws IOException if none has it within half a minute
     */
    private Workload manager(String status, List<Workload> managers) throws IOException {
        long end = System.nanoTime() + LIMIT.toNanos();
        while (System.nanoTime() - end < 0) {
            var found = nodes(managers.getLast().host()).nodes().stream()
                    .filter(node -> node.managerStatus().equals(status))
                    .flatMap(
                            node -> managers.stream().filter(each -> each.host().equals(node.name())))
                    .findFirst();
            if (found.isPresent()) {
                return found.get();
            }
            Acquaintance.pause(BETWEEN);
        }
        throw new IOException("after " + LIMIT.toSeconds() + " s no manager is a " + status + " one: "
                + SwarmText.nodes(nodes(managers.getLast().host())));
    }

    private NodesReply nodes(String host) throws IOException {
        try (var node = ControlClient.connect(nodes.control(host))) {
            return node.sendAndWait(new ListNodes(null));
        }
    }
}
