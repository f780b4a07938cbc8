package io.dunlin.node.edge.dns;

import io.dunlin.node.EndpointSpec;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the resolv.conf of each named network namespace in which the node has endpoints. If a namespace has several
 * endpoints, the file lists the gateway of the oldest one. When that endpoint is detached, the file is updated so that
 * running programs also see the change. A failed write does not prevent attaching the endpoint; the failure is
 * reported, and the write is retried until it succeeds. Thread-safe.
 */
final class NamespaceFiles {
    /**
     * The directories in which ip-netns(8) keeps named network namespaces. Other namespaces get no resolv.conf, because
     * no program would read it.
     */
    private static final List<Path> NETNS_DIRECTORIES = List.of(Path.of("/run/netns"), Path.of("/var/run/netns"));

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    /** Identifies an endpoint, whose name is unique only within its network. */
    private record Name(Vni network, String endpoint) {}

    private record Content(List<IpAddress> nameservers, List<String> search) {}

    private final NamespaceResolvConf files;
    private final String owner;
    private final ErrorLog errors;
    private final Map<String, SequencedMap<Name, Content>> byNamespace = new HashMap<>();

    /** The network namespaces whose resolv.conf could not be written. */
    private final Set<String> unwritten = new HashSet<>();

    private final ScheduledExecutorService retries;

    /**
     * Creates an instance with no endpoints.
     *
     * @param owner identifies the node in the files of persistent endpoints
     * @param retries the executor that retries failed writes; it is shut down by {@link #close}
     */
    NamespaceFiles(NamespaceResolvConf files, String owner, ErrorLog errors, ScheduledExecutorService retries) {
        this.owner = owner;
        this.retries = retries;
        this.files = files;
        this.errors = errors;
    }

    /**
     * Moves aside the stale resolv.conf files left behind by killed nodes. Programs that are already running in a
     * namespace continue to see the stale file until an endpoint is attached to that namespace again.
     */
    synchronized void setAsideAbandoned() {
        try {
            files.setAsideAbandoned();
        } catch (IOException e) {
            errors.record("cannot clean up a resolv.conf left by a killed node", e);
        }
    }

    /**
     * Stops retrying failed writes, and removes the stale resolv.conf files left behind by killed nodes. A namespace is
     * skipped if an endpoint has since been attached to it.
     */
    synchronized void close() {
        retries.shutdownNow();
        try {
            files.removeAbandoned();
        } catch (IOException e) {
            errors.record("cannot clean up a resolv.conf left by a killed node", e);
        }
    }

    /** Makes the file of an endpoint's namespace outlive the node. Call this before {@link #attached}. */
    synchronized void persist(EndpointSpec endpoint) {
        String namespace = namespaceOf(endpoint);
        if (namespace != null) {
            files.persist(namespace, owner);
            var endpoints = byNamespace.get(namespace);
            if (endpoints != null) {
                change(namespace, endpoints.firstEntry().getValue());
            }
        }
    }

    /** Removes the files that earlier runs have left for persistent endpoints that are not attached. */
    synchronized void removeLeftovers() throws IOException {
        files.removeLeftovers(owner);
    }

    /**
     * Registers an attached endpoint.
     *
     * @param nameservers the DNS servers that the endpoint can reach
     * @param search the search domains
     */
    synchronized void attached(Vni network, EndpointSpec endpoint, List<IpAddress> nameservers, List<String> search) {
        String namespace = namespaceOf(endpoint);
        if (namespace == null) {
            return;
        }
        var endpoints = byNamespace.computeIfAbsent(namespace, _ -> new LinkedHashMap<>());
        var content = new Content(nameservers, search);
        endpoints.put(new Name(network, endpoint.name()), content);
        if (endpoints.size() == 1) {
            write(namespace, content);
        }
    }

    synchronized void detached(Vni network, EndpointSpec endpoint) {
        String namespace = namespaceOf(endpoint);
        var endpoints = namespace == null ? null : byNamespace.get(namespace);
        if (namespace == null || endpoints == null) {
            return;
        }
        var name = new Name(network, endpoint.name());
        boolean wasFirst = endpoints.firstEntry().getKey().equals(name);
        endpoints.remove(name);
        if (endpoints.isEmpty()) {
            byNamespace.remove(namespace);
            clearWriteError(namespace);
            remove(namespace);
        } else if (wasFirst) {
            change(namespace, endpoints.firstEntry().getValue());
        }
    }

    /** Returns the name of the endpoint's namespace, or null if it is not a named namespace. */
    private static @Nullable String namespaceOf(EndpointSpec endpoint) {
        if (!(endpoint.place() instanceof EndpointSpec.Place.NamespacePath(Path path))) {
            return null;
        }
        Path directory = path.getParent();
        return directory != null && NETNS_DIRECTORIES.contains(directory) ? String.valueOf(path.getFileName()) : null;
    }

    private void write(String namespace, Content content) {
        try {
            files.write(namespace, content.nameservers(), content.search());
            clearWriteError(namespace);
        } catch (IllegalArgumentException e) {
            errors.record(alarmName(namespace), e);
        } catch (IOException e) {
            unwritten.add(namespace);
            errors.raise(alarmName(namespace), e.getMessage() == null ? e.toString() : e.getMessage());
            if (!retries.isShutdown()) {
                var _ = retries.schedule(() -> retry(namespace), RETRY_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            }
        }
    }

    private synchronized void retry(String namespace) {
        var endpoints = byNamespace.get(namespace);
        if (endpoints != null && unwritten.contains(namespace) && !retries.isShutdown()) {
            write(namespace, endpoints.firstEntry().getValue());
        }
    }

    private void clearWriteError(String namespace) {
        if (unwritten.remove(namespace)) {
            errors.clear(alarmName(namespace));
        }
    }

    private static String alarmName(String namespace) {
        return "no resolv.conf for namespace " + namespace;
    }

    private void change(String namespace, Content content) {
        try {
            files.change(namespace, content.nameservers(), content.search());
        } catch (IOException e) {
            errors.record("cannot update the stale gateway in the resolv.conf of namespace " + namespace, e);
        }
    }

    private void remove(String namespace) {
        try {
            files.remove(namespace);
        } catch (IOException e) {
            errors.record("cannot remove the resolv.conf of namespace " + namespace, e);
        }
    }
}
