package io.dunlin.cli.demo;

import io.dunlin.cli.demo.DemoReport.Result;
import io.dunlin.cli.demo.DemoReport.Verdict;
import io.dunlin.cli.demo.Topology.Workload;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.NodesReply;
import io.dunlin.daemon.api.request.MemberRequests.ListNodes;
import io.dunlin.daemon.text.SwarmText;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

/**
 * Checks Raft leader failover by killing the leader under load. Traffic must continue, another manager must be elected,
 * and the killed node must rejoin after a restart.
 */
record LeaderCheck(Topology topology, HostNodes nodes, SwarmSetup swarm, Console console, DemoReport report) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final String LEADER = "leader";

    /**
     * Kills the leader's node, checks the failover, and restarts the node.
     *
     * @param service the check that continuously sends requests to a service with one backend on each manager
     * @param transfer a file transfer between two workers that is still running when the leader is killed
     */
    void run(ServiceCheck service, Callable<Result> transfer) throws IOException {
        Workload leader = manager(LEADER, topology.managers());
        var others = new ArrayList<>(topology.managers());
        others.remove(leader);
        String next = others.getFirst().host();
        String change = "network create --attachable later";

        var transferring = Task.start(transfer);
        var changing = new ArrayList<Task<Duration>>();
        service.checkFailover(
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
                "network created by the new leader",
                next,
                made,
                "after the kill; " + manager(LEADER, others).host() + " is the leader");

        long start = System.nanoTime();
        nodes.start(leader);
        swarm.attach(leader);
        manager("reachable", List.of(leader));
        add(
                leader.host() + " is a manager again",
                leader.host(),
                Duration.ofNanos(System.nanoTime() - start),
                "after restart");
        var _ = swarm.reachable();
        service.checkRecovery(leader, topology.managers(), report);
    }

    private void add(String check, String from, Duration took, String since) {
        String seen = String.format(Locale.ROOT, "%.1f s %s", took.toMillis() / 1e3, since);
        report.add(new Result(check, from, "swarm", "overlay-node", Verdict.HELD, seen));
    }

    /**
     * Waits until one of the given managers has the given manager status, such as {@code leader}, and returns it. The
     * status is polled from the last manager in the list.
     *
     * @throws IOException if no manager has the status within 30 seconds
     */
    private Workload manager(String status, List<Workload> managers) throws IOException {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (System.nanoTime() - end < 0) {
            var found = nodes(managers.getLast().host()).nodes().stream()
                    .filter(node -> node.managerStatus().equals(status))
                    .flatMap(
                            node -> managers.stream().filter(each -> each.host().equals(node.name())))
                    .findFirst();
            if (found.isPresent()) {
                return found.get();
            }
            PeerReadiness.pause(POLL_INTERVAL);
        }
        throw new IOException("after " + TIMEOUT.toSeconds() + " s no manager has the status " + status + ": "
                + SwarmText.nodes(nodes(managers.getLast().host())));
    }

    private NodesReply nodes(String host) throws IOException {
        try (var node = ControlClient.connect(nodes.control(host))) {
            return node.sendAndWait(new ListNodes(null));
        }
    }
}
