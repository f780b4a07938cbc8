package io.dunlin.agent.pod;

import io.dunlin.agent.endpoint.Delivery;
import io.dunlin.agent.log.Console;
import io.dunlin.agent.options.PodOptions;
import io.dunlin.agent.patch.Overlay;
import io.dunlin.daemon.web.StatusSite;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.kubernetes.ClusterView;
import io.dunlin.kubernetes.ClusterWatch;
import io.dunlin.kubernetes.Pod;
import io.dunlin.kubernetes.PodFiles;
import io.dunlin.kubernetes.routing.Decision;
import io.dunlin.kubernetes.routing.Dispatcher;
import io.dunlin.node.Problem;
import io.dunlin.node.background.Supervision;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.KeyFile;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.overlay.join.Resources;
import io.dunlin.overlay.pairs.Answer;
import io.dunlin.overlay.pairs.PairNode;
import io.dunlin.overlay.pairs.Pairings;
import io.dunlin.overlay.pairs.Workload;
import io.dunlin.overlay.secrets.FollowedKeys;
import io.dunlin.overlay.settings.Progress;
import io.dunlin.tcp.TcpStack;
import io.dunlin.tcp.sockets.SocketHost;
import io.dunlin.vxlan.threads.Loop;
import io.dunlin.vxlan.threads.Supervisor;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.security.Provider;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The JVM that encrypts for its pod. It starts in these steps, none of which waits for another machine:
 *
 * <ol>
 *   <li>It takes the pairing port, which only one JVM of a pod can have.
 *   <li>It begins to watch the cluster, and starts a node at the pod's address.
 *   <li>It serves {@link Pairings}, and lets only the peers that have dialed it connect.
 * </ol>
 *
 * <p>A further JVM of a strict pod is a member without pairings, so that it too refuses outsiders. Thread-safe.
 */
public final class PodMember implements Closeable {
    /** The TCP and UDP port between members. Calico drops the pods' datagrams to VXLAN's. */
    private static final int PORT = 7948;

    /** How long after the start connections wait for an API server that is reachable but slow. */
    private static final Duration FIRST_VIEW = Duration.ofSeconds(30);

    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration DRAIN_PATIENCE = Duration.ofSeconds(2);

    /** Lets the calls that were dispatched before a drain reach the program. */
    private static final Duration DRAIN_DELAY = Duration.ofMillis(300);

    /** How long clear text or a refused call between two members counts as a problem. */
    private static final Duration FAULT_LIFETIME = Duration.ofMinutes(5);

    private static final String SECOND_JVM = "another JVM of this pod has port " + PORT;

    private final PodOptions options;
    private final Resources resources;
    private final Workload workload;
    private final InetAddress address;
    private final ClusterWatch watch;
    private final PairNode node;
    private final Optional<Pairings> pairings;
    private final PodRules rules;
    private final Dispatcher dispatcher;
    private final PodFirewall firewall;
    private final long startedAt = System.nanoTime();
    private volatile boolean hasWaitedForView;

    private volatile boolean hasSteppedAside;

    /** Supervises the threads that the pod has besides its node's. The watch starts before the node, to save time. */
    private final Supervisor supervisor = Supervision.outsideNode();

    private final PodTasks tasks = new PodTasks(supervisor);

    // Confined to the pod's thread.
    private final Set<String> reported = new HashSet<>();
    private boolean hasAnnounced;
    private long nextTick = System.nanoTime();

    /**
     * What a member takes from the JVM.
     *
     * @param directory the pod's writable directory, which outlives its containers
     * @param modules loads a JDK module on demand, and returns whether the runtime has it
     */
    public record Environment(
            Path directory, Map<String, String> variables, Supplier<Provider> tls, Predicate<String> modules) {}

    /**
     * Starts a member.
     *
     * @throws IOException if the agent cannot help this JVM. The message says why
     */
    public static PodMember start(PodOptions options, Environment environment) throws IOException {
        var resources = new Resources();
        try {
            return new PodMember(options, environment, resources);
        } catch (IOException | RuntimeException | Error e) {
            try (resources) {
                throw e;
            }
        }
    }

