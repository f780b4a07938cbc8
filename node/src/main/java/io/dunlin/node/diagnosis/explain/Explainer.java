package io.dunlin.node.diagnosis.explain;

import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.lb.Backend;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.Explanation;
import io.dunlin.node.Explanation.Stage;
import io.dunlin.node.Explanation.Status;
import io.dunlin.node.Explanation.Verdict;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.PeerEndpoint;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Follows a connection attempt, and reports each stage:
 * <ol>
 *   <li>Resolve the name in the source's network. If only a node has it, {@link PublishedPortCheck} takes over.
 *   <li>Check that the source may use its network.
 *   <li>{@link ServiceCheck} applies the port mapping of a virtual IP, and selects the backends.
 *   <li>For each of them, {@link FlowCheck} makes a real attempt, probes the path, and asks the backend's node about
 *       its rules and listeners. {@link Responder} answers there.
 * </ol>
 *
 * <p>All waits are bounded, and most overlap, so an explanation takes less than five seconds. Thread-safe.
 */
public record Explainer(NodeView node) {
    static final String END_ISOLATION =
            "attach both workloads to a common network, as with \"overlay-node service create --network NETWORK\"";

    private static final Duration NETWORK_SEARCH_TIMEOUT = Duration.ofSeconds(2);

    static String restart(String peer) {
        return "start node " + peer
                + " again, or restore the connection to it; \"overlay-node status\" shows its state";
    }

    /** Reports that a peer is out of reach. If this node is cut off itself, the peer may well be running. */
    static void failOnPeer(NodeView node, Report report, Stage stage, String cause, String fix) {
        node.clusterProblem()
                .ifPresentOrElse(
                        problem -> report.fail(
                                stage, cause + ", as seen from " + node.name() + ": " + problem.cause(), problem.fix()),
                        () -> report.fail(stage, cause, fix));
    }

    /**
     * Explains a connection.
     *
     * @param source the endpoint that connects, or null for the node's host
     * @throws IllegalArgumentException if the target is invalid
     */
    public Explanation explain(@Nullable LocalEndpoint source, String text) throws InterruptedException {
        Target target = Target.parse(text);
        var report = new Report();
        List<IpAddress> addresses = source == null
                ? null
                : target.resolve(source.network(), node.directory()).orElse(null);
        if (source != null && addresses != null) {
            follow(source, target, addresses, report);
        } else {
            addUnresolved(source, target, report);
        }
        if (report.hasFailed()) {
            // Whatever has failed is only a symptom of such a problem.
            node.fatalProblem()
                    .ifPresent(fatal -> report.blame(
                            fatal.subject() + ": " + fatal.detail(),
                            "remove that cause, and restart node " + node.name()));
        }
        return report.finish();
    }

    private void follow(LocalEndpoint source, Target target, List<IpAddress> all, Report report)
            throws InterruptedException {
        report.ok(Stage.NAME, describe(target, all));
        IpAddress first = all.stream()
                .filter(address -> source.addressLike(address).isPresent())
                .findFirst()
                .orElse(null);
        addNetwork(source, first != null || all.isEmpty(), report);
        if (report.hasFailed()) {
            return;
        }
        var check = new ServiceCheck(node, source, report);
        Optional<ServiceState> balanced = first == null ? Optional.empty() : ServiceState.at(node, source.vni(), first);
        Optional<ServiceState> named = ServiceState.behind(node, source.network(), target.host());
        if (first != null && balanced.isPresent()) {
            check.toVirtualIp(balanced.get(), first, target.port());
        } else if (named.isPresent()) {
            List<Backend> listed = named.get().service().backends().stream()
                    .filter(backend -> backend.addresses().stream().anyMatch(all::contains))
                    .toList();
            check.toBackends(named.get(), listed, target.port());
        } else if (first == null) {
            report.fail(
                    Stage.BACKENDS,
                    "no service with the alias " + target.host() + " has a healthy backend",
                    "overlay-node service ls");
        } else if (source.gateways().contains(first)) {
            report.unchecked(Stage.BACKENDS, first + " is the gateway address");
            report.doubt("the gateway address is not a workload", "query it with a DNS client, such as dig");
        } else {
            check.toAddresses(
                    all.stream().filter(each -> each.isIpv4() == first.isIpv4()).toList(), target.port());
        }
    }

    private static String describe(Target target, List<IpAddress> addresses) {
        if (target.literal().isPresent()) {
            return target.host() + " is an address";
        }
        return switch (addresses.size()) {
            case 0 -> target.host() + " is known, but has no address";
            case 1 -> target.host() + " resolves to " + addresses.get(0);
            case 2 -> target.host() + " resolves to " + addresses.get(0) + " and " + addresses.get(1);
            default -> target.host() + " resolves to " + addresses.size() + " addresses";
        };
    }

    private static void addNetwork(LocalEndpoint source, boolean hasIpVersion, Report report) {
        String client = "endpoint " + source.spec().name();
        if (source.isIsolated()) {
            report.fail(Stage.NETWORK, client + " is isolated", END_ISOLATION);
        } else if (source.refusal() != null) {
            report.fail(
                    Stage.NETWORK,
                    client + " has lost its address: " + source.refusal(),
                    "restart the workload, or attach the endpoint again");
        } else if (!hasIpVersion) {
            report.fail(
                    Stage.NETWORK,
                    client + " has no address of the target's IP version",
                    "give both an address in the same subnet");
        } else {
            report.ok(
                    Stage.NETWORK,
                    client + " (" + source.spec().addresses().getFirst() + ") is in the same network, "
                            + source.network().name());
        }
    }

