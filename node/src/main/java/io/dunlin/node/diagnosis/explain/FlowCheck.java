package io.dunlin.node.diagnosis.explain;

import io.dunlin.node.Explanation.Stage;
import io.dunlin.node.Explanation.Status;
import io.dunlin.node.Explanation.Verdict;
import io.dunlin.node.PathStatus;
import io.dunlin.node.PeerPath;
import io.dunlin.node.PeerStatus;
import io.dunlin.node.diagnosis.explain.Attempt.Outcome;
import io.dunlin.node.diagnosis.explain.BackendAnswer.Access;
import io.dunlin.node.diagnosis.explain.BackendAnswer.Listener;
import io.dunlin.node.state.security.KeyPolicy;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Follows a flow from this node to one backend. Three things happen at the same time:
 * <ul>
 *   <li>A real {@link Attempt} shows whether the flow works.
 *   <li>A {@link PathCheck} shows whether packets of any size reach the backend's node.
 *   <li>That node says what its rules decide, and what listens.
 * </ul>
 *
 * <p>Probes are not encrypted. If they get through and the attempt does not, the counters of both nodes show
 * whether the keys are at fault. Not thread-safe.
 */
final class FlowCheck {
    /** How long the attempt waits for the answer, whose counters should precede it. */
    private static final Duration HEAD_START = Duration.ofMillis(500);

    private static final Duration SECOND_QUERY_TIMEOUT = Duration.ofSeconds(1);

    private final NodeView node;
    private final Flow flow;
    private final String peer;
    private final Report report = new Report();

    FlowCheck(NodeView node, Flow flow) {
        this.node = node;
        this.flow = flow;
        this.peer = flow.backend().node();
    }

    /**
     * Runs the check.
     *
     * @param to the address to connect to, which may be a virtual IP
     * @param probing the check of the path, or null if the backend is on this node or a static remote
     */
    Report run(IpAddress to, Port port, @Nullable Future<PathCheck> probing, ExecutorService threads)
            throws InterruptedException {
        EspCounts before = node.espCounts(peer);
        Future<Reply<BackendAnswer>> asking = threads.submit(() -> flow.ask(node, Reply.TIMEOUT));
        Futures.awaitUpTo(asking, HEAD_START);
        Attempt attempt = Attempt.from(node, flow.source(), to, port, Attempt.timeoutOf(port));
        Attempt roundTrip = needsRoundTrip(attempt) ? roundTrip() : attempt;
        PathCheck path = probing == null ? null : Futures.resultOf(probing);
        Reply<BackendAnswer> reply = Futures.resultOf(asking);
        if (!reply.hasResponded() && path != null) {
            if (path.isAnswered() || roundTrip.isAccepted()) {
                reply = new Reply<>(null, false, "node " + peer + " has not answered the query in time");
            } else {
                // A refusal is no sign of life, because this node itself refuses once it notices that the peer is down.
                roundTrip = Attempt.SKIPPED;
            }
        }

        addPath(path, roundTrip, reply);
        addKeys(roundTrip, reply, before);
        var backend = new BackendStages(node, flow, reply, attempt.isAccepted());
        backend.addTo(report);
        addConnection(attempt, attempt.describe(to, port), backend);
        if (!attempt.isAccepted() && !isDelivered(attempt, roundTrip, path, reply)) {
            report.doubt(
                    attempt.outcome() == Outcome.SKIPPED
                            ? attempt.describe(to, port)
                            : "no fault was found, but it is not known whether the datagram has arrived",
                    "send real traffic, and watch it with \"overlay-node trace\" on the backend's host");
        }
        return report;
    }

    private boolean isLocal() {
        return peer.equals(node.name());
    }

    private boolean isEncrypted() {
        return !isLocal()
                && (flow.source().network().isEncrypted()
                        || node.paths()
                                .find(peer)
                                .filter(path -> path.kind() != PathStatus.Kind.DIRECT)
                                .isPresent());
    }

    private boolean needsRoundTrip(Attempt attempt) {
        return !flow.port().isTcp() && attempt.outcome() == Outcome.SILENT && isEncrypted();
    }

