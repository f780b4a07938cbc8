package io.dunlin.node.diagnosis.explain;

import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.lb.Backend;
import io.dunlin.node.Explanation.Stage;
import io.dunlin.node.Explanation.Status;
import io.dunlin.node.Explanation.Verdict;
import io.dunlin.node.PeerStatus;
import io.dunlin.node.RefusedException;
import io.dunlin.node.RefusedException.Reason;
import io.dunlin.node.diagnosis.explain.BackendAnswer.Listener;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Follows traffic from a local endpoint to a service or to other endpoints, from the virtual IP on. */
record ServiceCheck(NodeView node, LocalEndpoint source, Report report) {
    /** The number of backends that are checked. A node answers this many queries of one sender at a time. */
    private static final int MAX_FLOWS = 8;

    void toVirtualIp(ServiceState service, IpAddress vip, Port port) throws InterruptedException {
        Port target = service.targetOf(port).orElse(null);
        if (target == null) {
            report.fail(
                    Stage.VIRTUAL_IP,
                    service.whyNotOffered(port),
                    "use one of those ports, or remove the service and create it again with \"--port " + port
                            + "\" added to its options");
            return;
        }
        report.ok(Stage.VIRTUAL_IP, vip + " of service " + service.name() + " forwards to port " + target);
        List<Backend> serving = service.serving(target);
        List<Backend> local = serving.stream()
                .filter(backend ->
                        service.service().prefersLocal() && backend.node().equals(node.name()))
                .toList();
        List<Flow> flows = addBackends(service, local.isEmpty() ? serving : local, vip, target);
        if (flows.size() == 1) {
            follow(flows, _ -> vip, port);
        } else if (!flows.isEmpty()) {
            followAll(flows, vip, port);
        }
    }

    /** Follows the traffic that goes straight to some of a service's backends. */
    void toBackends(ServiceState service, List<Backend> backends, Port port) throws InterruptedException {
        List<IpAddress> own = source.spec().addresses();
        IpAddress like = own.stream()
                .filter(address -> addressesOf(backends, address).findAny().isPresent())
                .findFirst()
                .orElse(own.getFirst());
        follow(addBackends(service, backends, like, port), Flow::address, port);
    }

    /** Follows the traffic to endpoints of any kind. */
    void toAddresses(List<IpAddress> addresses, Port port) throws InterruptedException {
        List<Flow> flows = flowsTo(addresses.stream(), port);
        if (flows.isEmpty()) {
            report.fail(
                    Stage.BACKENDS,
                    "no endpoint or service in network " + source.network().name() + " has the address "
                            + addresses.getFirst(),
                    "use a name, because addresses change; \"overlay-node status\" lists them");
        }
        follow(flows, Flow::address, port);
    }

    /** Reports the backends, and returns the flows to check. There are none if the stage has failed. */
    private List<Flow> addBackends(ServiceState service, List<Backend> serving, IpAddress like, Port port)
            throws InterruptedException {
        List<Flow> flows = flowsTo(addressesOf(serving, like), port);
        if (serving.isEmpty()) {
            addUnserved(service, like, port);
        } else if (flows.isEmpty()) {
            report.fail(
                    Stage.BACKENDS,
                    "no backend of service " + service.name() + " has an " + (like.isIpv4() ? "IPv4" : "IPv6")
                            + " address",
                    "give the backends an address in each subnet");
        } else {
            boolean hasUnhealthy = service.service().backends().stream().anyMatch(service::isUnhealthy);
            String avoided = describeAvoided(service, port);
            report.add(
                    Stage.BACKENDS,
                    hasUnhealthy || !avoided.isEmpty() ? Status.WARNING : Status.OK,
                    service.countBackends() + avoided + "; checking "
                            + (flows.size() == 1 ? flows.getFirst().backend() : flows.size() + " of them"));
        }
        return flows;
    }

    private String describeAvoided(ServiceState service, Port port) {
        return node.avoided(source.vni(), service.name()).entrySet().stream()
                .flatMap(backend -> backend.getValue().stream()
                        .filter(avoided -> port.isTcp() && avoided.port() == port.number())
                        .map(avoided ->
                                "; the virtual IP avoids " + backend.getKey().name() + " on " + avoided))
                .sorted()
                .limit(MAX_FLOWS)
                .collect(Collectors.joining());
    }

