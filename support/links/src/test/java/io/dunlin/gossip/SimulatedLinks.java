package io.dunlin.gossip;

import io.dunlin.gossip.RoutedCluster.Node;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.links.Link;
import io.dunlin.links.LinkCounter;
import io.dunlin.links.LinkException;
import io.dunlin.links.LinkListener;
import io.dunlin.links.LinkServer;
import io.dunlin.links.routing.LinkNetwork;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The links of one member of a {@link RoutedCluster}. A link delivers in order, until it is closed or goes silent. */
final class SimulatedLinks implements LinkNetwork {
    /** The port that stands for the managers' port: it accepts links, but no gossip. */
    static final int LINK_ONLY_PORT = 2377;

    private static final long KEEPALIVE_NANOS = Duration.ofSeconds(15).toNanos();

    /** The one-way trips of the TCP handshake, the preamble and the link's own handshake. */
    private static final int HANDSHAKE_TRIPS = 6;

    private final RoutedCluster cluster;
    private final Node node;
    private final List<End> ends = new ArrayList<>();
    private @Nullable LinkListener listener;

    SimulatedLinks(RoutedCluster cluster, Node node) {
        this.cluster = cluster;
        this.node = node;
    }

    @Override
    public void start(LinkListener listener) {
        this.listener = listener;
    }

    private LinkListener listener() {
        return Objects.requireNonNull(listener);
    }

    @Override
    public List<InetSocketAddress> listen(InetSocketAddress bound, InetSocketAddress advertised) {
        return List.of();
    }

    @Override
    public CompletableFuture<Link> dial(List<HostPort> addresses, @Nullable String name, Duration timeout) {
        var result = new CompletableFuture<Link>();
        node.dials++;
        for (HostPort address : addresses) {
            Node peer = cluster.at(address.address().getAddress());
            boolean isFiltered = node.spec.onlyLinkPort && address.port() != LINK_ONLY_PORT;
            if (peer == null || isFiltered || peer.isSilent || !cluster.admits(node, peer)) {
                continue;
            }
            if (peer.host.isDown() || !peer.spec.isRouted) {
                var reason = peer.host.isDown() ? LinkException.Reason.UNREACHABLE : LinkException.Reason.UNSUPPORTED;
                cluster.time.after(2 * cluster.latency, () -> fail(result, reason));
            } else if (peer.spec.linksToRefuse-- > 0) {
                cluster.time.after(4 * cluster.latency, () -> fail(result, LinkException.Reason.BUSY));
            } else {
                cluster.time.after(HANDSHAKE_TRIPS * cluster.latency, () -> open(peer, name, result));
            }
            return result;
        }
        cluster.time.after(timeout.toNanos(), () -> fail(result, LinkException.Reason.UNREACHABLE));
        return result;
    }

    private static void fail(CompletableFuture<Link> result, LinkException.Reason reason) {
        result.completeExceptionally(new LinkException(reason, reason.name(), null));
    }

    private void open(Node peer, @Nullable String name, CompletableFuture<Link> result) {
        if (peer.host.isDown() || node.host.isDown()) {
            fail(result, LinkException.Reason.UNREACHABLE);
        } else if (name != null && !name.equals(peer.name)) {
            fail(result, LinkException.Reason.WRONG_PEER);
        } else {
            var near = new End(this, true);
            var far = new End(peer.links, false);
            near.open(far);
            far.open(near);
            result.complete(near);
        }
    }

    @Override
    public boolean isLocal(InetAddress address) {
        return address.equals(Objects.requireNonNullElse(
                node.spec.ownAddress, node.host.address().getAddress()));
    }

    @Override
    public Map<LinkCounter, Long> counters() {
        return Map.of();
    }

    @Override
    public LinkServer server() {
        throw new UnsupportedOperationException("simulated links have no sockets");
    }

    @Override
    public void close() {
        List.copyOf(ends).forEach(End::close);
    }

    /** Makes the open links lose everything, as when a host loses power or a NAT forgets its mappings. */
    void silence() {
        for (End end : List.copyOf(ends)) {
            for (End each : List.of(end, end.other())) {
                each.isSilent = true;
                cluster.time.after(KEEPALIVE_NANOS, each::closed);
            }
        }
    }

    int openLinks() {
        return ends.size();
    }

    private static final class End implements Link {
        private final SimulatedLinks owner;
        private final boolean isDialed;
        private @Nullable End other;
        private boolean isSilent;
        private boolean isOpen = true;

        End(SimulatedLinks owner, boolean isDialed) {
            this.owner = owner;
            this.isDialed = isDialed;
        }

        void open(End peer) {
            other = peer;
            owner.ends.add(this);
            owner.listener().opened(this);
        }

        End other() {
            return Objects.requireNonNull(other);
        }

        private void transmit(Runnable arrival) {
            owner.cluster.time.after(owner.cluster.latency, () -> {
                if (!isSilent && other().isOpen) {
                    arrival.run();
                }
            });
        }

        @Override
        public boolean send(byte[] message) {
            if (isOpen) {
                transmit(() -> other().owner.listener().message(other(), message));
            }
            return isOpen;
        }

        @Override
        public void close() {
            if (isOpen) {
                closed();
                transmit(other()::closed);
            }
        }

        void closed() {
            if (isOpen) {
                isOpen = false;
                owner.ends.remove(this);
                owner.listener().closed(this, "closed");
            }
        }

        @Override
        public String peer() {
            return other().owner.node.name;
        }

        @Override
        public InetSocketAddress remoteAddress() {
            RoutedCluster.Spec spec = other().owner.node.spec;
            return spec.isBehindNat || spec.hasSourceNat ? RoutedCluster.NAT_ADDRESS : other().localAddress();
        }

        @Override
        public InetSocketAddress localAddress() {
            return owner.node.host.address();
        }

        @Override
        public Kind kind() {
            return Kind.TCP;
        }

        @Override
        public boolean isDialed() {
            return isDialed;
        }

        @Override
        public Optional<HostPort> dialedAddress() {
            return Optional.of(remoteAddress())
                    .filter(_ -> isDialed)
                    .map(address -> new HostPort(address.getHostString(), address.getPort()));
        }

        @Override
        public boolean isAuthenticated() {
            return owner.cluster.hasKey;
        }

        @Override
        public boolean isOpen() {
            return isOpen;
        }

        @Override
        public boolean offerPacket(MemorySegment segment, long offset, int length) {
            return false;
        }

        @Override
        public void flushPackets() {}
    }
}
