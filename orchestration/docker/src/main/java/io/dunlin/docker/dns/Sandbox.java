package io.dunlin.docker.dns;

import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A container's network namespace, which Docker calls its sandbox, and the DNS proxy that runs in it. Thread-safe. */
final class Sandbox {
    private static final Path OWN_NAMESPACE = Path.of("/proc/self/ns/net");
    private static final Duration POLL_INTERVAL = Duration.ofMillis(1);
    private static final int MAX_POLLS = 120_000;

    /** A factory that starts a DNS proxy in a network namespace. */
    @FunctionalInterface
    interface ProxyFactory {
        DnsProxy start(NetworkNamespace namespace) throws IOException;
    }

    private final Path path;
    private final ProxyFactory proxies;

    // guarded by this
    private @Nullable DnsProxy proxy;
    private @Nullable String failure;
    private long pid;
    private boolean hasStarted;
    private boolean isClosed;

    /**
     * Creates a sandbox without a proxy.
     *
     * @param path the path at which Docker mounts the namespace; it need not exist yet
     */
    Sandbox(Path path, ProxyFactory proxies) {
        this.path = path;
        this.proxies = proxies;
    }

    /**
     * Starts the DNS proxy as soon as the network namespace exists. Docker 27 and older create the namespace only after
     * the last driver call. Mounting the namespace raises no inotify event, so its path is polled.
     */
    void watch(Supervisor supervisor) {
        if (!poll()) {
            var polls = new AtomicInteger();
            supervisor
                    .loop("docker-dns-watch", Loop.OnFailure.RESTART, () -> {
                        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
                        return !poll() && polls.incrementAndGet() < MAX_POLLS;
                    })
                    .start();
        }
    }

    /** Starts the proxy if the namespace is mounted. Returns false if it is not mounted yet. */
    synchronized boolean poll() {
        if (proxy != null || isClosed || hasStarted) {
            return true;
        }
        if (!isMounted()) {
            return false;
        }
        start(NetworkNamespace.of(path));
        return true;
    }

    /**
     * Records that the container is running, and starts the DNS proxy if there is none yet.
     *
     * @param process the PID of the container's main process, or 0 if unknown; used to find the namespace if the Docker
     *     daemon's mounts are not visible to the node
     */
    synchronized void started(long process) {
        hasStarted = true;
        pid = process == 0 ? pid : process;
        retry();
    }

    /** Retries starting the proxy of a running container. */
    synchronized void retry() {
        if (proxy != null || isClosed || !hasStarted) {
            return;
        }
        if (isMounted()) {
            start(NetworkNamespace.of(path));
        } else if (pid != 0) {
            start(NetworkNamespace.ofProcess(pid));
        }
    }

    private void start(NetworkNamespace namespace) {
        try {
            proxy = proxies.start(namespace);
            failure = null;
        } catch (IOException | RuntimeException e) {
            failure = e.getMessage() == null ? e.toString() : e.getMessage();
        }
    }

    /**
     * Returns whether a namespace is mounted at the path. Docker first creates an empty file there, so this checks that
     * the path is on nsfs, the file system of all namespaces.
     */
    private boolean isMounted() {
        try {
            return Files.exists(path)
                    && Files.getAttribute(path, "unix:dev").equals(Files.getAttribute(OWN_NAMESPACE, "unix:dev"));
        } catch (IOException e) {
            return false; // Docker has just removed the file.
        }
    }

    /**
     * Returns the reason why the DNS proxy of a running container failed to start, or empty if there was no failure.
     */
    synchronized Optional<String> failure() {
        return hasStarted && !isClosed ? Optional.ofNullable(failure) : Optional.empty();
    }

    synchronized void close() throws IOException {
        isClosed = true;
        if (proxy != null) {
            proxy.close();
        }
    }
}
