package io.dunlin.agent.pod;

import io.dunlin.agent.endpoint.Delivery;
import io.dunlin.agent.log.Console;
import io.dunlin.agent.options.PodOptions;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Resources;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.web.StatusSite;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.kubernetes.ClusterView;
import io.dunlin.kubernetes.ClusterWatch;
import io.dunlin.kubernetes.Pod;
import io.dunlin.kubernetes.pairs.PairNode;
import io.dunlin.kubernetes.pairs.Pairings;
import io.dunlin.kubernetes.pairs.Workload;
import io.dunlin.kubernetes.routing.Decision;
import io.dunlin.kubernetes.routing.Dispatcher;
import io.dunlin.kubernetes.routing.ProxyTrials;
import io.dunlin.kubernetes.routing.UnencryptedPeers;
import io.dunlin.node.Problem;
import io.dunlin.node.state.security.FollowedKeys;
import io.dunlin.node.syntax.files.KeyFileReader;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.tcp.TcpStack;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The JVM that encrypts for its pod. A {@link PodCandidate} becomes one in these steps, none of which waits for another machine:
 *
 * <ol>
 *   <li>It takes the pairing port, which only one JVM of a pod can have.
 *   <li>It starts a node at the pod's address.
 *   <li>It serves {@link Pairings}, and lets only the peers that have dialed it connect, to the ports that the
 *       kernel admits them to.
 * </ol>
 *
 * <p>A further JVM of a strict pod is a member without pairings, so that it too refuses outsiders. Thread-safe.
 */
public final class PodMember implements Closeable {
    private static final int PORT = PairingPort.NUMBER;

    /** The TCP port of bulk links. */
    private static final int LINK_PORT = 4789;

    private static final Duration TICK = Duration.ofSeconds(1);
    private static final int TICKS_PER_AUDIT = 5;
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

    /** Lets the calls that were dispatched before a drain reach the program. */
    private static final Duration DRAIN_DELAY = Duration.ofMillis(300);

    private final PodCandidate candidate;
    private final PodOptions options;
    private final Resources resources;
    private final InetAddress address;
    private final ClusterWatch watch;
    private final PairNode node;
    private final Optional<Pairings> pairings;
    private final PodRules rules;
    private final Dispatcher dispatcher;
    private final OutgoingCalls calls;
    private final ClearText clearText;
    private final SocketAudit audit;
    private final PodFirewall firewall;
    private final Supervisor supervisor;
    private final PodTasks tasks;
    private volatile boolean hasSteppedAside;
    private volatile Runnable onClaimant = () -> {};

    // Confined to the pod's thread.
    private final Set<String> reported = new HashSet<>();
    private boolean hasAnnounced;
    private long nextTick = System.nanoTime();
    private long ticks;

    /**
     * Starts a member, which takes over the candidate even if it fails.
     *
     * @throws IOException if the agent cannot help this JVM. The message says why
     */
    public static PodMember start(PodCandidate candidate) throws IOException {
        var resources = new Resources();
        resources.add(candidate);
        try {
            return new PodMember(candidate, resources);
        } catch (IOException | RuntimeException | Error e) {
            try (resources) {
                throw e;
            }
        }
    }

