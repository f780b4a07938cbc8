package io.dunlin.agent.pod;

import io.dunlin.kubernetes.ClusterView;
import io.dunlin.kubernetes.routing.Decision;
import io.dunlin.kubernetes.routing.Dispatcher;
import io.dunlin.kubernetes.routing.Reason;
import io.dunlin.node.Explanation;
import io.dunlin.node.Explanation.Stage;
import io.dunlin.node.Explanation.Status;
import io.dunlin.node.diagnosis.explain.Report;
import io.dunlin.node.diagnosis.explain.Target;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.SocketFactory;

/**
 * Answers {@code explain} for a pod. It leaves the pod's counters, problems and choice of backends as they were. Thread-safe.
 *
 * <ol>
 *   <li>It resolves the name, and takes its first address, as a socket does.
 *   <li>The {@link Dispatcher} says where calls would go. The stage {@code keys} is {@code ok} for each path that is
 *       encrypted or stays in the pod, and has a warning for each one in clear text.
 *   <li>A real connection on each path decides the verdict (docs/adr/0068).
 * </ol>
 *
 * @param own the pod's address
 * @param overlay connects on the overlay
 * @param kernel connects through the kernel
 */
record PodExplainer(
        InetAddress own, Supplier<ClusterView> views, Dispatcher dispatcher, Connector overlay, Connector kernel) {
    private static final int MAX_BACKENDS = 8;
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final int CONNECT_TIMEOUT_MILLIS = 3000;

    /** Opens a connection, and closes it at once. */
    interface Connector {
        void connect(InetSocketAddress target) throws IOException;
    }

    static PodExplainer of(InetAddress own, Supplier<ClusterView> views, Dispatcher dispatcher, SocketFactory overlay) {
        return new PodExplainer(
                own,
                views,
                dispatcher,
                target -> connect(overlay.createSocket(), target),
                // The agent's own channels are not routed.
                target -> connect(SocketChannel.open().socket(), target));
    }

    private static void connect(Socket socket, InetSocketAddress target) throws IOException {
        try (socket) {
            socket.connect(target, CONNECT_TIMEOUT_MILLIS);
        }
    }

    /**
     * Explains a call to {@code NAME:PORT[/udp]}.
     *
     * @throws IllegalArgumentException if the text is invalid
     */
    Explanation explain(String text) {
        Target target = Target.parse(text);
        var report = new Report();
        ClusterView view = views.get();
        resolve(target.host(), view, report).ifPresent(address -> {
            var destination = new InetSocketAddress(address, target.port().number());
            if (target.port().isTcp()) {
                explainTcp(destination, view, report);
            } else {
                explainUdp(destination, view, report);
            }
        });
        return report.finish();
    }

    private static Optional<InetAddress> resolve(String host, ClusterView view, Report report) {
        try {
            InetAddress[] all = InetAddress.getAllByName(host);
            report.ok(
                    Stage.NAME,
                    host + " is " + nameOf(all[0], view)
                            + (all.length > 1 ? ", the first of " + all.length + " addresses" : ""));
            return Optional.of(IpAddress.of(all[0]).toInetAddress());
        } catch (UnknownHostException e) {
            report.fail(
                    Stage.NAME,
                    "cannot resolve " + host + " (" + OneLine.of(e) + ")",
                    "check the name, and write a Service of another namespace as NAME.NAMESPACE");
            return Optional.empty();
        }
    }

    private void explainUdp(InetSocketAddress destination, ClusterView view, Report report) {
        InetAddress address = destination.getAddress();
        if (address.isLoopbackAddress() || address.equals(own)) {
            reportLocal(report);
        } else if (view.strictReceiver(address).isPresent()) {
            report.fail(Stage.KEYS, nameOf(address, view) + " is strict, and UDP is not encrypted", "use TCP");
            return;
        } else {
            report.add(Stage.KEYS, Status.WARNING, "not encrypted, because it is UDP: " + Reason.UDP.remedy());
        }
        report.unchecked(Stage.CONNECTION, "no datagram was sent");
        report.doubt(
                "the kernel carries UDP, so the agent cannot tell whether it arrives",
                "test it with the protocol's own client");
    }

    private void explainTcp(InetSocketAddress destination, ClusterView view, Report report) {
        Dispatcher.Survey survey = destination.getAddress().isLoopbackAddress()
                ? new Dispatcher.Survey(List.of(new Decision.Local(destination)), List.of())
                : survey(view, destination);
        view.service(destination)
                .filter(service -> !service.backends().isEmpty())
                .ifPresent(service -> report.ok(
                        Stage.BACKENDS,
                        "ready pods: " + service.backends().size()
                                + (survey.taken().size() == MAX_BACKENDS
                                                && service.backends().size() > MAX_BACKENDS
                                        ? ", of which " + MAX_BACKENDS + " are checked"
                                        : "")));
        survey.skipped().stream()
                .limit(MAX_BACKENDS)
                .forEach(decision -> report.add(
                        Stage.BACKENDS, Status.WARNING, "calls avoid a backend: " + whySkipped(decision, view)));
        survey.taken().forEach(decision -> follow(decision, view, report));
    }

    /** Waits for the peers' answers for as long as a client with a short timeout would. */
    private Dispatcher.Survey survey(ClusterView view, InetSocketAddress destination) {
        long since = System.nanoTime();
        while (true) {
            Dispatcher.Survey survey = dispatcher.survey(view, destination, since, MAX_BACKENDS);
            if (Stream.concat(survey.taken().stream(), survey.skipped().stream())
                            .noneMatch(decision -> decision instanceof Decision.Undecided waiting && !waiting.isFault())
                    || System.nanoTime() - since > ANSWER_TIMEOUT.toNanos()) {
                return survey;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private static String whySkipped(Decision decision, ClusterView view) {
        return switch (decision) {
            case Decision.Refused refused -> refused.message();
            case Decision.Undecided waiting -> waiting.message();
            case Decision.Unencrypted clear -> nameOf(clear.peer().getAddress(), view) + ", because " + clear.detail();
            case Decision.Encrypted(var target) -> nameOf(target.getAddress(), view) + " is exiting";
            case Decision.Local _ -> throw new IllegalArgumentException("a pod never avoids itself");
        };
    }

    private void follow(Decision decision, ClusterView view, Report report) {
        switch (decision) {
            case Decision.Encrypted(var target) -> {
                report.ok(Stage.KEYS, "encrypted to " + nameOf(target.getAddress(), view));
                attempt(true, target, view, report);
            }
            case Decision.Local(var target) -> {
                reportLocal(report);
                attempt(false, target, view, report);
            }
            case Decision.Unencrypted(var target, var peer, var reason, var detail) -> {
                report.add(
                        Stage.KEYS,
                        Status.WARNING,
                        "not encrypted to " + nameOf(peer.getAddress(), view) + ", because " + detail + ": "
                                + reason.remedy());
                attempt(false, target, view, report);
            }
            // Each of these messages ends with its remedy.
            case Decision.Undecided waiting ->
                report.fail(Stage.CONNECTION, "the call waits, because " + waiting.message(), "");
            case Decision.Refused refused ->
                report.fail(Stage.CONNECTION, "the agent refuses the call, because " + refused.message(), "");
        }
    }

    private static void reportLocal(Report report) {
        report.ok(Stage.KEYS, "needs no encryption, because it does not leave this pod");
    }

    private void attempt(boolean isEncrypted, InetSocketAddress target, ClusterView view, Report report) {
        String where = nameOf(target.getAddress(), view) + " on port " + target.getPort();
        try {
            (isEncrypted ? overlay : kernel).connect(target);
            report.ok(Stage.CONNECTION, "connected to " + where);
        } catch (IOException e) {
            String remedy;
            if (!isEncrypted) {
                remedy = "check its listener and any NetworkPolicy, because the kernel carries this call";
            } else if (e instanceof ConnectException) {
                remedy =
                        "it has offered that port, so check its DUNLIN_ALLOW_FROM: its status names the latest denied caller";
            } else {
                remedy = "run status in that pod, and check that UDP port 7948 passes in both directions";
            }
            report.fail(Stage.CONNECTION, "cannot connect to " + where + ": " + OneLine.of(e), remedy);
        }
    }

    private static String nameOf(InetAddress address, ClusterView view) {
        String literal = address.getHostAddress();
        return view.nameOf(address).map(name -> name + " (" + literal + ")").orElse(literal);
    }
}
