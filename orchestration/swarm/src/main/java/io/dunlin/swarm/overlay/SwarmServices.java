package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.background.RestartingLoop;
import io.dunlin.node.reconcile.OfferedService;
import io.dunlin.swarm.service.stored.ParsedService;
import io.dunlin.swarm.service.stored.ParsedServices;
import io.dunlin.swarm.service.stored.PortCodec;
import io.dunlin.vxlan.threads.BlockingThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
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

    private static final String APPLY_FAILED = "cannot apply the swarm's services on this node";

    private final ClusterMember membership;
    private final Consumer<Map<String, List<OfferedService>>> offer;
    private final FailureLog failures;
    private final FailureLog unreadable;
    private final BlockingQueue<Assignments> latest = new ArrayBlockingQueue<>(1);
    private final Consumer<Assignments> listener = this::onAssignments;
    private final ParsedServices parsed = new ParsedServices();
    private final Thread thread;

    /** The view whose services are in effect, or null if the latest attempt failed. Confined to the thread. */
    private @Nullable NodeView applied;

    /**
     * Starts delivering updates.
     *
     * @param offer receives all services, keyed by network name; if it throws, it is called again later
     * @param log receives a log line for each failure
     */
    public SwarmServices(
            ClusterMember membership, Consumer<Map<String, List<OfferedService>>> offer, Consumer<String> log) {
        this.membership = membership;
        this.offer = offer;
        this.failures = new FailureLog(log);
        this.unreadable = new FailureLog(log);
        this.thread = BlockingThreads.builder().name("dunlin-swarm-services").start(RestartingLoop.of(this::run));
        membership.addListener(listener);
    }

    private void onAssignments(Assignments assignments) {
        latest.clear();
        var _ = latest.offer(assignments);
    }

    private void run() {
        try {
            while (true) {
                Assignments assignments = failures.all().isEmpty()
                        ? latest.take()
                        : latest.poll(RETRY_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                Optional.ofNullable(assignments).or(membership::assignments).ifPresent(this::apply);
            }
        } catch (InterruptedException e) {
            // The node is shutting down.
        }
    }

    private void apply(Assignments assignments) {
        NodeView view = assignments.view();
        if (applied != null && hasSameEffect(applied, view)) {
            applied = view;
            return;
        }
        applied = null;
        try {
            var skipped = new HashMap<String, String>();
            Map<String, List<OfferedService>> services = services(view, skipped);
            unreadable.replace(skipped);
            offer.accept(services);
            failures.clear(APPLY_FAILED);
            applied = view;
        } catch (RuntimeException | VirtualMachineError e) {
            if (!Thread.currentThread().isInterrupted()) {
                failures.raise(APPLY_FAILED, e);
            }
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
    public Map<String, List<OfferedService>> current() {
        return services(membership.assignments().orElseThrow().view(), new HashMap<>());
    }

    /** @param skipped receives the reason for each service that cannot be read */
    private Map<String, List<OfferedService>> services(NodeView view, Map<String, String> skipped) {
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
        return byNetwork;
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
        thread.interrupt();
    }
}