    private PodMember(PodCandidate candidate, Resources resources) throws IOException {
        this.candidate = candidate;
        this.resources = resources;
        this.options = candidate.options();
        this.address = candidate.address();
        this.watch = candidate.watch();
        this.supervisor = candidate.supervisor();
        this.tasks = new PodTasks(supervisor);
        KeyRing keys = BadInput.validated(() -> KeyFileReader.read(candidate.keyFile()));
        resources.add(keys::close);
        Optional<ServerSocketChannel> listener = listen();
        int port = listener.isPresent() ? PORT : PairNode.freePort(address);
        this.node = PairNode.start("pod", new InetSocketAddress(address, port));
        var hostConnections = new HostConnections();
        var kernel = new QueuedConnections(hostConnections);
        try {
            this.pairings = listener.isPresent()
                    ? Optional.of(
                            Pairings.start(listener.get(), node, kernel, candidate.workload(), keys, this::isUnlisted))
                    : Optional.empty();
            if (pairings.isPresent()) {
                resources.add(pairings.get());
            }
        } finally {
            resources.add(node); // It closes before the sessions, whose end makes peers reset their connections.
        }
        // A pod's node has no gossip, so it does not know of the keys.
        FollowedKeys followed =
                FollowedKeys.of(keys, System::nanoTime, Console::notice).orElse(null);
        if (followed != null) {
            resources.add(followed);
            node.node().health().include(followed::problems);
            followed.start(node.node().supervisor());
        }
        include(supervisor);

        // The rules run on the data path, which must not wait for standard error.
        this.rules = new PodRules(options.policy(), line -> tasks.execute(() -> Console.warn(line)));
        this.dispatcher = new Dispatcher(
                address,
                new PairedAgents(() -> hasSteppedAside ? Optional.empty() : pairings),
                new ProxyTrials(this::tryKernel, System::nanoTime),
                () -> !hasSteppedAside && watch.isCurrent(),
                System::nanoTime,
                new SplittableRandom());
        this.clearText = new ClearText(
                address,
                options,
                watch::view,
                server -> dispatcher.isServed(watch.view(), server),
                new UnencryptedPeers(watch::view, System::nanoTime, Console::warn));
        this.audit = new SocketAudit(clearText, candidate.environment().roster(), node::listeningPorts, this::isAgents);
        this.calls = new OutgoingCalls(this::begin, clearText::onCall, System::nanoTime);
        this.firewall = new PodFirewall(options, watch::view, rules, clearText, hostConnections, tasks);
        pairings.ifPresent(sessions -> sessions.notifyOfAnswers(calls::onChange));
        pairings.ifPresent(sessions -> sessions.notifyOfMisses(clearText::onMiss));
        node.node().health().include(() -> PodProblems.ofView(watch.problems(), watch.staleness()));
        node.node().health().include(audit::problems);
        node.node()
                .health()
                .include(() ->
                        calls.failure().map(PodProblems::ofFailedCall).stream().toList());
        var _ = sockets().withTcp(tcp -> {
            tcp.admitOnly(this::admits);
            return tcp;
        });

        resources.add(tasks::close);
        run("dunlin-pod-timer", this::step);
        run("dunlin-pod-calls", calls::step);
        if (listener.isPresent()) {

            watch.beginSaving();
            openStatus(candidate.environment());
        }
        resources.add(supervisor::close);
    }

    private void run(String name, Loop.Step step) throws IOException {
        Loop loop = supervisor.loop(name, Loop.OnFailure.RESTART, step);
        resources.add(loop::stop);
        loop.start();
    }

    private Optional<ServerSocketChannel> listen() throws IOException {
        Optional<ServerSocketChannel> listener = PairingPort.take(address, candidate.environment());
        if (listener.isPresent()) {
            resources.add(listener.get());
        } else if (!options.isStrict()) {
            throw new IOException("another program of this pod, such as its first JVM, has port " + PORT);
        }
        return listener;
    }

    /** Opens the status socket and port. The pod works without them. */
    private void openStatus(PodCandidate.Environment environment) {
        var explainer =
                PodExplainer.of(address, watch::view, dispatcher, sockets().socketFactory());
        try {
            resources.add(StatusSocket.serve(
                    supervisor, StatusSocket.in(environment.directory()), this::status, explainer)::close);
        } catch (IOException e) {
            Console.warn("the command status will not work: " + OneLine.of(e));
        }
        try {
            if (options.statusPort().isPresent()) {
                resources.add(
                        StatusSite.serve(
                                supervisor,
                                options.statusPort().get(),
                                new PodSite(this, node.node(), environment.modules()))::close);
            }
        } catch (IOException | BadInput e) {
            Console.warn("cannot open the status port: " + OneLine.of(e));
        }
    }