    /** A datagram without a reply says nothing about the keys. A SYN is answered whether or not it is welcome. */
    private Attempt roundTrip() {
        var port = new Port(IpProtocol.TCP, flow.port().number());
        return Attempt.from(node, flow.source(), flow.address(), port, Attempt.TCP_TIMEOUT.minus(Attempt.UDP_TIMEOUT));
    }

    /** Returns whether every stage that an unanswered datagram passes has been seen to work. */
    private boolean isDelivered(
            Attempt attempt, Attempt roundTrip, @Nullable PathCheck path, Reply<BackendAnswer> reply) {
        BackendAnswer answer = reply.answer();
        return attempt.outcome() == Outcome.SILENT
                && (isLocal() || roundTrip.isAnswered() || (!isEncrypted() && path != null && path.isAnswered()))
                && answer != null
                && answer.listener() == Listener.LISTENING;
    }

    private void addPath(@Nullable PathCheck path, Attempt roundTrip, Reply<BackendAnswer> reply) {
        if (path == null) {
            if (isLocal()) {
                report.ok(Stage.PATH, flow.backend().endpoint() + " is on this node");
            } else {
                report.unchecked(Stage.PATH, "a static remote cannot be probed");
            }
        } else if (!path.isAnswered()) {
            if (roundTrip.isAnswered()) {
                report.unchecked(Stage.PATH, "node " + peer + " carries traffic, but did not respond to probes");
            } else {
                addSilentPath(path, reply);
            }
        } else if (path.isTooNarrow()) {
            report.fail(
                    Stage.PATH,
                    "the path MTU to node " + peer + " is too small: packets of " + path.sent()
                            + " bytes are lost, and "
                            + (path.arrived() == 0 ? "only the smallest" : "those of " + path.arrived()) + " arrive",
                    "raise the MTU between the hosts; \"tracepath\" finds the narrow link. Otherwise, large transfers"
                            + " stall until this node has adapted, which takes about a minute");
        } else if (path.isReduced(flow.source().maxPacket())) {
            report.add(Stage.PATH, Status.WARNING, path.describe() + ", and the node has adapted to this small MTU");
        } else if (path.isDetour()) {
            report.add(
                    Stage.PATH,
                    Status.WARNING,
                    path.describe() + "; if \"overlay-node ping --until-direct " + peer + "\" finds no faster path,"
                            + " allow UDP between the nodes' data-path ports");
        } else {
            report.ok(Stage.PATH, path.describe());
        }
    }

    private void addSilentPath(PathCheck check, Reply<BackendAnswer> reply) {
        PeerStatus status = node.nodes().find(peer).orElse(null);
        PathStatus path = check.path();
        InetSocketAddress address = path == null || path.kind() != PathStatus.Kind.DIRECT ? null : path.address();
        boolean isUp = reply.hasResponded()
                || (status != null
                        && status.state() == PeerStatus.State.ALIVE
                        && status.path().state() == PeerPath.State.BLOCKED);
        if (!isUp) {
            boolean hasFailed = status == null || status.state() == PeerStatus.State.FAILED;
            Explainer.failOnPeer(
                    node,
                    report,
                    Stage.PATH,
                    "node " + peer + " is down"
                            + (hasFailed ? "" : " or cut off: it answers neither probes nor queries"),
                    Explainer.restart(peer));
        } else if (address == null) {
            Explainer.failOnPeer(
                    node,
                    report,
                    Stage.PATH,
                    "node " + peer + " is up, but no path through NAT carries traffic to it",
                    "run \"overlay-node netcheck\" on both nodes; allow UDP between them, or turn on relaying on a"
                            + " member that both reach");
        } else {
            report.fail(
                    Stage.PATH,
                    "node " + peer + " is up, but UDP to or from " + check.firstHop() + " is blocked",
                    "allow inbound UDP to port " + address.getPort() + " on " + peer + " and to port "
                            + node.dataPathPort() + " on " + node.name()
                            + ", in all firewalls on and between the hosts");
        }
    }