    private void addUnresolved(@Nullable LocalEndpoint source, Target target, Report report)
            throws InterruptedException {
        String host = target.host();
        PeerEndpoint lost = node.networks().stream()
                .filter(network -> source == null || network.equals(source.network()))
                .flatMap(network -> node
                        .remoteEndpoints(Objects.requireNonNull(network.vni()).value())
                        .stream()
                        .filter(each -> each.isHeld()
                                && LegalName.isLegal(each.node())
                                && (each.name().equalsIgnoreCase(host)
                                        || host.equalsIgnoreCase(each.name() + "." + network.name()))))
                .findFirst()
                .orElse(null);
        if (lost != null) {
            failOnPeer(
                    node,
                    report,
                    Stage.NAME,
                    "endpoint " + host + " is on node " + lost.node() + ", which is down",
                    restart(lost.node()));
            return;
        }
        Optional<String> loss = source == null
                ? Optional.empty()
                : node.addressLoss(
                        source.vni(),
                        host.replaceFirst(
                                "(?i)\\." + Pattern.quote(source.network().name()) + "$", ""));
        if (loss.isPresent()) {
            report.fail(Stage.NAME, loss.get(), "if this lasts, \"overlay-node status\" on its node says why");
            return;
        }
        String unknown = "node " + node.name() + " knows no service, endpoint or node called " + host;
        try {
            Optional<String> other = otherNetwork(target)
                    .filter(name ->
                            source == null || !name.equals(source.network().name()));
            if (other.isPresent()) {
                report.ok(Stage.NAME, host + " is in network " + other.get());
                addOtherNetwork(source, target, other.get(), report);
                return;
            }
        } catch (ExecutionException | TimeoutException e) {
            unknown += " (other networks could not be searched: " + Objects.requireNonNullElse(e.getCause(), e) + ")";
        }
        // Nodes come last, because the endpoint of an agent or an Overlay has the name of its node.
        Optional<String> owner =
                node.nodeCalled(target.literal().map(IpAddress::toString).orElse(host));
        Optional<NodeView.ClusterProblem> problem = node.clusterProblem();
        Optional<String> task = taskCalled(source, host);
        if (owner.isPresent() && source == null) {
            new PublishedPortCheck(node, owner.get(), target, report).run();
        } else if (owner.isPresent()) {
            // A connection from the host would prove nothing, because the endpoint may have no way out of its network.
            report.unchecked(Stage.NAME, host + " is node " + owner.get());
            report.doubt(
                    "connections from an endpoint to a host are not followed",
                    "test the published port on a node that is not an agent, without --from or --network: overlay-node"
                            + " explain " + target);
        } else if (task.isPresent()) {
            report.fail(Stage.NAME, unknown, "use the task's full name, " + task.get() + ", or its service's name");
        } else if (problem.isPresent()) {
            report.fail(
                    Stage.NAME,
                    unknown + ", and " + problem.get().cause(),
                    problem.get().fix());
        } else if (target.literal().isPresent() || LegalName.mayBeExternal(host)) {
            report.unchecked(Stage.NAME, unknown);
            report.doubt(host + " is not part of the overlay", "test external hosts from the workload, as with curl");
        } else if (source == null) {
            report.unchecked(Stage.NAME, unknown);
            report.doubt(
                    unknown,
                    "check the name with \"overlay-node service ls\"; in a swarm, select its network with --network");
        } else {
            report.fail(
                    Stage.NAME,
                    unknown,
                    "check the name with \"overlay-node service ls\" and \"overlay-node status\"; in a swarm, only a"
                            + " manager knows all networks");
        }
    }

    /** Returns the full name of the task in a slot such as {@code web.1}. Only that name resolves. */
    private Optional<String> taskCalled(@Nullable LocalEndpoint source, String slot) {
        String prefix = slot.toLowerCase(Locale.ROOT) + ".";
        List<NetworkSpec> networks = source == null ? node.networks() : List.of(source.network());
        return networks.stream()
                .flatMap(network -> ServiceState.behind(node, network, slot.replaceFirst("\\.\\d+$", "")).stream())
                .flatMap(state -> state.service().backends().stream())
                .map(Backend::name)
                .filter(name -> name.toLowerCase(Locale.ROOT).startsWith(prefix) && LegalName.isLegal(name))
                .findFirst();
    }

    private static void addOtherNetwork(@Nullable LocalEndpoint source, Target target, String other, Report report) {
        String cause = target.host() + " is in another network, " + other;
        if (source == null) {
            report.unchecked(Stage.NETWORK, "there is no client in that network");
            report.doubt(cause, "overlay-node explain --network " + other + " " + target);
        } else {
            String client = source.spec().name();
            String outside = target.literal().isEmpty() || source.network().isInternal()
                    ? ""
                    : "if an outside host is meant, the client reaches it through its gateway, unless this host has an endpoint in "
                            + other + "; otherwise, ";
            report.add(
                    Stage.NETWORK,
                    Status.FAILED,
                    "endpoint " + client + " is in network " + source.network().name());
            report.conclude(
                    Verdict.UNREACHABLE,
                    cause,
                    outside + "attach the client to it: overlay-node endpoint attach --network " + other + " --name "
                            + client + " --netns NAMESPACE, or create its service with --network " + other);
        }
    }

    private Optional<String> otherNetwork(Target target)
            throws InterruptedException, ExecutionException, TimeoutException {
        Optional<String> attached = node.networks().stream()
                .filter(network -> target.resolve(network, node.directory()).isPresent())
                .map(NetworkSpec::name)
                .findFirst();
        if (attached.isPresent() || target.literal().isPresent()) {
            return attached;
        }
        // The search is only a hint, so it must not wait for managers that have no quorum.
        var search = new FutureTask<Optional<String>>(() -> node.networkWith(target.host()));
        BlockingThreads.builder().name("dunlin-explain").start(search);
        return search.get(NETWORK_SEARCH_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    }
}
