package io.dunlin.agent.launch;

import io.dunlin.agent.log.Console;
import io.dunlin.agent.options.PodOptions;
import io.dunlin.agent.patch.IsolatedTls;
import io.dunlin.agent.patch.JvmPatches;
import io.dunlin.agent.patch.Overlay;
import io.dunlin.agent.patch.netty.NettyPatches.NativeUse;
import io.dunlin.agent.pod.JvmRoster;
import io.dunlin.agent.pod.PodCandidate;
import io.dunlin.agent.pod.PodMember;
import io.dunlin.agent.sockets.SocketPatches;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;

/**
 * Runs the mode {@code kubernetes} (docs/adr/0094).
 *
 * <ol>
 *   <li>A permissive JVM that is known not to become the member steps aside before anything is patched.
 *   <li>Otherwise the JDK is patched. The sockets stay the kernel's until one claims the {@link PodMembership}.
 *   <li>A JVM that is likely to become the member loads the node before {@code main}, so that the program's timeouts do not
 *       include that. A script's JVM, which may be a launcher, loads it beside {@code main}, and its first socket waits
 *       for the rest. A probe beside a server loads nothing.
 *   <li>Before the application's shutdown hooks, the member drains. After them, it delivers the remaining data and stops.
 * </ol>
 */
final class PodLauncher implements BiFunction<InetSocketAddress, InetSocketAddress, Optional<Map<String, Object>>> {
    private final PodOptions options;
    private final Instrumentation instrumentation;
    private final Path directory;
    private final JvmRoster roster;
    private final JvmAccess jvm;
    private final AgentThreads threads = new AgentThreads();
    private final PodMembership membership;
    private final boolean isFromExec;

    /** A step of the exit. */
    private interface Step {
        void run(PodMember member) throws IOException, InterruptedException;
    }

    private PodLauncher(
            PodOptions options, Instrumentation instrumentation, Path directory, JvmRoster roster, boolean isFromExec) {
        this.isFromExec = isFromExec;
        this.directory = directory;
        this.options = options;
        this.instrumentation = instrumentation;
        this.roster = roster;
        this.jvm = new JvmAccess(instrumentation);
        this.membership = new PodMembership(options.isStrict(), roster, threads, this::newCandidate);
    }

    /**
     * Takes the steps before {@code main}, and returns what answers {@code AgentCaller.of}.
     *
     * @param directory the directory of the agent's jar, which is the pod's writable volume
     */
    static BiFunction<InetSocketAddress, InetSocketAddress, Optional<Map<String, Object>>> launch(
            String flag, Instrumentation instrumentation, Path directory, boolean isFromExec)
            throws InterruptedException {
        JvmRoster roster = JvmRoster.open(directory);
        boolean hasMember = false;
        boolean hasServer = false;
        for (JvmRoster.Entry other : roster.others()) {
            hasMember |= other.role() == JvmRoster.Role.MEMBER;
            hasServer |= other.role() != JvmRoster.Role.ASIDE;
        }
        PodOptions options =
                PodOptions.parse(flag, System.getenv(), System.getProperties().stringPropertyNames());
        Console.setLevel(options.log());
        options.warnings().forEach(Console::warn);
        var launcher = new PodLauncher(options, instrumentation, directory, roster, isFromExec);
        launcher.install(!hasMember && !(hasServer && isFromExec));
        return launcher;
    }