    PodFirewall firewall() {
        return firewall;
    }

    OutgoingCalls calls() {
        return calls;
    }

    /** Makes the status report the failures of further threads. */
    void include(Supervisor other) {
        node.node().supervisor().include(other);
    }

    SocketStack sockets() {
        return SocketStack.of(node.endpoint().socketHost());
    }

    private boolean step() throws InterruptedException {
        if (nextTick - System.nanoTime() <= 0) {
            nextTick = System.nanoTime() + TICK.toNanos();
            tick();
        }
        tasks.startNext(nextTick - System.nanoTime());
        return true;
    }

    private void tick() {
        boolean isComplete = watch.hasFirstView(); // An earlier view can lack the neighbors' namespace.
        ClusterView view = watch.view();
        if (!hasAnnounced && isComplete && !view.members().isEmpty()) {
            hasAnnounced = true;
            Neighbors.announce(
                    address, view.members().stream().map(Pod::address).toList(), PORT);
        }
        dispatcher.prepareCalled(view);
        firewall.tick();
        if (pairings.isEmpty()) {
            String ports = node.listeningPorts().stream().map(String::valueOf).collect(Collectors.joining(" "));
            candidate.environment().roster().enter(JvmRoster.Role.GUARD, ports);
        } else if (++ticks % TICKS_PER_AUDIT == 0) {
            tasks.execute(audit::run);
        }
        PodCandidate.Environment jvm = candidate.environment();
        if (jvm.isFromExec() && pairings.isPresent() && jvm.roster().has(JvmRoster.Role.CLAIMANT)) {
            onClaimant.run();
        }
        List<String> problems = watch.problems();
        reported.retainAll(problems);
        problems.stream().filter(reported::add).forEach(Console::warn);
    }

    private boolean isUnlisted(InetAddress peer) {
        ClusterView view = watch.view();
        return view.member(address).isPresent() && view.member(peer).isEmpty();
    }

    private boolean admits(IpAddress client, int port) {
        return pairings.flatMap(sessions -> sessions.admittedAt(client, port))
                .filter(caller -> rules.admitsMember(caller, client, port))
                .isPresent();
    }

    boolean isInboundProof(int port, InetSocketAddress client) {
        return pairings.isPresent() && pairings.get().isInboundProof(port, client);
    }

    boolean takeProof(int port, InetSocketAddress client) {
        return pairings.isPresent() && pairings.get().takeProof(port, client);
    }

    /** Returns whether a socket carries sessions, a bulk link, or the watch, all of which are encrypted, or is a proof. */
    private boolean isAgents(SocketTable.Row row) {
        return row.local().getPort() == PORT
                || row.local().getPort() == LINK_PORT
                || ((row.remote().getPort() == PORT || row.remote().getPort() == LINK_PORT)
                        && watch.view().member(row.remote().getAddress()).isPresent())
                || candidate.isApiServer(row.remote())
                || isInboundProof(row.local().getPort(), row.remote())
                || (pairings.isPresent()
                        && pairings.get().isOutboundProof(row.local().getPort(), row.remote()));
    }

    private void tryKernel(InetSocketAddress target, Consumer<ProxyTrials.Outcome> onOutcome) {
        tasks.execute(() -> {
            onOutcome.accept(KernelTrial.run(target));
            calls.onChange();
        });
    }

    private Supplier<Decision> begin(InetSocketAddress destination, long since) {
        Dispatcher.Call call = dispatcher.call(destination, since);
        return () -> {
            if (hasSteppedAside) {
                // The view may be frozen, so kube-proxy chooses the backend. A strict pod still gets no clear text.
                Decision decision = call.decide(watch.view());
                return decision instanceof Decision.Refused ? decision : new Decision.Local(destination);
            }
            return candidate.awaitsView()
                    ? new Decision.Undecided("the API server has not yet said which pods have an agent", false)
                    : call.decide(watch.view());
        };
    }