    private void addKeys(Attempt roundTrip, Reply<BackendAnswer> reply, EspCounts before) throws InterruptedException {
        if (!isEncrypted()) {
            report.ok(Stage.KEYS, isLocal() ? "none are needed within a node" : "the network is not encrypted");
        } else if (roundTrip.isAnswered()) {
            report.ok(Stage.KEYS, "encrypted packets pass in both directions");
        } else if (node.runsPlaintext(peer, flow.source().network().name())) {
            report.fail(Stage.KEYS, KeyPolicy.plaintextPeer(peer), KeyPolicy.PLAINTEXT_PEER_REMEDY);
        } else if (report.hasFailed() || roundTrip.outcome() != Outcome.SILENT) {
            report.unchecked(Stage.KEYS, "no encrypted packet has made the round trip");
        } else {
            addLostRoundTrip(farCountsSince(reply), node.espCounts(peer).since(before));
        }
    }

    private void addLostRoundTrip(EspCounts far, EspCounts own) {
        if (far.hasRejected(own)) {
            failKeys(peer);
        } else if (own.hasRejected(far) || (own.dropped() != 0 && own.sent() == 0)) {
            failKeys(node.name());
        } else {
            report.unchecked(
                    Stage.KEYS, "no encrypted packet has made the round trip, but none was seen to be rejected");
        }
    }

    /** Returns what the backend's node has counted since its first answer. */
    private EspCounts farCountsSince(Reply<BackendAnswer> first) throws InterruptedException {
        BackendAnswer before = first.answer();
        BackendAnswer after =
                before == null ? null : flow.ask(node, SECOND_QUERY_TIMEOUT).answer();
        return before == null || after == null ? EspCounts.NONE : after.counts().since(before.counts());
    }

    private void failKeys(String dropping) {
        report.fail(
                Stage.KEYS,
                "node " + dropping + " drops the packets, because a key is wrong or missing",
                "\"overlay-node stats\" on " + dropping + " shows the reason. Make static associations match on both"
                        + " sides; otherwise "
                        + (node.hasKeysWith(peer)
                                ? "run \"overlay-node keys rotate\""
                                : "look for a refused key exchange in the logs, and check that gossip has a key"));
    }

    private void addConnection(Attempt attempt, String detail, BackendStages backend) {
        if (!attempt.hasFailed(flow.port())) {
            report.add(Stage.CONNECTION, attempt.isAccepted() ? Status.OK : Status.UNCHECKED, detail);
            return;
        }
        BackendAnswer answer = backend.reply().answer();
        if (answer != null && answer.access() == Access.DENIED) {
            // The rule stage has already drawn the conclusion.
            report.add(Stage.CONNECTION, report.hasFailed() ? Status.FAILED : Status.UNCHECKED, detail);
            return;
        }
        report.add(Stage.CONNECTION, Status.FAILED, detail);
        String name = flow.backend().endpoint();
        if (answer == null && attempt.outcome() != Outcome.SILENT && backend.expectsDenial()) {
            conclude(backend.denial() + ", according to this node's copy of the rules", backend.grant());
        } else if (attempt.outcome() == Outcome.ERROR) {
            conclude(detail, "check the interface, the routes and the firewall in the client's network namespace");
        } else if (answer == null || answer.listener() != Listener.LISTENING) {
            conclude(
                    detail + ", and the listener could not be checked",
                    "check that " + name + " is running and listens on port " + flow.port());
        } else if (attempt.outcome() == Outcome.REFUSED) {
            conclude(
                    detail + ", although " + name + " listens",
                    "check the firewalls in both workloads' network namespaces, and that the socket is not IPv6-only");
        } else {
            conclude(
                    detail + ", although " + name + " listens",
                    "check that the program accepts connections, so that its backlog is not full, and check the"
                            + " firewalls and routes in both workloads' network namespaces");
        }
    }

    private void conclude(String cause, String remedy) {
        report.conclude(Verdict.UNREACHABLE, cause, remedy);
    }
}
