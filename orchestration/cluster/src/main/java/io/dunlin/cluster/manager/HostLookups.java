package io.dunlin.cluster.manager;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Follows host names to all their addresses. The lookups run in the background, because every RPC needs the addresses,
 * and must not wait for a name server that is down. Thread-safe.
 */
final class HostLookups {
    /** The shortest time between two lookups of a name. The JVM's own cache may answer them. */
    static final Duration INTERVAL = Duration.ofSeconds(2);

    private final Host host;
    private final Function<InetSocketAddress, List<InetSocketAddress>> resolver;
    private final Executor executor;
    private final Map<InetSocketAddress, Lookup> lookups = new HashMap<>(); // guarded by this

    HostLookups(Host host) {
        this(host, HostLookups::lookUp, task -> host.supervisor().spawn("dunlin-manager-lookup", task));
    }

    /** @param resolver returns all addresses of a name, or none if the lookup fails */
    HostLookups(Host host, Function<InetSocketAddress, List<InetSocketAddress>> resolver, Executor executor) {
        this.host = host;
        this.resolver = resolver;
        this.executor = executor;
    }

    /** Returns the given addresses, each followed by the other addresses of its host name. Blocks. */
    static List<InetSocketAddress> expand(Collection<InetSocketAddress> given) {
        return given.stream()
                .flatMap(each ->
                        each.isUnresolved() ? Stream.of(each) : Stream.concat(Stream.of(each), lookUp(each).stream()))
                .distinct()
                .toList();
    }

    /** Returns whether the host was given as a name, and not as an IP address. */
    static boolean isName(InetSocketAddress address) {
        String text = address.getHostString();
        return !text.contains(":") && !text.chars().allMatch(each -> each == '.' || Character.isDigit(each));
    }

    private static List<InetSocketAddress> lookUp(InetSocketAddress name) {
        try {
            return Stream.of(InetAddress.getAllByName(name.getHostString()))
                    .map(each -> new InetSocketAddress(each, name.getPort()))
                    .toList();
        } catch (UnknownHostException _) {
            return List.of(); // The attempt to connect reports the name.
        }
    }

    /**
     * Returns the addresses that the hosts had last, and starts the lookups that are due. A name that has never resolved
     * is returned as it is, because a proxy may know it.
     */
    synchronized List<InetSocketAddress> latest(List<InetSocketAddress> unresolved) {
        lookups.keySet().retainAll(unresolved);
        return unresolved.stream()
                .flatMap(each -> isName(each)
                        ? lookups.computeIfAbsent(each, Lookup::new).refresh().stream()
                        : Stream.of(new InetSocketAddress(each.getHostString(), each.getPort())))
                .toList();
    }

    private final class Lookup {
        private final InetSocketAddress name;
        private volatile List<InetSocketAddress> addresses;
        private volatile boolean isRunning;
        private long dueAt = host.deadline(INTERVAL.negated());

        Lookup(InetSocketAddress name) {
            this.name = name;
            this.addresses = List.of(name);
        }

        List<InetSocketAddress> refresh() {
            if (!isRunning && host.isExpired(dueAt)) {
                isRunning = true;
                dueAt = host.deadline(INTERVAL);
                try {
                    executor.execute(this::run);
                } catch (RejectedExecutionException _) {
                    isRunning = false; // Without a free thread, the last addresses serve until the next lookup is due.
                }
            }
            return addresses;
        }

        private void run() {
            try {
                List<InetSocketAddress> found = resolver.apply(name);
                if (!found.isEmpty()) {
                    addresses = found;
                }
            } finally {
                isRunning = false;
            }
        }
    }
}
