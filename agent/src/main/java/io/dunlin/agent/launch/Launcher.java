package io.dunlin.agent.launch;

import io.dunlin.agent.log.Console;
import io.dunlin.agent.node.AgentNode;
import io.dunlin.agent.options.AgentOptions;
import io.dunlin.agent.options.IgnoredSettings;
import io.dunlin.agent.options.PodOptions;
import io.dunlin.agent.patch.IsolatedTls;
import io.dunlin.agent.patch.JvmPatches;
import io.dunlin.agent.patch.Overlay;
import io.dunlin.agent.patch.bytecode.UnsupportedJdkException;
import io.dunlin.agent.sockets.SocketPatches;
import io.dunlin.cluster.identity.Tls;
import io.dunlin.common.host.JdkModule;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.links.streams.TlsEngines;
import io.dunlin.node.NodeConfig;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.overlay.settings.Progress;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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

    private final Instrumentation instrumentation;
    private final JvmAccess jvm;
    private final AgentThreads threads = new AgentThreads();

    private Launcher(Instrumentation instrumentation) {
        this.instrumentation = instrumentation;
        this.jvm = new JvmAccess(instrumentation);
    }

    /**
     * Returns the {@link CallerLookup} when the application can start. Otherwise, prints one message and exits.
     *
     * @param directory where the agent's jar is
     * @param isFromExec whether a pod's JVM does not descend from its container's first process
     */
    public static BiFunction<InetSocketAddress, InetSocketAddress, Optional<Map<String, Object>>> launch(
            String flag, Instrumentation instrumentation, Path directory, boolean isFromExec) {
        PremainExit.install(instrumentation);
        try {
            if (PodOptions.isRequested(flag)) {
                return PodLauncher.launch(flag, instrumentation, directory, isFromExec);
            }
            Set<String> properties = System.getProperties().stringPropertyNames();
            var launcher = new Launcher(instrumentation);
            launcher.prepareJvm();
            AgentOptions options = AgentOptions.parse(flag, System.getenv());
            Console.setLevel(options.log());
            IgnoredSettings.find(flag, System.getenv(), properties).forEach(Console::warn);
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
        jvm.exemptBuffersFromLimit();
        var tls = new IsolatedTls(instrumentation);
        Tls.useProvider(tls);
        TlsEngines.useProvider(tls);
        if (Runtime.getRuntime().availableProcessors() > 1) {
            threads.create("dunlin-preload", StartClasses::preload).start();
        }
    }

    private CallerLookup start(AgentOptions options) throws IOException, ExecutionException, InterruptedException {
        var progress = Progress.limited(
                options.waitLimit(), options.wording(), System::nanoTime, Console::notice, Console::warn);
        var node = new AgentNode(options, progress, jvm::loadModule);
        Future<JvmPatches> patches =
                threads.submit("dunlin-patch", () -> JvmPatches.prepare(instrumentation, new SocketPatches()));
        var starting = new FutureTask<>(() -> {
            if (options.mayNameHosts()) {
                patches.get(); // An unpatched lookup would fix the resolver settings that the application sets in main.
            }
            return node.start();
        });
        Thread starter = threads.create("dunlin-start", starting);
        jvm.runAfterShutdownHooks(() -> stop(starter, node));
        starter.start();
        Future<Optional<NativeHeap>> heap = threads.submit("dunlin-native-linker", () -> link(options));

        Overlay overlay = await(starting, patches, progress);
        JvmPatches prepared = patches.get();
        threads.submit("dunlin-patch", () -> {
                    prepared.activate(overlay);
                    return overlay;
                })
                .get();
        jvm.runBeforeShutdownHooks(
                () -> threads.runBounded("draining the service", node::drainService, AgentThreads.STOP_TIMEOUT));
        // The start leaves tens of megabytes of garbage, which would stay resident in a program that allocates little.
        System.gc();
        heap.get().ifPresent(linked -> linked.trimAfterStart(threads));
        Console.notice(node.summary());
        return new CallerLookup(node.network(), overlay);
    }

    /** Links the native functions that the node will need, which takes long enough to deserve another processor. */
    private static Optional<NativeHeap> link(AgentOptions options) {
        Optional<NativeHeap> heap = NativeHeap.link();
        if (options.keyFile().isPresent()) {
            var _ = NodeConfig.Engine.AUTO.load();
        }
        return heap;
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

    private void stop(Thread starter, AgentNode node) {
        if (starter.isAlive()) {
            Console.mute();
            starter.interrupt();
        }
        threads.runBounded("delivering the remaining data", node::deliver, AgentThreads.UNLIMITED);
        threads.runBounded("stopping the node", node::close, AgentThreads.STOP_TIMEOUT);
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
            Console.fatal("the JVM has too little memory for the agent: set at least -Xmx32m, and leave it 1 MB of"
                    + " -XX:MaxDirectMemorySize: " + OneLine.of(failure));
        } else {
            Console.fatal(
                    isExpected
                            ? OneLine.of(failure)
                            : "the agent cannot start: " + failure + " (log=debug shows where)");
        }
        System.exit(failure instanceof BadInput ? ExitCode.BAD_INPUT : ExitCode.FAILED);
    }
}
