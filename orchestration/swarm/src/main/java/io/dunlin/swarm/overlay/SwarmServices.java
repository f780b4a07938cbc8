package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Rounds;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.reconcile.OfferedService;
import io.dunlin.swarm.overlay.RemovedServices.Removed;
import io.dunlin.swarm.service.stored.ParsedService;
import io.dunlin.swarm.service.stored.ParsedServices;
import io.dunlin.swarm.service.stored.PortCodec;
import io.dunlin.vxlan.wire.IpProtocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Notifies a listener whenever a swarm service changes in one of this node's networks. The listener runs on a dedicated
 * thread to avoid a deadlock: applying services can block on endpoints, and endpoints can block on the thread that
 * delivers assignments.
 */
public final class SwarmServices implements AutoCloseable {
    /** The interval at which a failed update is retried if no new assignments arrive. */
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(15);

    /** The interval at which the connections of {@linkplain RemovedServices removed services} are checked. */
    private static final Duration DRAIN_INTERVAL = Duration.ofMillis(500);

    private static final String APPLY_FAILED = "cannot apply the swarm's services on this node";

    private final ClusterMember membership;
    private final Consumer<Map<String, List<OfferedService>>> offer;
    private final FailureLog failures;
    private final FailureLog unreadable;
    private final Flag updates = new Flag();
    private final Consumer<Assignments> listener = this::onAssignments;
    private final ParsedServices parsed = new ParsedServices();
    private final Loop loop;

    /** Guarded by this. */
    private final RemovedServices removed;

    /** The view whose services are in effect, or null if the latest attempt failed. Confined to the thread. */
    private @Nullable NodeView applied;

    /**
     * Starts delivering updates.
     *
     * @param offer receives all services, keyed by network name; if it throws, it is called again later
     * @param drain drains a removed service, given its network's name and its own, and returns whether it has connections
     * @param log receives a log line for each failure
     */
    public SwarmServices(
            Supervisor supervisor,
            ClusterMember membership,
            Consumer<Map<String, List<OfferedService>>> offer,
            BiPredicate<String, String> drain,
            Consumer<String> log) {
        this.removed = new RemovedServices(drain);
        this.membership = membership;
        this.offer = offer;
        this.failures = new FailureLog(log);
        this.unreadable = new FailureLog(log);
        this.loop = supervisor.loop(
                "dunlin-swarm-services", Loop.OnFailure.RESTART, new Rounds(this::apply, this::awaitRound));
        loop.start();
        membership.addListener(listener);
    }

    private void onAssignments(Assignments assignments) {
        updates.set();
    }

    private void awaitRound() throws InterruptedException {
        if (isDraining()) {
            updates.awaitAndClear(DRAIN_INTERVAL.toNanos());
        } else {
            updates.awaitAndClear(failures.all().isEmpty() ? Flag.FOREVER : RETRY_INTERVAL.toNanos());
        }
    }

    private synchronized boolean isDraining() {
        return removed.isDraining();
    }

    private void apply() {
        NodeView before = applied;
        applied = null;
        try {
            NodeView view;
            List<Removed> kept;
            Map<Removed, String> ended;
            synchronized (this) {
                Optional<Assignments> assignments = membership.assignments();
                if (assignments.isEmpty()) {
                    return;
                }
                view = assignments.get().view();
                kept = removed.update(assignments.get());
                ended = removed.takeEnded();
            }
            if (before == null || !ended.isEmpty() || !hasSameEffect(before, view)) {
                var skipped = new HashMap<String, String>();
                Map<String, List<OfferedService>> services = services(view, kept, skipped);
                unreadable.replace(skipped);
                offerAfter(ended, services);
            }
            failures.clear(APPLY_FAILED);
            applied = view;
        } catch (RuntimeException e) {
            if (!Thread.currentThread().isInterrupted()) {
                failures.raise(APPLY_FAILED, e);
            }
        }
    }