    private void install(boolean loadsEarly) throws InterruptedException {
        try {
            roster.enter(JvmRoster.Role.CANDIDATE, "");
            Optional<String> obstacle =
                    options.isStrict() ? Optional.empty() : Headroom.ofThisJvm().shortage();
            String[] arguments = JvmArguments.read(instrumentation);
            PodProcess.lostCache(arguments, System.getProperty("java.vm.info", ""))
                    .ifPresent(Console::warn);
            Optional<String> sandbox = PodProcess.sandbox(arguments);
            if (sandbox.isPresent() || obstacle.isPresent()) {
                membership.stepAside(sandbox.orElseGet(obstacle::get));
                return;
            }
            patch(loadsEarly);
            if (loadsEarly) {
                membership.loadEarly();
                if (isFromExec || !PodProcess.isChildOfShell(Path.of("/proc"))) {
                    membership.awaitLoading();
                }
            }
        } catch (IOException | ExecutionException | ReflectiveOperationException | RuntimeException | LinkageError e) {
            membership.stepAside(e);
        }
    }

    private void patch(boolean isLikelyMember) throws ExecutionException, InterruptedException {
        jvm.enableNativeAccess();
        jvm.loadRequiredModules();
        NativeUse nativeUse = options.isStrict()
                ? null
                : new NativeUse() {
                    @Override
                    public boolean isDiscouraged() {
                        return !membership.hasSteppedAside();
                    }

                    // Only a member reports the clear text, and a program may open no other socket.
                    @Override
                    public void onUse() {
                        if (isLikelyMember) {
                            membership.claim();
                        }
                    }
                };
        JvmPatches patches = threads.submit(
                        "dunlin-patch",
                        () -> JvmPatches.prepareSockets(instrumentation, nativeUse, new SocketPatches()))
                .get();
        jvm.runBeforeShutdownHooks(() -> onExit("draining", PodMember::drain, AgentThreads.STOP_TIMEOUT));
        jvm.runAfterShutdownHooks(() -> {
            onExit("delivering the remaining data", PodMember::deliver, AgentThreads.UNLIMITED);
            onExit("stopping the node", PodMember::close, AgentThreads.STOP_TIMEOUT);
        });
        patches.activateOnFirstSocket(this::overlay);
    }

    private Optional<Overlay> overlay() {
        membership.awaitLoading();
        try {
            return membership.hasSteppedAside()
                    ? Optional.empty()
                    : Optional.of(membership.overlay(PodCandidate.addressOf(options)));
        } catch (IOException e) {
            membership.stepAside(e);
            return Optional.empty();
        }
    }

    private PodCandidate newCandidate() throws IOException {
        if (options.isStrict()) {
            Headroom.ofThisJvm()
                    .shortage()
                    .ifPresent(reason -> Console.warn("this JVM may run out of memory, because " + reason));
        }
        jvm.exemptBuffersFromLimit();
        CipherLibrary.loadFrom(directory);
        return new PodCandidate(
                options,
                new PodCandidate.Environment(
                        directory,
                        roster,
                        isFromExec,
                        System.getenv(),
                        new IsolatedTls(instrumentation),
                        jvm::loadModule));
    }

    private void onExit(String activity, Step step, Duration limit) {
        PodMember started = membership.member().orElse(null);
        if (started == null || membership.hasWithdrawn()) {
            return;
        }
        threads.runBounded(
                activity,
                () -> {
                    try {
                        step.run(started);
                    } catch (IOException | InterruptedException e) {
                        Console.log(Console.Level.WARN, activity + " has failed", e);
                    }
                },
                limit);
    }

    /** Answers {@code AgentCaller.of}, as {@link CallerLookup} does in the other mode. */
    @Override
    public Optional<Map<String, Object>> apply(InetSocketAddress local, InetSocketAddress remote) {
        return membership
                .member()
                .flatMap(started -> started.caller(local, remote))
                .map(caller -> Map.of(
                        "endpoint",
                        caller.name(),
                        "node",
                        caller.name(),
                        "network",
                        "kubernetes",
                        "services",
                        caller.service().isEmpty()
                                ? List.of()
                                : List.of(caller.service().toLowerCase(Locale.ROOT)),
                        "labels",
                        caller.labels(),
                        "addresses",
                        List.of(remote.getAddress()),
                        "encrypted",
                        true,
                        "verified",
                        false));
    }
}
