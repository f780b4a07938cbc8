package io.dunlin.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the library, the agent and the daemon get their threads from a supervisor (docs/adr/0101). Each list of
 * exceptions must be exact, so a class that has been converted leaves it.
 */
class ThreadsArchitectureTest {
    /** A new module is covered unless it is listed here. */
    private static final JavaClasses CLASSES = ArchitectureTest.CLASSES.that(resideOutsideOfPackages(
            "io.dunlin.common.threads",
            "io.dunlin.cli..",
            "io.dunlin.agent..",
            "io.dunlin.testkit..",
            "io.dunlin.benchmarks..",
            "io.dunlin.examples.."));

    /** The members that create a thread, or an executor that does. */
    private static final Pattern STARTS_THREADS = Pattern.compile(String.join(
            "|",
            "java\\.lang\\.Thread\\.(<init>|ofPlatform|ofVirtual|startVirtualThread)",
            "java\\.util\\.Timer\\.<init>",
            "java\\.util\\.concurrent\\.(Executors\\.new.*|(.*ThreadPoolExecutor|ForkJoinPool)\\.<init>)",
            ".*\\.BlockingThreads\\.(builder|pool|executor)"));

    private static final Pattern STARTS_THREADS_IN_SOURCE = Pattern.compile(
            "Thread(\\.|::)(ofPlatform|ofVirtual|startVirtualThread)|Thread::new|extends Thread\\b|Executors\\.new"
                    + "|new (Thread|Timer|\\w*ThreadPoolExecutor|ForkJoinPool)\\("
                    + "|BlockingThreads\\.(builder|pool|executor)");

    private static final String AWAITED = "the caller waits for the thread, and gets its failure";
    private static final String PER_REQUEST = "a thread serves one request, and its failure affects only that";
    private static final String WARM_UP = "the node works without a warm-up";

    private static final Map<String, String> EXCEPTIONS = Map.ofEntries(
            entry("vxlan.io.linux.internal.MountNamespace", AWAITED),
            entry("vxlan.io.linux.internal.NetworkNamespace", AWAITED),
            entry("gossip.callbacks.Answer", PER_REQUEST),
            entry("gossip.sockets.NameLookup", PER_REQUEST),
            entry("links.DialRace", PER_REQUEST),
            entry("links.LinkServer", PER_REQUEST),
            entry("links.Links", PER_REQUEST),
            entry("lb.dns.upstream.Forwarder", PER_REQUEST),
            entry("tcp.sockets.internal.NeighborCheck", PER_REQUEST),
            entry("nio.async.HandlerThreads", "the threads run the application's completion handlers"),
            entry("node.background.ExitHook", "the thread is a shutdown hook"),
            entry("node.background.NodeClosing", "the thread must keep the JVM alive while it closes the node"),
            entry("node.diagnosis.explain.Explainer", AWAITED),
            entry("node.diagnosis.explain.PublishedPortCheck", AWAITED),
            entry("node.diagnosis.explain.ServiceCheck", AWAITED),
            entry(
                    "node.network.endpoints.DeviceTeardown",
                    "the caller waits for the threads, and does what they leave"),
            entry("node.packet.workers.DataPaths", AWAITED),
            entry("node.platform.MemoryHosts", AWAITED),
            entry("node.state.keys.KeyWarmUp", WARM_UP),
            entry("overlay.attach.Member", AWAITED),
            entry("overlay.seeds.SeedSearch", AWAITED),
            entry("cluster.manager.AgentQueries", AWAITED),
            entry("cluster.manager.DialBack", AWAITED),
            entry("cluster.manager.LivenessCheck", AWAITED),
            entry("cluster.manager.ManagerDiscovery", AWAITED),
            entry("cluster.rpc.Connector", AWAITED),
            entry("swarm.assembly.QueuedLog", "the thread runs the application's listener, and ends when it is idle"),
            entry("runners.containers.ContainerLaunch", AWAITED),
            entry("runners.containers.ContainerTasks", AWAITED),
            entry("runners.containers.EngineApiMounts", PER_REQUEST),
            entry("runners.programs.HealthProbe", PER_REQUEST),
            entry("runners.programs.ProgramLauncher", PER_REQUEST),
            entry("docker.dns.ContainerDns", AWAITED),
            entry("engine.events.EventStream", PER_REQUEST),
            entry("engine.logs.LogStream", PER_REQUEST),
            entry("engine.server.Client", PER_REQUEST),
            entry("netty.ConnectAttempt", PER_REQUEST),
            entry("netty.OverlaySocketChannel", PER_REQUEST),
            entry("daemon.api.Response", PER_REQUEST),
            entry("daemon.api.client.ControlClient", "a client has no node"),
            entry("daemon.handlers.CaptureHandler", PER_REQUEST),
            entry("daemon.handlers.LogHandler", AWAITED),
            entry("daemon.handlers.paths.PathHandler", AWAITED),
            entry("daemon.lifecycle.NodeHost", WARM_UP),
            entry("daemon.swarm.SurvivingTasks", AWAITED),
            entry("daemon.web.WebServer", PER_REQUEST));

    private static final Map<String, String> EXCEPTIONS_IN_AGENT = Map.of(
            "AgentThreads", "the threads start and stop the node", "PremainExit", "the thread is a shutdown hook");

    private static Set<String> classesThat(Predicate<JavaAccess<?>> access) {
        var names = new TreeSet<String>();
        for (JavaClass type : CLASSES) {
            if (type.getAccessesFromSelf().stream().anyMatch(access)) {
                names.add(type.getName().replaceAll("^io\\.dunlin\\.|\\$.*", ""));
            }
        }
        return names;
    }

    private static String target(JavaAccess<?> access) {
        return access.getTargetOwner().getName() + "." + access.getName();
    }

    @Test
    void threadsComeFromASupervisor() {
        assertThat(classesThat(access -> STARTS_THREADS.matcher(target(access)).matches()))
                .containsExactlyInAnyOrderElementsOf(EXCEPTIONS.keySet());
    }

    /** The agent's jar hides its classes, so this reads its source. */
    @Test
    void theAgentsThreadsComeFromASupervisor() throws IOException {
        var names = new TreeSet<String>();
        try (Stream<Path> files = Files.walk(Path.of("../../agent/src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (STARTS_THREADS_IN_SOURCE.matcher(Files.readString(file)).find()) {
                    names.add(file.getFileName().toString().replace(".java", ""));
                }
            }
        }
        assertThat(names).containsExactlyInAnyOrderElementsOf(EXCEPTIONS_IN_AGENT.keySet());
    }

    @Test
    void loopsHaveNoTimedWaitThatAFullHeapMakesEndless() {
        Set<String> loops = classesThat(access -> target(access).matches(".*\\.Supervisor\\.(loop|complete)"));
        List<String> waits =
                List.of("java.util.concurrent.CountDownLatch.await", "java.util.concurrent.Semaphore.tryAcquire");
        Set<String> waiters = classesThat(access -> waits.contains(target(access))
                && access.getTarget().getFullName().endsWith("TimeUnit)"));

        assertThat(loops).as("use Flag").isNotEmpty().doesNotContainAnyElementsOf(waiters);
    }
}