    /** Removes the drained services first, because a successor with the same definition would inherit their closed ports. */
    private void offerAfter(Map<Removed, String> ended, Map<String, List<OfferedService>> services) {
        var others = new HashMap<>(services);
        ended.forEach((old, network) -> others.computeIfPresent(
                network,
                (_, all) -> all.stream()
                        .filter(each -> !each.spec().name().equals(old.service().name()))
                        .toList()));
        try {
            if (!others.equals(services)) {
                offer.accept(others);
            }
        } finally {
            offer.accept(services);
        }
    }

    /**
     * Returns whether a view differs only by tasks that move no port, or by further endpoints in networks that had
     * some. After any other change of its endpoints, the node may have joined a network that lacks its services.
     */
    private static boolean hasSameEffect(NodeView before, NodeView after) {
        return after.services().equals(before.services())
                && after.networks().equals(before.networks())
                && new HashSet<>(after.endpoints()).containsAll(before.endpoints())
                && attachedNetworks(after).equals(attachedNetworks(before))
                && YieldedPorts.of(after).equals(YieldedPorts.of(before));
    }

    private static Set<String> attachedNetworks(NodeView view) {
        return view.endpoints().stream().map(NodeView.Endpoint::network).collect(Collectors.toSet());
    }

    /**
     * Returns the current errors that prevent this node from applying a swarm service, one line per error. Thread-safe.
     */
    public List<String> failures() {
        return Stream.concat(failures.all().stream(), unreadable.all().stream()).toList();
    }

    /** Returns the current services, keyed by network name. */
    public synchronized Map<String, List<OfferedService>> current() {
        Assignments assignments = membership.assignments().orElseThrow();
        return services(assignments.view(), removed.update(assignments), new HashMap<>());
    }

    /** @param skipped receives the reason for each service that cannot be read */
    private Map<String, List<OfferedService>> services(NodeView view, List<Removed> kept, Map<String, String> skipped) {
        parsed.trim(view.services());
        YieldedPorts yielded = YieldedPorts.of(view);
        Map<String, List<OfferedService>> byNetwork = new HashMap<>();
        Map<String, List<OfferedService>> byId = new HashMap<>();
        for (NetworkEntry network : view.networks()) {
            var offered = new ArrayList<OfferedService>();
            byNetwork.put(network.name(), offered);
            byId.put(network.id(), offered);
        }
        for (ServiceEntry service : view.services()) {
            for (ServiceEntry.Attachment attachment : service.attachments()) {
                List<OfferedService> offered = byId.get(attachment.network());
                if (offered != null) {
                    offered(service, attachment, yielded, skipped).ifPresent(offered::add);
                }
            }
        }
        for (Removed each : kept) {
            List<OfferedService> offered =
                    Objects.requireNonNull(byId.get(each.attachment().network()));
            offered(each.service(), each.attachment(), each.yielded(), skipped)
                    .map(SwarmServices::draining)
                    .ifPresent(offered::add);
        }
        return byNetwork;
    }

    /** Returns what a removed service keeps. Other services may share its aliases, and only TCP ports have connections. */
    private static OfferedService draining(OfferedService service) {
        List<PublishedPort> ports = service.published().stream()
                .filter(port -> port.protocol() == IpProtocol.TCP)
                .toList();
        return new OfferedService(service.spec(), ports, List.of());
    }

    /** Returns a service as it appears in one of its networks. Only its own network carries its published ports. */
    private Optional<OfferedService> offered(
            ServiceEntry service,
            ServiceEntry.Attachment attachment,
            YieldedPorts yielded,
            Map<String, String> skipped) {
        try {
            List<PublishedPort> all =
                    attachment.network().equals(service.network()) ? PortCodec.of(service) : List.of();
            List<PublishedPort> ports = IntStream.range(0, all.size())
                    .filter(index -> !yielded.contains(service, index))
                    .mapToObj(all::get)
                    .toList();
            return Optional.of(new OfferedService(parsed.get(service).spec(attachment), ports, attachment.aliases()));
        } catch (RuntimeException e) {
            skipped.put(
                    "service " + service.name() + " is not available on this node",
                    ParsedService.unreadable(FailureLog.describe(e)));
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        membership.removeListener(listener);
        loop.stop();
    }
}
