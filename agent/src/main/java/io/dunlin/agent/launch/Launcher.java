package io.dunlin.agent.launch;

import io.dunlin.agent.log.Console;
import io.dunlin.agent.node.AgentNode;
import io.dunlin.agent.options.AgentOptions;
import io.dunlin.agent.options.IgnoredSettings;
import io.dunlin.agent.patch.IsolatedTls;
import io.dunlin.agent.patch.JvmPatches;
import io.dunlin.agent.patch.Overlay;
import io.dunlin.agent.patch.bytecode.UnsupportedJdkException;
import io.dunlin.agent.sockets.SocketPatches;
import io.dunlin.cluster.identity.Tls;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.gossip.links.streams.TlsEngines;
import io.dunlin.node.NodeConfig;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.overlay.settings.Progress;
import io.dunlin.vxlan.host.JdkModule;
import io.dunlin.vxlan.host.NativeCalls;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;

/**
 * Puts the JVM on the overlay before {@code main} runs, and takes it off when it exits.
 *
 * <ol>
 *   <li>If there is a second processor, a thread begins to load the {@link StartClasses}.
 *   <li>The options are parsed. A mistake ends the JVM with status 2.
 *   <li>One thread starts the {@link AgentNode}, while another prepares the {@link JvmPatches}.
 *   <li>The main thread reports what the node is waiting for, and ends the JVM with status 1 if that takes too long.
 *   <li>The patches are activated, and the application starts.
 *   <li>Before the application's shutdown hooks, the endpoint's service stops sending new connections to it.
 *   <li>After the application's shutdown hooks, the node delivers the remaining data and leaves the cluster.
 * </ol>
 */
public final class Launcher {
    private static final long POLL_MILLIS = 100;

    /** The start loads classes in deep recursions, so it does not depend on the application's {@code -Xss}. */
    private static final long STACK_BYTES = 1 << 20;

    /** Bounds the exit if the node hangs. The node's own limits, for draining and for leaving, add up to less. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

    /** The JIT compilers keep their scratch memory in a pool, which the JVM empties every five seconds. */
    private static final Duration COMPILER_MEMORY_LIFETIME = Duration.ofSeconds(6);

    /** Bounds the exit if a peer reads the remaining data very slowly. */
    private static final Duration DELIVERY_TIMEOUT = Duration.ofMinutes(10);

    private final Instrumentation instrumentation;
    private final JvmAccess jvm;

    /** The node's threads inherit this group, so that the application does not count or interrupt them as its own. */
    private final ThreadGroup threads =
            new ThreadGroup(Thread.currentThread().getThreadGroup().getParent(), "dunlin") {
                @Override
                public void uncaughtException(Thread thread, Throwable failure) {
                    Console.log(Console.Level.ERROR, "thread " + thread.getName() + " failed", failure);
                }
            };

    private Launcher(Instrumentation instrumentation) {
        this.instrumentation = instrumentation;
        this.jvm = new JvmAccess(instrumentation);
    }

    /** Returns the {@link CallerLookup} when the application can start. Otherwise, prints one message and exits. */
    public static BiFunction<InetAddress, InetAddress, Optional<Map<String, Object>>> launch(
            String flag, Instrumentation instrumentation) {
        PremainExit.install(instrumentation);
        try {
            var launcher = new Launcher(instrumentation);
            launcher.prepareJvm();
            AgentOptions options = AgentOptions.parse(flag, System.getenv());
            Console.setLevel(options.log());
            IgnoredSettings.find(flag, System.getenv(), System.getProperties().stringPropertyNames())
                    .forEach(Console::warn);
            options.cipherDirectory().ifPresent(CipherLibrary::loadFrom);
            if (options.log() == Console.Level.DEBUG) {
                CipherLibrary.logMissingEngines();
            }
            return launcher.start(options);
        } catch (ExecutionException
                | IOException
                | InterruptedException
                | RuntimeException
                | LinkageError
                | OutOfMemoryError e) {
            exit(e);
            throw new AssertionError("System.exit returned", e);
        }
    }

    private void prepareJvm() {
        jvm.enableNativeAccess();
        jvm.loadRequiredModules();
        var tls = new IsolatedTls(instrumentation);
        Tls.useProvider(tls);
        TlsEngines.useProvider(tls);
        if (Runtime.getRuntime().availableProcessors() > 1) {
            newThread("dunlin-preload", StartClasses::preload).start();
        }
    }

