package io.dunlin.node.diagnosis.explain;

import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.lb.Backend;
import io.dunlin.node.Explanation.Stage;
import io.dunlin.node.Explanation.Status;
import io.dunlin.node.Explanation.Verdict;
import io.dunlin.node.OpenPort;
import io.dunlin.node.diagnosis.explain.Attempt.Outcome;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.tcp.Loopback;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Follows traffic from this host to a published port of a node, which may be this one:
 * <ol>
 *   <li>Connect to the host port. The routing mesh accepts a client before it reaches a backend, so that is not enough.
 *   <li>Ask the node which service is behind the port. Another node also tries to reach that service.
 *   <li>Unless that has succeeded, follow the traffic from this node's own ingress endpoint to the service, if this node
 *       publishes the same port.
 * </ol>
 *
 * @param owner the name of the node whose port it is
 */
record PublishedPortCheck(NodeView node, String owner, Target target, Report report) {
    void run() throws InterruptedException {
        Port port = target.port();
        IpAddress address = node.addressOf(owner).map(this::dialedAddress).orElse(null);
        report.ok(Stage.NAME, target.host() + " is " + (isOwn() ? "this node" : "node " + owner));
        Reply<PortAnswer> reply;
        Attempt attempt;
        try (ExecutorService threads = BlockingThreads.executor()) {
            Future<Attempt> dialing = threads.submit(
                    () -> address == null ? Attempt.SKIPPED : Attempt.fromHost(node::callOnHost, address, port));
            reply = Reply.to(node, owner, new Query.OfPublishedPort(port), PortAnswer::decode, Reply.TIMEOUT);
            attempt = Futures.resultOf(dialing);
        }
        String dialed = address == null ? "node " + owner + " cannot be dialed" : attempt.describe(address, port);
        PortAnswer answer = reply.answer();
        if (answer == null) {
            addUnanswered(attempt, dialed, reply.problem());
        } else if (!answer.isPublished()) {
            addUnpublished(attempt, dialed);
        } else {
            // The node closes a port that has no backends, so the cause of a refusal may be further on.
            boolean isClosed = !answer.isListening() || (attempt.outcome() == Outcome.REFUSED && !isServed(answer));
            addPort(answer, isClosed, attempt, dialed);
            if (!report.hasFailed()) {
                addService(answer, isClosed);
            }
        }
    }

    private boolean isOwn() {
        return owner.equals(node.name());
    }

    /** Returns the address that a client of the target would use, which need not be the one that is bound. */
    private IpAddress dialedAddress(IpAddress ofNode) {
        if (target.host().equalsIgnoreCase("localhost")) {
            return ownPort()
                    .flatMap(open -> Optional.ofNullable(open.port().address()))
                    .filter(Loopback::is)
                    .orElse(Loopback.IPV4);
        }
        return target.literal().orElse(ofNode);
    }

    private Optional<OpenPort> ownPort() {
        return node.networks().stream()
                .map(network -> Objects.requireNonNull(network.vni()).value())
                .flatMap(vni -> Responder.findPort(node, vni, target.port()).stream())
                .findFirst();
    }

    private String runThere() {
        return "on node " + owner + ", run: overlay-node explain " + new Target(owner, target.port());
    }

    private void addUnanswered(Attempt attempt, String dialed, String problem) {
        report.unchecked(Stage.PUBLISHED_PORT, problem);
        if (attempt.hasFailed(target.port())) {
            report.add(Stage.CONNECTION, Status.FAILED, dialed);
            report.conclude(
                    Verdict.UNREACHABLE,
                    dialed + ", and node " + owner + " is down or does not answer queries",
                    Explainer.restart(owner));
        } else {
            report.add(Stage.CONNECTION, attempt.isAccepted() ? Status.OK : Status.UNCHECKED, dialed);
            report.doubt("the service behind the port was not checked", runThere());
        }
    }

    private void addUnpublished(Attempt attempt, String dialed) {
        String cause = "node " + owner + " does not publish port " + target.port()
                + (isOwn() ? "" : " for a network of this node");
        String remedy = "overlay-node service update SERVICE --publish-add "
                + target.port().number() + ":TARGET/" + target.port().protocolName()
                + "; if that is done, \"overlay-node status --check\" on " + owner + " shows why the port is not open";
        if (attempt.isAccepted() || (!isOwn() && !attempt.hasFailed(target.port()))) {
            report.unchecked(Stage.PUBLISHED_PORT, cause + "; " + dialed);
            report.doubt(
                    cause + (attempt.isAccepted() ? ", but something else listens there" : ""),
                    isOwn() ? remedy : runThere());
        } else {
            report.fail(Stage.PUBLISHED_PORT, cause, remedy);
        }
    }

