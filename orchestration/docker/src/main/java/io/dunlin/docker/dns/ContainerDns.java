package io.dunlin.docker.dns;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.pacing.FairPermits;
import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.docker.engine.ContainerNames;
import io.dunlin.lb.dns.Zone;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Resolves overlay DNS names for Docker containers. A container sends all queries to Docker's embedded resolver at
 * 127.0.0.11. In most setups, that resolver forwards them from the host's network namespace, where the node never sees
 * them (ADR 32). The node therefore runs a DNS proxy for each container:
 * <ol>
 *   <li>When a container joins its first overlay network, {@link Sandbox} waits for its network namespace.
 *   <li>{@link DnsProxy} listens in that namespace, and an nftables rule redirects the container's queries to it.
 *   <li>{@link Lookup} answers queries for names in the container's overlay networks.
 *   <li>All other queries are relayed to Docker's resolver ({@link EmbeddedResolver}), which handles them as usual.
 *       A container whose networks are all internal, or allow no egress, gets NXDOMAIN for external names instead.
 *   <li>When the container leaves its last overlay network, or the node stops, the rule is deleted.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class ContainerDns {
    private static final PrintableLog LOG = PrintableLog.of(ContainerDns.class);
    private static final int PERMITS = 1024;
    private static final int MAX_DISTINCT_ERRORS = 32;

    /**
     * A container's membership in one overlay network.
     *
     * @param sandbox the path of the container's network namespace
     * @param dockerNetwork the ID of the Docker network
     * @param aliases the container's network aliases
     */
    public record Member(
            String container, String sandbox, String dockerNetwork, OverlayNetwork overlay, List<String> aliases) {}

    private final DnsProxy.Shared shared;
    private final ContainerNames names;
    private final Predicate<String> needsProxy;
    private final Consumer<String> log;

    /**
     * The containers' network memberships, keyed by address reservation name. Modified under this object's lock, and
     * read by the DNS proxies without locking.
     */
    private final Map<String, Member> members = new ConcurrentHashMap<>();

    // keyed by network namespace path
    private final Map<String, Sandbox> sandboxes = new ConcurrentHashMap<>();
    private final Map<String, String> failures = new ConcurrentHashMap<>();

    private final Set<String> loggedErrors = ConcurrentHashMap.newKeySet();
    private boolean isClosed; // guarded by this

    /**
     * Creates an instance without any containers.
     *
     * @param needsProxy tests whether the named container needs a proxy to resolve the overlay's names; may block
     */
    public ContainerDns(
            Supervisor supervisor,
            LongSupplier nanoClock,
            ContainerNames names,
            Predicate<String> needsProxy,
            Consumer<String> log) {
        this.shared = new DnsProxy.Shared(supervisor, new FairPermits<>(PERMITS), nanoClock);
        this.names = names;
        this.needsProxy = needsProxy;
        this.log = log;
    }

    /** Registers a container's membership in a network. The container's network namespace need not exist yet. */
    public void join(String reservation, Member member) {
        Sandbox sandbox;
        synchronized (this) {
            if (isClosed) {
                return;
            }
            members.put(reservation, member);
            if (sandboxes.containsKey(member.sandbox())) {
                return;
            }
            Consumer<String> errors = error -> logOnce(member.container(), error);
            sandbox = new Sandbox(
                    Path.of(member.sandbox()),
                    namespace -> new DnsProxy(
                            namespace,
                            member.overlay().spec().name(),
                            (query, isStream) -> lookUp(member, namespace, query, isStream),
                            shared,
                            errors));
            sandboxes.put(member.sandbox(), sandbox);
        }
        sandbox.watch(shared.supervisor());
    }

    /**
     * Starts a container's DNS proxy if its network namespace already exists. If this is called while Docker is blocked
     * in a driver call, the proxy starts before the container's process does.
     */
    public void prepare(String path) {
        Sandbox sandbox = sandboxes.get(path);
        if (sandbox != null) {
            var _ = sandbox.poll();
        }
    }

    /**
     * Records that a container is running. From then on, a failure to start its DNS proxy is reported as a problem.
     *
     * @param pid the PID of the container's main process, or 0 if unknown
     */
    public void started(String reservation, long pid, List<String> aliases) {
        Member member = members.computeIfPresent(
                reservation,
                (_, old) -> new Member(old.container(), old.sandbox(), old.dockerNetwork(), old.overlay(), aliases));
        Sandbox sandbox = member == null ? null : sandboxes.get(member.sandbox());
        if (member != null && sandbox != null) {
            sandbox.started(pid);
            report(member, sandbox);
        }
    }

    /** Retries starting the proxies that failed to start. */
    public void retry() {
        sandboxes.forEach((path, sandbox) -> {
            sandbox.retry();
            membersOf(path).stream().findFirst().ifPresent(member -> report(member, sandbox));
        });
    }

    private void report(Member member, Sandbox sandbox) {
        Optional<String> failure = sandbox.failure().filter(_ -> needsProxy.test(member.container()));
        if (failure.isEmpty()) {
            failures.remove(member.sandbox());
            return;
        }
        String gateway = member.overlay().gateways().stream()
                .filter(IpAddress::isIpv4)
                .map(IpAddress::toString)
                .findFirst()
                .orElse("GATEWAY");
        String problem = "container " + member.container()
                + " cannot resolve names on other hosts: its DNS proxy at "
                + DnsProxy.ADDRESS.getHostString() + ":" + DnsProxy.ADDRESS.getPort() + " did not start ("
                + failure.get() + "). Recreate the container with \"--dns " + gateway + "\", or with \"dns: " + gateway
                + "\" in its Compose file";
        synchronized (this) {
            if (sandboxes.containsKey(member.sandbox()) && !problem.equals(failures.put(member.sandbox(), problem))) {
                LOG.warn(log, problem);
            }
        }
    }

    /** Returns one message for each container that cannot resolve overlay DNS names, including the remedy. */
    public List<String> failures() {
        return failures.values().stream().sorted().toList();
    }

    /** Removes a container from a network. Does nothing if it is not a member. */
    public void leave(String reservation) {
        Member member;
        Sandbox sandbox;
        synchronized (this) {
            member = members.remove(reservation);
            if (member == null || !membersOf(member.sandbox()).isEmpty()) {
                return;
            }
            failures.remove(member.sandbox());
            sandbox = sandboxes.remove(member.sandbox());
        }
        try {
            if (sandbox != null) {
                sandbox.close();
            }
        } catch (IOException e) {
            logOnce(member.container(), e.toString());
        }
    }

    private List<Member> membersOf(String sandbox) {
        return members.values().stream()
                .filter(member -> member.sandbox().equals(sandbox))
                .sorted(Comparator.comparing(member -> member.overlay().spec().name()))
                .toList();
    }

    private Optional<Lookup> lookUp(Member client, NetworkNamespace namespace, byte[] query, boolean isStream) {
        List<Member> own = membersOf(client.sandbox());
        List<Zone> zones =
                own.stream().flatMap(member -> zoneOf(member).stream()).toList();
        Optional<Zone> all = zones.stream().findFirst().map(first -> first.beside(zones.subList(1, zones.size())));
        return Lookup.of(
                query,
                isStream,
                all,
                name -> isLocal(name, own),
                name -> isLocal(name, own)
                        || hasOtherNetworks(client, namespace, own.size())
                        || isContainer(name, own));
    }

    /** Docker also knows containers by their IDs, host names and new names, which the node does not. */
    private boolean isContainer(String name, List<Member> clientMemberships) {
        for (Member member : name.contains(".") ? List.<Member>of() : clientMemberships) {
            try {
                if (names.contains(member.dockerNetwork(), name)) {
                    return true;
                }
            } catch (IOException e) {
                logOnce(member.container(), "cannot ask Docker for the names of its containers: " + e);
            }
        }
        return false;
    }

    private boolean hasOtherNetworks(Member client, NetworkNamespace namespace, int overlayNetworks) {
        try {
            return RoutedDevices.count(namespace) > overlayNetworks;
        } catch (IOException e) {
            logOnce(client.container(), "cannot read its routes, so it resolves no external names: " + e);
            return false;
        }
    }

    /** Returns the names that a container can resolve in a network, which are none if it is isolated there. */
    private static Optional<Zone> zoneOf(Member member) {
        boolean isIsolated = member.overlay().isIsolated(member.container());
        return member.overlay()
                .services()
                .zone()
                .map(zone -> isIsolated ? Zone.of(zone.spec()) : zone)
                .map(zone -> member.overlay().allowsEgress() ? zone : zone.internal());
    }

    private boolean isLocal(String name, List<Member> clientMemberships) {
        return members.values().stream()
                .filter(other ->
                        other.container().equals(name) || other.aliases().contains(name))
                .anyMatch(other -> clientMemberships.stream()
                        .anyMatch(own -> own.dockerNetwork().equals(other.dockerNetwork())));
    }

    /** Logs each distinct error only once, because a container could otherwise flood the log by triggering errors. */
    private void logOnce(String container, String error) {
        if (loggedErrors.size() < MAX_DISTINCT_ERRORS && loggedErrors.add(error)) {
            LOG.warn(log, "DNS proxy of container " + container + ": " + error);
        }
    }

    /** Stops all DNS proxies. Any containers that are still running revert to querying Docker's resolver directly. */
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        // Deleting an nftables table waits for an RCU grace period, so the proxies are stopped concurrently.
        try (var threads = BlockingThreads.executor()) {
            members.keySet().forEach(reservation -> threads.execute(() -> leave(reservation)));
        }
    }
}