    /** Returns the member behind a connection, only if that has arrived through the overlay. */
    public Optional<Workload> caller(InetSocketAddress local, InetSocketAddress remote) {
        IpAddress client = IpAddress.of(remote.getAddress());
        boolean isOnOverlay =
                sockets().hasConnection(IpAddress.of(local.getAddress()), local.getPort(), client, remote.getPort())
                        && !firewall.hasHostConnection(local.getPort(), remote);
        return isOnOverlay ? pairings.flatMap(sessions -> sessions.callerAt(client)) : Optional.empty();
    }

    /** Returns one line that says what this JVM does for its pod. */
    public String summary() {
        return "pod " + candidate.workload().name() + " is " + mode() + " at " + address.getHostAddress()
                + (pairings.isEmpty()
                        ? "; another JVM of this pod has port " + PORT
                                + ", so this one serves only its own pod, and encrypts nothing"
                        : options.isStrict() || options.policy().isOpen()
                                ? ""
                                : "; until it is strict, its access rules apply only to encrypted calls");
    }

    private String mode() {
        return options.isStrict() ? "strict" : "permissive";
    }

    PodStatus status() {
        audit.run();
        List<Problem> problems = node.node().health().problems();
        return new PodStatus(
                candidate.workload().name(),
                address.getHostAddress(),
                mode(),
                node.node().cipherEngine().orElse("no engine yet"),
                watch.view().members().size(),
                pairings.map(Pairings::peers).orElse(Map.of()).values().stream()
                        .map(Workload::name)
                        .toList(),
                calls.encrypted(),
                clearText.peers().entries(),
                firewall.refused(),
                firewall.latestRefusal().orElse(null),
                options.policy().toString(),
                rules.denied(),
                rules.latestDenial().orElse(null),
                node.node().bottlenecks(),
                problems.stream().map(PodProblems::textOf).toList(),
                problems);
    }

    /** Sets what runs, every second, while this JVM from {@code exec} has the port that the pod's own program wants. */
    public void onClaimant(Runnable handler) {
        onClaimant = handler;
    }

    /** Sets the reaction to the fatal failure of a thread, which {@link Supervisor#onFatal} describes. */
    public void onFatal(Consumer<Supervisor.Fault> handler) {
        supervisor.onFatal(handler);
        node.node().supervisor().onFatal(handler);
    }

    /**
     * Leaves all further connections to the kernel, in both directions. The node stays, because the program's listeners are
     * bound to it too, and the status keeps reporting the cause. Idempotent.
     */
    public void stepAside() throws IOException {
        hasSteppedAside = true;
        calls.decideWaiting();
        if (pairings.isPresent()) {
            pairings.get().close();
        }
    }

    /** Leaves all further connections to the kernel, and closes. The pairing port is the last to become free. */
    public void withdraw() throws IOException {
        hasSteppedAside = true;
        calls.decideWaiting();
        close();
    }

    /** Makes this pod its callers' last resort, and waits until its listeners can close without losing a call. */
    public void drain() throws InterruptedException {
        if (!hasSteppedAside && pairings.isPresent() && pairings.get().drain(DRAIN_TIMEOUT)) {
            long deadline = System.nanoTime() + DRAIN_TIMEOUT.toNanos();
            do {
                Thread.sleep(DRAIN_DELAY);
            } while (sockets().withTcp(TcpStack::hasUnaccepted) && deadline - System.nanoTime() > 0);
        }
    }

    /** Closes the program's connections, and waits until their data has arrived, or their peers are gone. */
    public void deliver() {
        new Delivery(node.endpoint()).runWithoutLimit();
    }

    @Override
    public void close() throws IOException {
        resources.close();
    }
}