    private void addPort(PortAnswer answer, boolean isClosed, Attempt attempt, String dialed) {
        String error = isOwn() ? ownPort().flatMap(OpenPort::error).orElse(null) : null;
        String mapping = "it forwards to port " + target.port().withNumber(answer.target()) + " of service "
                + answer.service() + (answer.isHostMode() ? " in host mode" : "");
        if (error != null) {
            report.fail(Stage.PUBLISHED_PORT, "the port is not open: " + error, "overlay-node status --check");
        } else if (isClosed) {
            report.add(Stage.PUBLISHED_PORT, Status.FAILED, mapping + ", but is closed");
        } else if (attempt.hasFailed(target.port())) {
            report.fail(
                    Stage.PUBLISHED_PORT,
                    dialed + ", although node " + owner + " publishes the port",
                    "allow " + target.port() + " in the firewalls on and before " + owner
                            + ", and check the address to which the port is bound");
        } else if (attempt.isAccepted() || isOwn()) {
            report.ok(Stage.PUBLISHED_PORT, dialed + "; " + mapping);
        } else {
            report.unchecked(Stage.PUBLISHED_PORT, dialed + "; " + mapping);
            report.doubt("it is not known whether traffic from this host reaches the port", runThere());
        }
    }

    private boolean isServed(PortAnswer answer) {
        return ServiceState.named(node, answer.vni(), answer.service())
                .filter(service -> !serving(service, answer).isEmpty())
                .isPresent();
    }

    private List<Backend> serving(ServiceState service, PortAnswer answer) {
        return service.serving(backendPort(service, answer)).stream()
                .filter(backend -> !answer.isHostMode() || backend.node().equals(owner))
                .toList();
    }

    private Port backendPort(ServiceState service, PortAnswer answer) {
        Port offered = target.port().withNumber(answer.target());
        return service.targetOf(offered).orElse(offered);
    }

    private void addService(PortAnswer answer, boolean isClosed) throws InterruptedException {
        String name = answer.service();
        if (!isClosed && answer.outcome() == Outcome.ACCEPTED) {
            report.ok(Stage.CONNECTION, "node " + owner + " has reached a backend of service " + name);
            return;
        }
        if (!isPublishedHere(answer)) {
            addUnconfirmed(answer, isClosed);
            return;
        }
        ServiceState service = ServiceState.named(node, answer.vni(), name).orElse(null);
        LocalEndpoint ingress = node.endpoint(answer.vni(), EndpointRecord.ingressName(node.name()))
                .orElse(null);
        if (service == null) {
            report.fail(Stage.VIRTUAL_IP, "service " + name + " does not exist", "overlay-node service create " + name);
            return;
        }
        Port port = backendPort(service, answer);
        List<Backend> serving = serving(service, answer);
        if (serving.isEmpty() && !service.serving(port).isEmpty()) {
            report.fail(
                    Stage.BACKENDS,
                    "the port is in host mode, and node " + owner + " has no healthy backend of service " + name,
                    "connect to node " + service.serving(port).getFirst().node() + ", or publish with mode=ingress");
        } else if (ingress == null) {
            addWithoutIngress(serving.isEmpty() ? service.whyUnserved(port) : null);
        } else if (answer.isHostMode() || service.service().vips().isEmpty()) {
            new ServiceCheck(node, ingress, report).toBackends(service, serving, port);
        } else {
            new ServiceCheck(node, ingress, report)
                    .toVirtualIp(service, service.service().vips().getFirst(), port.withNumber(answer.target()));
        }
        // A refusal may be due to a rule that admits only some addresses, about which there is already a doubt.
        boolean isExplained =
                report.hasFailed() || (answer.outcome() == Outcome.REFUSED && ingress != null && report.severity() > 0);
        if (isClosed) {
            report.conclude(Verdict.UNREACHABLE, "node " + owner + " has not opened the port", runThere());
        } else if (new Attempt(answer.outcome(), "").hasFailed(port) && !isExplained) {
            report.fail(Stage.CONNECTION, "node " + owner + " cannot reach service " + name, runThere());
        }
    }

    /** Another node must not be able to choose the service and the port for which this node suggests a rule. */
    private boolean isPublishedHere(PortAnswer answer) {
        return Responder.findPort(node, answer.vni(), target.port())
                .filter(open ->
                        open.service().equals(answer.service()) && open.port().target() == answer.target())
                .filter(open -> open.port().isOnHost() == answer.isHostMode())
                .isPresent();
    }

    private void addUnconfirmed(PortAnswer answer, boolean isClosed) {
        report.unchecked(Stage.BACKENDS, "this node does not publish the same port, so it does not follow the traffic");
        if (isClosed) {
            report.conclude(Verdict.UNREACHABLE, "node " + owner + " has not opened the port", runThere());
        } else if (new Attempt(answer.outcome(), "").hasFailed(target.port())) {
            report.fail(Stage.CONNECTION, "node " + owner + " cannot reach service " + answer.service(), runThere());
        } else {
            report.doubt("the service behind the port was not checked", runThere());
        }
    }

    private void addWithoutIngress(@Nullable String whyUnserved) {
        if (whyUnserved != null) {
            report.fail(Stage.BACKENDS, whyUnserved, runThere());
        } else {
            report.unchecked(Stage.BACKENDS, "this node has no ingress endpoint from which to follow the traffic");
            report.doubt("the service behind the port was not checked", runThere());
        }
    }
}