    private PodMember(PodOptions options, Environment environment, Resources resources) throws IOException {
        this.options = options;
        this.resources = resources;
        this.address = addressOf(options);
        var files = new PodFiles(options.directory());
        Workload own = files.workload();
        this.workload = new Workload(own.id(), own.name(), options.service().orElse(own.service()), own.labels());
        KeyRing keys = KeyFile.read(files.keyFile());
        resources.add(keys::close);
        Optional<ServerSocketChannel> listener = listen();
        this.watch = ClusterWatch.start(
                supervisor,
                files.apiAccess(environment.variables(), environment.tls()),
                files.namespaces(),
                workload.id(),
                environment.directory().resolve(listener.isPresent() ? "view" : "view-2"),
                _ -> {});
        resources.add(watch::close);
        this.node = PairNode.start("pod", new InetSocketAddress(address, listener.isPresent() ? PORT : freePort()));
        try {
            this.pairings = listener.isPresent()
                    ? Optional.of(Pairings.start(listener.get(), node, workload, keys, this::isUnlisted))
                    : Optional.empty();
            if (pairings.isPresent()) {
                resources.add(pairings.get());
            }
        } finally {
            resources.add(node); // It closes before the sessions, whose end makes peers reset their connections.
        }
        var followed = new FollowedKeys(files.keyFile(), keys, System::nanoTime, Console::notice);
        resources.add(followed);
        followed.start(node.node());
        node.checkKeys(keys);
        node.node().supervisor().include(supervisor);
        // The rules run on the data path, which must not wait for standard error.
        this.rules = new PodRules(options.policy(), line -> tasks.execute(() -> Console.warn(line)));
        this.dispatcher = new Dispatcher(
                address,
                new PairedAgents(),
                () -> !hasSteppedAside && watch.problems().isEmpty(),
                System::nanoTime,
                new SplittableRandom());

        this.firewall = new PodFirewall(address, options, watch::view, this::decide, rules, tasks);
        node.node().health().include(() -> PodProblems.ofView(watch.problems()));
        node.node().health().include(() -> firewall.problems(FAULT_LIFETIME));
        var _ = sockets().withTcp(tcp -> {
            tcp.admitOnly(this::admits);
            return tcp;
        });
        Loop loop = supervisor.platformLoop("dunlin-pod-timer", Loop.OnFailure.RESTART, this::step);
        resources.add(tasks::close);
        resources.add(loop::stop);
        loop.start();
        if (listener.isPresent()) {
            openStatus(environment);
        }
        resources.add(supervisor::close);
    }

