package io.dunlin.daemon.forward;

import io.dunlin.common.threads.Flag;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PeerPath;
import io.dunlin.node.PeerStatus;
import io.dunlin.node.PortPolicy;
import io.dunlin.node.Problem;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.settings.Settings;
import io.dunlin.overlay.attach.Member;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.join.SwarmCluster;
import io.dunlin.overlay.settings.EndpointSettings;
import io.dunlin.overlay.settings.JoinRefusedException;
import io.dunlin.overlay.settings.JoinSettings;
import io.dunlin.overlay.settings.NetworkSettings;
import io.dunlin.overlay.settings.Progress;
import io.dunlin.overlay.settings.RuleMode;
import io.dunlin.overlay.settings.Secret;
import io.dunlin.swarm.assembly.SwarmMembership;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A short-lived cluster node with one in-memory endpoint. {@link #close} releases its address and leaves the cluster
 * or the swarm. Thread-safe.
 */
public final class TemporaryNode implements ForwardingNode {
    private static final long PATH_POLL_SECONDS = 1;

    private final Member member;
    private final Member.Attached attached;
    private final OverlayNode node;
    private final Flag closed = new Flag();

    /** Keeps the node from closing while a forwarding is opened. */
    private final ReentrantLock lock = new ReentrantLock();

    private TemporaryNode(Member member, Member.Attached attached) {
        this.member = member;
        this.attached = attached;
        this.node = attached.node();
    }

    /**
     * What a node needs to join a swarm.
     *
     * @param address the local underlay address
     * @param members the addresses of managers or other members
     * @param isPlaintext whether the node may use a network that is not encrypted
     */
    public record SwarmAccess(String name, String address, List<HostPort> members, String token, boolean isPlaintext) {
        /** Omits the token. */
        @Override
        public String toString() {
            return "node " + name + " at " + address + ", through " + members;
        }
    }

    /**
     * Joins a cluster and attaches an endpoint with the same name as the node.
     *
     * @param gossip the node's name, seeds and local listen address, which the data path also uses. Unless it allows
     *     plaintext, the network must be encrypted
     * @param links the proxy through which the node may dial members
     * @param network the network to attach to, or null if the cluster has only one
     * @param progress receives a progress message for each slow step
     * @throws BadInput if the cluster rejects the node, or the network does not exist or has no free address
     */
    public static TemporaryNode join(
            GossipConfig gossip, LinkOptions links, @Nullable String network, Consumer<String> progress)
            throws IOException, InterruptedException {
        NodeOptions options = NodeOptions.DEFAULT.ports(PortPolicy.PREFERRED).links(links);
        return start(
                gossip.name(),
                gossip.listen().host(),
                gossip.seeds(),
                Optional.empty(),
                options.settings().with(NodeSettings.GOSSIP, gossip),
                networkSettings(network, gossip.isPlaintext()),
                progress);
    }

    /**
     * Joins a swarm as a temporary worker, and attaches an endpoint with the node's name and the labels of its token.
     *
     * @param network the network to attach to, or null if the swarm has only one that is attachable
     * @throws BadInput if the token is rejected, or the network cannot be used
     */
    public static TemporaryNode join(SwarmAccess access, @Nullable String network, Consumer<String> progress)
            throws IOException, InterruptedException {
        try {
            SwarmMembership.checkToken(access.token());
        } catch (IllegalArgumentException e) {
            throw new BadInput("--token-file: " + e.getMessage(), e);
        }
        // An attempt takes 20 seconds to fail if a firewall drops the packets.
        progress.accept("joining the swarm through " + access.members().get(0));
        return start(
                access.name(),
                access.address(),
                access.members(),
                Optional.of(access::token),
                Settings.NONE,
                networkSettings(network, access.isPlaintext()),
                progress);
    }

    private static NetworkSettings networkSettings(@Nullable String name, boolean isPlaintext) {
        return new NetworkSettings(
                Optional.ofNullable(name), List.of(), NetworkSettings.encryptedUnless(isPlaintext), false);
    }

    private static TemporaryNode start(
            String name,
            String address,
            List<HostPort> members,
            Optional<Supplier<String>> token,
            Settings node,
            NetworkSettings network,
            Consumer<String> progress)
            throws IOException, InterruptedException {
        var settings = new JoinSettings(
                name,
                members.stream().map(HostPort::toString).toList(),
                Optional.of(new HostPort(address, 0)),
                Optional.empty(),
                token.map(Secret::fixed),
                Optional.empty(),
                network,
                node,
                UnaryOperator.identity(),
                Optional.empty(),
                true,
                new CommandWording(),
                progress);
        var member = new Member(
                settings,
                new EndpointSettings(EndpointSpec.named(name), Map.of(), AccessPolicy.OPEN, RuleMode.SHARED, false),
                Progress.unlimited(settings.wording(), System::nanoTime, progress));
        try {
            return new TemporaryNode(member, member.start());
        } catch (JoinRefusedException e) {
            throw new BadInput(e);
        }
    }

    /** Returns a human-readable message with the node's name and addresses. */
    public String joinMessage() {
        return (attached.swarm().isEmpty() ? "joined the cluster as node " : "joined the swarm as temporary node ")
                + node.name() + ", with "
                + attached.endpoint().spec().addresses().stream()
                        .map(IpAddress::toString)
                        .collect(Collectors.joining(" and "));
    }

    @Override
    public void forward(
            String listen,
            @Nullable String target,
            boolean isUdp,
            BiConsumer<String, String> onStart,
            Consumer<String> errors)
            throws IOException {
        forward(ForwardingSpec.parse(listen, target, isUdp), onStart, errors);
    }

    @Override
    public void connect(String target, Consumer<PrivateSocket> onStart, Consumer<String> errors) throws IOException {
        forward(
                ForwardingSpec.parse(null, target, false).framed(),
                (path, _) -> onStart.accept(new PrivateSocket(Path.of(path), true)),
                errors);
    }

    private void forward(ForwardingSpec desired, BiConsumer<String, String> onStart, Consumer<String> errors)
            throws IOException {
        lock.lock();
        try {
            if (closed.isSet()) {
                return;
            }
            Forwarding forwarding = desired.open(node.supervisor(), attached.endpoint(), errors);
            member.own(forwarding::close);
            onStart.accept(forwarding.listenAddress(), attached.network().spec().name());
        } finally {
            lock.unlock();
        }
        try {
            watchPaths(errors);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Logs each unreachable peer once. Without this message, the only symptom of a firewall or router that drops the
     * packets would be connection timeouts.
     *
     * @throws IOException if the swarm has removed the node
     */
    private void watchPaths(Consumer<String> errors) throws IOException, InterruptedException {
        var reported = new HashSet<String>();
        while (!closed.await(TimeUnit.SECONDS.toNanos(PATH_POLL_SECONDS))) {
            Optional<SwarmMembership> removed =
                    attached.swarm().map(SwarmCluster::membership).filter(SwarmMembership::isRemoved);
            if (removed.isPresent()) {
                throw new IOException(removed.get().status().error());
            }
            for (PeerStatus peer : node.peers().all()) {
                if (peer.path().state() == PeerPath.State.BLOCKED && reported.add(peer.name())) {
                    errors.accept(
                            "data path traffic is blocked between this host and node " + peer.name() + remedy(peer));
                }
            }
            for (Problem problem : problemsOfRejectedPeers()) {
                if (reported.add(problem.subject())) {
                    errors.accept(problem.subject() + ": " + problem.detail());
                }
            }
        }
    }

    /** Returns the problems of members that are not listed as peers, because they cannot reach a free port. */
    private List<Problem> problemsOfRejectedPeers() {
        List<Problem> problems = node.health().problems();
        List<String> listed =
                node.peers().all().stream().map(peer -> "node " + peer.name()).toList();
        return problems.stream()
                .filter(problem -> problem.kind().equals(Problem.NODE) && !listed.contains(problem.subject()))
                .toList();
    }

    private String remedy(PeerStatus peer) {
        return node.peers().isOutboundOnly(peer.name())
                ? ", which is behind NAT or a firewall: turn on relaying on a member that both reach"
                : " at " + peer.path().vtep() + ": allow " + ports(peer) + " in both directions";
    }

    private String ports(PeerStatus peer) {
        int own = node.dataPathPort();
        int other = node.peers().freePort(peer.name()).orElse(node.config().port());
        return own == other ? "UDP port " + own : "UDP ports " + own + " and " + other;
    }

    /**
     * Stops forwarding, releases the address and leaves the cluster. Idempotent; a concurrent call blocks until the
     * first has finished.
     */
    @Override
    public void close() throws IOException {
        lock.lock();
        try {
            closed.set();
            member.close();
        } finally {
            lock.unlock();
        }
    }
}
