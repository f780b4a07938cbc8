package io.dunlin.agent.launch;

import io.dunlin.agent.log.Console;
import io.dunlin.agent.options.PodOptions;
import io.dunlin.agent.patch.IsolatedTls;
import io.dunlin.agent.patch.JvmPatches;
import io.dunlin.agent.patch.Overlay;
import io.dunlin.agent.pod.PodMember;
import io.dunlin.agent.sockets.SocketPatches;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.vxlan.threads.Supervisor;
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
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs the mode {@code kubernetes} (docs/adr/0094).
 *
 * <ol>
 *   <li>Before {@code main}, it only patches the JDK, so a JVM that opens no socket starts no node.
 *   <li>The program's first socket waits while a {@link PodMember} starts.
 *   <li>If either step fails, a permissive JVM logs why and continues with the kernel's sockets. A strict one exits.
 *   <li>The same applies if a thread of the running member fails fatally.
 *   <li>Before the application's shutdown hooks, the member drains. After them, it delivers the remaining data and stops.
 * </ol>
 */
final class PodLauncher implements BiFunction<InetSocketAddress, InetSocketAddress, Optional<Map<String, Object>>> {
    /** The start waits for nothing but the CPU, so this limit only guards against a lock that the program holds. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);

    private final PodOptions options;
    private final Instrumentation instrumentation;
    private final Path directory;
    private final JvmAccess jvm;
    private final AgentThreads threads = new AgentThreads();
    private volatile @Nullable PodMember member;

    /** A step of the exit. */
    private interface Step {
        void run(PodMember member) throws IOException, InterruptedException;
    }

    /** Creates a launcher, given the directory of the agent's jar, which is the pod's writable volume. */
    PodLauncher(PodOptions options, Instrumentation instrumentation, Path directory) {
        this.directory = directory;
        this.options = options;
        this.instrumentation = instrumentation;
        this.jvm = new JvmAccess(instrumentation);
    }

    /** Takes the first step. */
    void install() throws InterruptedException {
        Console.setLevel(options.log());
        options.warnings().forEach(Console::warn);
        try {
            jvm.enableNativeAccess();
            jvm.loadRequiredModules();
            JvmPatches patches = threads.submit(
                            "dunlin-patch", () -> JvmPatches.prepareSockets(instrumentation, new SocketPatches()))
                    .get();
            var starting = new FutureTask<>(this::startMember);
            Thread starter = threads.create("dunlin-start", starting);
            jvm.runBeforeShutdownHooks(() -> onExit("draining", PodMember::drain, AgentThreads.STOP_TIMEOUT));
            jvm.runAfterShutdownHooks(() -> {
                onExit("delivering the remaining data", PodMember::deliver, AgentThreads.DELIVERY_TIMEOUT);
                onExit("stopping the node", PodMember::close, AgentThreads.STOP_TIMEOUT);
            });
            patches.activateOnFirstSocket(() -> await(starter, starting));
        } catch (ExecutionException | RuntimeException | LinkageError e) {
            stepAside(e);
        }
    }

    private PodMember startMember() throws IOException {
        Optional<String> shortage = Headroom.ofThisJvm().shortage();
        if (shortage.isPresent() && !options.isStrict()) {
            throw new IOException(shortage.get());
        }
        shortage.ifPresent(reason -> Console.warn("this JVM may run out of memory, because " + reason));
        jvm.exemptBuffersFromLimit();
        CipherLibrary.loadFrom(directory);
        PodMember started = PodMember.start(
                options,
                new PodMember.Environment(
                        directory, System.getenv(), new IsolatedTls(instrumentation), jvm::loadModule));
        threads.create("dunlin-heap-trim", () -> NativeHeap.link().ifPresent(heap -> heap.trimAfterStart(threads)))
                .start();
        return started;
    }

    /** Runs once, on the thread that opens the first socket. An interrupt stays set, and does not end the wait. */
    private Optional<Overlay> await(Thread starter, Future<PodMember> starting) {
        boolean isInterrupted = false;
        try {
            requireNoSecurityManager();
            starter.start();
            while (true) {
                try {
                    PodMember started = starting.get(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                    member = started;
                    Console.notice(started.summary());
                    started.onFatal(fault -> onFatal(started, fault));
                    return Optional.of(started.overlay());
                } catch (InterruptedException _) {
                    isInterrupted = true;
                }
            }
        } catch (TimeoutException _) {
            stepAside(new IOException("the node did not start within " + START_TIMEOUT.toSeconds() + " s"));
        } catch (ExecutionException | IOException | RuntimeException | OutOfMemoryError e) {
            stepAside(e);
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
        return Optional.empty();
    }

    @SuppressWarnings("removal") // Java 17 and 21 can still have one.
    private static void requireNoSecurityManager() throws IOException {
        if (System.getSecurityManager() != null) {
            throw new IOException("the JVM has a security manager");
        }
    }

    private void onFatal(PodMember failed, Supervisor.Fault fault) {
        if (!options.isStrict()) {
            try {
                failed.stepAside();
            } catch (IOException e) {
                Console.log(Console.Level.WARN, "cannot close the pairing port", e);
            }
        }
        stepAside(new IOException("thread " + fault.thread() + " has ended after " + fault.cause()));
    }

    private void stepAside(Throwable failure) {
        Throwable cause =
                failure instanceof ExecutionException && failure.getCause() != null ? failure.getCause() : failure;
        Console.log(Console.Level.DEBUG, "the agent has failed", cause);
        if (options.isStrict()) {
            try {
                Console.fatal("this pod is strict, but the agent cannot protect it: " + OneLine.of(cause));
            } finally {
                // Shutdown hooks could wait for the thread that is opening the first socket, or open sockets
                // themselves.
                Runtime.getRuntime().halt(ExitCode.FAILED);
            }
        }
        Console.warn("the agent steps aside, so this JVM's traffic is not encrypted: " + OneLine.of(cause));
    }

    private void onExit(String activity, Step step, Duration limit) {
        PodMember started = member;
        if (started == null) {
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
        return Optional.ofNullable(member)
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