    private CallerLookup start(AgentOptions options) throws IOException, ExecutionException, InterruptedException {
        var progress = Progress.limited(options.waitLimit(), options.wording(), System::nanoTime, Console::notice);
        var node = new AgentNode(options, progress, jvm::loadModule);
        Future<JvmPatches> patches =
                submit("dunlin-patch", () -> JvmPatches.prepare(instrumentation, new SocketPatches()));
        var starting = new FutureTask<>(() -> {
            if (options.mayNameHosts()) {
                patches.get(); // An unpatched lookup would fix the resolver settings that the application sets in main.
            }
            return node.start();
        });
        Thread starter = newThread("dunlin-start", starting);
        jvm.runAfterShutdownHooks(() -> stop(starter, node));
        starter.start();
        Future<Optional<NativeHeap>> heap = submit("dunlin-native-linker", () -> link(options));

        Overlay overlay = await(starting, patches, progress);
        JvmPatches prepared = patches.get();
        submit("dunlin-patch", () -> {
                    prepared.activate(overlay);
                    return overlay;
                })
                .get();
        jvm.runBeforeShutdownHooks(() -> runBounded("draining the service", node::drainService, STOP_TIMEOUT));
        // The start leaves tens of megabytes of garbage, which would stay resident in a program that allocates little.
        System.gc();
        heap.get().ifPresent(this::trimAfterStart);
        Console.notice(node.summary());
        return new CallerLookup(node.network(), overlay);
    }

    /** Links the native functions that the node will need, which takes long enough to deserve another processor. */
    private static Optional<NativeHeap> link(AgentOptions options) {
        Optional<NativeHeap> heap =
                NativeCalls.unavailableReason().isEmpty() ? Optional.of(new NativeHeap()) : Optional.empty();
        if (options.keyFile().isPresent()) {
            var _ = NodeConfig.Engine.AUTO.load();
        }
        return heap;
    }

    private void trimAfterStart(NativeHeap heap) {
        heap.trim();
        var _ = submit("dunlin-heap-trim", () -> {
            Thread.sleep(COMPILER_MEMORY_LIFETIME);
            heap.trim();
            return heap;
        });
    }

    private static Overlay await(Future<Overlay> starting, Future<JvmPatches> patches, Progress progress)
            throws IOException, ExecutionException, InterruptedException {
        while (true) {
            try {
                return starting.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException _) {
                if (patches.isDone()) {
                    patches.get(); // An unsupported JDK is reported without waiting for the cluster.
                }
                progress.check();
            }
        }
    }

    /** Stops the node on a thread of its own, because the exiting thread may be interrupted or hold any lock. */
    private void stop(Thread starter, AgentNode node) {
        if (starter.isAlive()) {
            Console.mute();
            starter.interrupt();
        }
        runBounded("delivering the remaining data", node::deliver, DELIVERY_TIMEOUT);
        runBounded("stopping the node", node::close, STOP_TIMEOUT);
    }

    private void runBounded(String activity, Runnable step, Duration limit) {
        Thread stopper = newThread("dunlin-stop", step);
        stopper.start();
        long deadline = System.nanoTime() + limit.toNanos();
        while (stopper.isAlive() && deadline - System.nanoTime() > 0) {
            try {
                stopper.join(POLL_MILLIS);
            } catch (InterruptedException _) {
                // The JVM halts when this method returns, so an interrupt must not cut the delivery of data short.
            }
        }
        if (stopper.isAlive()) {
            Console.warn("gave up " + activity + " after " + limit.toSeconds() + " s");
        }
    }

    private <T> Future<T> submit(String name, Callable<T> task) {
        var future = new FutureTask<>(task);
        newThread(name, future).start();
        return future;
    }

    private Thread newThread(String name, Runnable task) {
        var thread = new Thread(threads, task, name, STACK_BYTES, false);
        thread.setDaemon(true);
        thread.setContextClassLoader(Launcher.class.getClassLoader());
        return thread;
    }

    private static void exit(Throwable failure) {
        if (failure instanceof ExecutionException && failure.getCause() != null) {
            exit(failure.getCause());
            return;
        }
        boolean isExpected = failure instanceof BadInput
                || failure instanceof IOException
                || failure instanceof JdkModule.MissingException
                || failure instanceof UnsupportedJdkException;
        Console.log(Console.Level.DEBUG, "the start failed", failure);
        if (failure instanceof OutOfMemoryError) {
            Console.fatal(
                    "the JVM has too little memory for the agent, which needs 16 MB of direct memory: set at least -Xmx32m, and as much for"
                            + " -XX:MaxDirectMemorySize if that is set: " + OneLine.of(failure));
        } else {
            Console.fatal(
                    isExpected
                            ? OneLine.of(failure)
                            : "the agent cannot start: " + failure + " (log=debug shows where)");
        }
        System.exit(failure instanceof BadInput ? ExitCode.BAD_INPUT : ExitCode.FAILED);
    }
}