    private static InetAddress addressOf(PodOptions options) throws IOException {
        if (options.isOnHostNetwork()) {
            throw new IOException("the pod shares its node's address (hostNetwork)");
        }
        try {
            return IpAddress.parse(options.podAddress()).toInetAddress();
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "DUNLIN_POD_IP is \"" + options.podAddress() + "\": expected the pod's IP address", e);
        }
    }

    private Optional<ServerSocketChannel> listen() throws IOException {
        try {
            ServerSocketChannel listener = Pairings.listen(new InetSocketAddress(address, PORT));
            resources.add(listener);
            return Optional.of(listener);
        } catch (BindException e) {
            if (NetworkInterface.getByInetAddress(address) == null) {
                throw new IOException("DUNLIN_POD_IP is " + address.getHostAddress() + ", which no interface has", e);
            }
            if (!options.isStrict()) {
                throw new IOException("another program of this pod, such as its first JVM, has port " + PORT, e);
            }
            return Optional.empty();
        }
    }

    private int freePort() throws IOException {
        try (var probe = new DatagramSocket(0, address)) {
            return probe.getLocalPort();
        }
    }

    /** Opens the status socket and port. The pod works without them. */
    private void openStatus(Environment environment) {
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

    private SocketHost sockets() {
        return node.endpoint().socketHost();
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
        List<String> problems = watch.problems();
        reported.retainAll(problems);
        problems.stream().filter(reported::add).forEach(Console::warn);
    }

    private boolean isUnlisted(InetAddress peer) {
        ClusterView view = watch.view();
        return view.member(address).isPresent() && view.member(peer).isEmpty();
    }

    private boolean admits(IpAddress client, int port) {
        return pairings.flatMap(sessions -> sessions.callerAt(client))
                .filter(caller -> rules.admitsMember(caller, client, port))
                .isPresent();
    }

    private Decision decide(InetSocketAddress destination) {
        if (hasSteppedAside) {
            // The view may be frozen, so kube-proxy chooses the backend. A strict pod still gets no clear text.
            Decision decision = dispatcher.decide(watch.view(), destination);
            return decision instanceof Decision.Refused ? decision : new Decision.Local(destination);
        }
        if (!hasWaitedForView && !destination.getAddress().equals(address)) {
            awaitView();
        }
        return dispatcher.decide(watch.view(), destination);
    }

    /** An interrupt stays set but does not end the wait, because the connection would then go without encryption. */
    private void awaitView() {
        boolean isInterrupted = false;
        while (!hasWaitedForView) {
            try {
                var _ = watch.awaitFirstView(FIRST_VIEW.minusNanos(System.nanoTime() - startedAt));
                hasWaitedForView = true;
            } catch (InterruptedException _) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private final class PairedAgents implements Dispatcher.Agents {
        @Override
        public Answer ask(Pod pod, int port) {
            if (hasSteppedAside) {
                return new Answer.Unserved(Answer.Obstacle.FAILED, "this JVM's agent has stepped aside", false);
            }
            return pairings.map(sessions -> sessions.ask(new InetSocketAddress(pod.address(), port), pod.uid()))
                    .orElseGet(() -> new Answer.Unserved(Answer.Obstacle.FAILED, SECOND_JVM, false));
        }

        @Override
        public void prepare(Pod pod) {
            pairings.filter(_ -> !hasSteppedAside).ifPresent(sessions -> sessions.prepare(pod.address(), pod.uid()));
        }
    }

    public Overlay overlay() {
        return new PodOverlay(sockets(), workload.name(), node.mtu(), firewall);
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
        return "pod " + workload.name() + " is " + mode() + " at " + address.getHostAddress()
                + (pairings.isEmpty()
                        ? "; " + SECOND_JVM + ", so this one serves only its own pod, and encrypts nothing"
                        : options.isStrict() || options.policy().isOpen()
                                ? ""
                                : "; until it is strict, its access rules apply only to encrypted calls");
    }

    private String mode() {
        return options.isStrict() ? "strict" : "permissive";
    }

    PodStatus status() {
        List<Problem> problems = node.node().health().problems();
        return new PodStatus(
                workload.name(),
                address.getHostAddress(),
                mode(),
                node.node().cipherEngine().orElse("no engine yet"),
                watch.view().members().size(),
                pairings.map(Pairings::peers).orElse(Map.of()).values().stream()
                        .map(Workload::name)
                        .toList(),
                firewall.encrypted(),
                firewall.unencrypted().entries(),
                firewall.refused(),
                firewall.latestRefusal().orElse(null),
                options.policy().toString(),
                rules.denied(),
                rules.latestDenial().orElse(null),
                node.node().bottlenecks(),
                problems.stream().map(PodProblems::textOf).toList(),
                problems);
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
        if (pairings.isPresent()) {
            pairings.get().close();
        }
    }

    /** Makes this pod its callers' last resort, and waits until its listeners can close without losing a call. */
    public void drain() throws InterruptedException {
        if (!hasSteppedAside && pairings.isPresent() && pairings.get().drain(DRAIN_PATIENCE)) {
            long deadline = System.nanoTime() + DRAIN_PATIENCE.toNanos();
            do {
                Thread.sleep(DRAIN_DELAY);
            } while (sockets().withTcp(TcpStack::hasUnaccepted) && deadline - System.nanoTime() > 0);
        }
    }

    /** Closes the program's connections, and waits as long as their peers keep accepting the remaining data. */
    public void deliver() throws InterruptedException {
        new Delivery(node.network(), node.endpoint()).run(Progress.DEFAULT_LIMIT);
    }

    @Override
    public void close() throws IOException {
        resources.close();
    }
}
