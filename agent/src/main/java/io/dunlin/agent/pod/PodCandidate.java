package io.dunlin.agent.pod;

import io.dunlin.agent.options.PodOptions;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.kubernetes.ApiAccess;
import io.dunlin.kubernetes.ClusterWatch;
import io.dunlin.kubernetes.PodFiles;
import io.dunlin.kubernetes.pairs.Rehearsal;
import io.dunlin.kubernetes.pairs.Workload;
import io.dunlin.node.syntax.files.KeyFileReader;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.security.Provider;
import java.time.Duration;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A JVM that is ready to become its pod's {@link PodMember}. It watches the cluster, but has no port, so it is in no other JVM's
 * way. Thread-safe.
 */
public final class PodCandidate implements Closeable {
    /** How long after the watch's start connections wait for an API server that is reachable but slow. */
    private static final Duration FIRST_VIEW = Duration.ofSeconds(30);

    /** How much of that time precedes {@code main}, which the pod's probes are waiting for. */
    private static final Duration EARLY_VIEW = Duration.ofSeconds(6);

    private final PodOptions options;
    private final Environment environment;
    private final InetAddress address;
    private final PodFiles files;
    private final Workload workload;
    private final ApiAccess api;
    private final ClusterWatch watch;
    private final long startedAt = System.nanoTime();

    /** Supervises the threads that the pod has besides its node's. */
    private final Supervisor supervisor = Supervisor.standalone();

    /**
     * What a member takes from the JVM.
     *
     * @param directory the pod's writable directory, which outlives its containers
     * @param isFromExec whether the JVM does not descend from its container's first process
     * @param modules loads a JDK module on demand, and returns whether the runtime has it
     */
    public record Environment(
            Path directory,
            JvmRoster roster,
            boolean isFromExec,
            Map<String, String> variables,
            Supplier<Provider> tls,
            Predicate<String> modules) {}

    /**
     * Checks the pod's files, and begins to watch the cluster.
     *
     * @throws IOException if the agent cannot help this JVM. The message says why
     */
    public PodCandidate(PodOptions options, Environment environment) throws IOException {
        this.options = options;
        this.environment = environment;
        this.address = addressOf(options);
        if (NetworkInterface.getByInetAddress(address) == null) {
            throw new IOException("DUNLIN_POD_IP is " + address.getHostAddress() + ", which no interface has");
        }
        this.files = new PodFiles(options.directory());
        Workload own = files.workload();
        this.workload = new Workload(own.id(), own.name(), options.service().orElse(own.service()), own.labels());
        BadInput.validated(() -> KeyFileReader.read(files.keyFile())).close();
        this.api = files.apiAccess(environment.variables(), environment.tls());
        this.watch = ClusterWatch.start(
                supervisor,
                api,
                files.namespaces(),
                workload.id(),
                environment.directory().resolve("view"),
                _ -> {});
    }

    /** Returns the pod's own address, without asking the kernel. */
    public static InetAddress addressOf(PodOptions options) throws IOException {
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

    /** Does in advance what would otherwise count against the timeouts of the program's first sockets. */
    public void loadEarly() throws IOException, InterruptedException {
        Rehearsal.run(address);
        var _ = watch.awaitFirstView(EARLY_VIEW);
    }

    /** Returns whether connections must wait, because they would otherwise go in clear text for lack of a view. */
    boolean awaitsView() {
        return !watch.hasFirstView() && System.nanoTime() - startedAt < FIRST_VIEW.toNanos();
    }

    PodOptions options() {
        return options;
    }

    Environment environment() {
        return environment;
    }

    InetAddress address() {
        return address;
    }

    Path keyFile() {
        return files.keyFile();
    }

    Workload workload() {
        return workload;
    }

    boolean isApiServer(InetSocketAddress server) {
        return server.getPort() == api.port() && isApiHost(server.getAddress());
    }

    private boolean isApiHost(InetAddress address) {
        try {
            return IpAddress.parse(api.host()).equals(IpAddress.of(address));
        } catch (IllegalArgumentException _) {
            return false; // The host is a name, so its connections are listed like any others.
        }
    }

    ClusterWatch watch() {
        return watch;
    }

    Supervisor supervisor() {
        return supervisor;
    }

    @Override
    public void close() {
        supervisor.close();
        watch.close();
    }
}