    /** Reports a service that has no backend for the port. The reason is often at a backend's listener. */
    private void addUnserved(ServiceState service, IpAddress like, Port port) throws InterruptedException {
        String name = service.name();
        String network = source.networkOption();
        List<Backend> all = service.service().backends();
        String cause = service.whyUnserved(port);
        if (all.isEmpty()) {
            report.fail(
                    Stage.BACKENDS,
                    cause,
                    "\"overlay-node service ps " + name + network
                            + "\" shows why tasks do not run. To add a backend, run"
                            + " \"overlay-node service scale " + name + "=1" + network
                            + "\", or attach an endpoint with --service "
                            + name);
            return;
        }
        List<Backend> live = all.stream().filter(each -> !isDown(each.node())).toList();
        if (live.isEmpty()) {
            String down = all.getFirst().node();
            Explainer.failOnPeer(
                    node,
                    report,
                    Stage.BACKENDS,
                    cause + ", because node " + down + " is down",
                    Explainer.restart(down));
            return;
        }
        cause += " (" + service.countBackends() + ")";
        Backend sample = live.stream()
                .filter(each -> each.state() != Backend.State.DRAINING)
                .findFirst()
                .orElse(null);
        if (sample == null) {
            report.fail(
                    Stage.BACKENDS,
                    cause,
                    "on node " + live.getFirst().node()
                            + ", \"status\" shows whether the application is ready. If an operator has drained it, run there: overlay-node service drain "
                            + name + " " + live.getFirst().name() + " --resume" + network);
            return;
        }
        report.add(Stage.BACKENDS, Status.FAILED, cause);
        for (Flow flow : flowsTo(addressesOf(List.of(sample), like), port)) {
            Reply<BackendAnswer> reply = flow.ask(node, Reply.TIMEOUT);
            BackendAnswer answer = reply.answer();
            // An unhealthy program has often stopped listening, but that is a symptom.
            boolean explains = answer != null
                    && answer.listener() != Listener.UNKNOWN
                    && (answer.listener() != Listener.NONE || !service.isUnhealthy(sample));
            if (explains) {
                new BackendStages(node, flow, reply, false).addTo(report);
            }
        }
        report.conclude(
                Verdict.UNREACHABLE,
                cause,
                "\"status\" on node " + sample.node() + " or, in a swarm, \"overlay-node service ps " + name + network
                        + "\" and \"overlay-node service logs " + name + network
                        + "\" show why the backends are not ready");
    }

    private boolean isDown(String peer) {
        return node.nodes()
                .find(peer)
                .filter(status -> status.state() == PeerStatus.State.FAILED)
                .isPresent();
    }

    private static Stream<IpAddress> addressesOf(List<Backend> backends, IpAddress like) {
        return backends.stream().flatMap(backend -> Stream.ofNullable(backend.address(like.isIpv4())));
    }

    /** Returns the flows to a limited number of the addresses, which cover as many nodes as possible. */
    private List<Flow> flowsTo(Stream<IpAddress> addresses, Port port) {
        Identity client = node.identity(source.vni(), source.spec().addresses().getFirst())
                .orElseThrow(() -> new RefusedException(
                        Reason.CLOSED, "endpoint \"" + source.spec().name() + "\" is closed"));
        var nodes = new HashSet<String>();
        var first = new ArrayList<Flow>();
        var further = new ArrayList<Flow>();
        addresses.forEach(address -> node.identity(source.vni(), address)
                .ifPresent(backend -> (nodes.add(backend.node()) ? first : further)
                        .add(new Flow(source, client, backend, address, port))));
        return Stream.concat(first.stream(), further.stream()).limit(MAX_FLOWS).toList();
    }

    /** Connects to each backend, because one connection to the virtual IP reaches only one, and then to that too. */
    private void followAll(List<Flow> flows, IpAddress vip, Port port) throws InterruptedException {
        follow(flows, Flow::address, flows.getFirst().port());
        if (!report.hasFailed()) {
            Attempt attempt = Attempt.from(node, source, vip, port, Attempt.timeoutOf(port));
            if (attempt.hasFailed(port) && report.severity() == 0) {
                report.fail(
                        Stage.CONNECTION,
                        attempt.describe(vip, port) + ", although the checked backends are reachable",
                        "check the other backends by name; \"overlay-node service inspect\" lists them");
            }
        }
    }

    /** Checks the flows at the same time, and reports the worst. */
    private void follow(List<Flow> flows, Function<Flow, IpAddress> dialed, Port port) throws InterruptedException {
        var results = new ArrayList<Report>();
        try (ExecutorService threads = BlockingThreads.executor()) {
            var paths = new HashMap<String, Future<PathCheck>>();
            var checks = new ArrayList<Future<Report>>();
            for (Flow flow : flows) {
                String peer = flow.backend().node();
                if (!flow.isStatic() && !peer.equals(node.name()) && !paths.containsKey(peer)) {
                    paths.put(peer, threads.submit(() -> PathCheck.run(node, peer, source.maxPacket())));
                }
                Future<PathCheck> path = paths.get(peer);
                checks.add(
                        threads.submit(() -> new FlowCheck(node, flow).run(dialed.apply(flow), port, path, threads)));
            }
            for (Future<Report> check : checks) {
                results.add(Futures.resultOf(check));
            }
        }
        long failed = results.stream().filter(Report::hasFailed).count();
        String share = failed == 0 || failed == results.size()
                ? ""
                : " (" + failed + " of " + results.size() + " checked backends)";
        results.stream().max(Comparator.comparingInt(Report::severity)).ifPresent(worst -> report.append(worst, share));
    }
}
