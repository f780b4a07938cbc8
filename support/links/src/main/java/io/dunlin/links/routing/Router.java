package io.dunlin.links.routing;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.hooks.ClusterScope;
import io.dunlin.gossip.hooks.HookedTransport;
import io.dunlin.gossip.hooks.RoutingDrop;
import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.transport.internal.Transport;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Refused;
import io.dunlin.links.Link;
import io.dunlin.links.LinkServer;
import io.dunlin.links.Links;
import io.dunlin.links.envelope.LinkMessage;
import io.dunlin.links.envelope.PortFrameCodec;
import io.dunlin.links.forwarding.Directory;
import io.dunlin.links.forwarding.Directory.Peer;
import io.dunlin.links.forwarding.ForwardingContext;
import io.dunlin.links.forwarding.OpenLinks;
import io.dunlin.links.forwarding.PeerLink;
import io.dunlin.links.forwarding.RoutedTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The routing of one member. It is the protocol's transport and hooks, and the node's {@link Routing}.
 * <ol>
 *   <li>The member announces in its metadata that it supports routing, and accepts links.
 *   <li>Before its first join, {@link Admission} has a seed run the dial-back check, and decides which kind it is.
 *   <li>If it is outbound-only, it advertises its stand-in address, and {@link HomeNodes} keeps its two links.
 *   <li>{@link RoutedTransport} puts whatever cannot be sent directly into envelopes, and forwards those of others.
 *   <li>A missed probe, or a request of the node, starts the search for a detour.
 * </ol>
 * The methods of {@link Routing} are thread-safe. All others are confined to the protocol thread.
 */
public final class Router implements Routing, HookedTransport {
    private static final PrintableLog LOG = PrintableLog.of(Router.class);

    private final RoutingOptions options;
    private final LinkNetwork network;
    private final Clock clock;
    private final Directory directory;
    private final ForwardingContext context;
    private final RoutedTransport transport;
    private final Set<CompletableFuture<Optional<Reachability>>> rechecks = ConcurrentHashMap.newKeySet();
    private volatile Reachability reachability = Reachability.UNKNOWN;
    private volatile @Nullable InetSocketAddress bound;
    private volatile boolean isClosed;
    private @Nullable Membership membership;
    private @Nullable RunningRouter running;
    private boolean hasMemberChanges;
    private boolean hasAnnouncementChanges;

    /**
     * Creates a router that starts with the protocol.
     *
     * @param sockets the transport that reaches ordinary members directly
     * @param maxHeap the maximum heap size of the process, in bytes
     */
    public Router(
            Links.Identity identity,
            RoutingOptions options,
            Clock clock,
            RandomGenerator random,
            Transport sockets,
            LinkNetwork network,
            long maxHeap) {
        this.options = options;
        this.network = network;
        this.clock = new UntilClosed(clock);
        this.directory = new Directory(identity.name());
        this.context = new ForwardingContext(
                identity.name(),
                this.clock,
                random,
                sockets,
                new PortFrameCodec(identity.label(), identity.keys()),
                identity.keys() != null,
                directory,
                new OpenLinks(new LinkChanges()),
                new Drops(),
                maxHeap);
        this.transport =
                new RoutedTransport(context, (token, port) -> running().checks().tokenArrived(token, port));
    }

    private RunningRouter running() {
        return Objects.requireNonNull(running, "the member has not been started");
    }

    // ---- the protocol's transport

    @Override
    public InetSocketAddress start(Receiver receiver) throws IOException {
        network.start(new LinkEvents(
                context, options.host(), (link, message) -> running().handle(link, message)));
        InetSocketAddress address = transport.start(receiver);
        bound = address;
        return address;
    }

    @Override
    public void send(InetSocketAddress to, byte[] packet) {
        transport.send(to, packet);
    }

    @Override
    public void call(
            InetSocketAddress to, byte[] request, boolean wantsReply, long timeoutNanos, Consumer<CallResult> done) {
        transport.call(to, request, wantsReply, timeoutNanos, done);
    }

    @Override
    public void resolve(InetSocketAddress name, Consumer<List<InetSocketAddress>> done) {
        running().admission().resolve(name, done);
    }

    @Override
    public void close() {
        isClosed = true;
        transport.close();
        network.close();
        rechecks.forEach(recheck -> complete(recheck, false));
    }

    // ---- the protocol's hooks

    @Override
    public void started(Membership membership, InetSocketAddress advertised) {
        this.membership = membership;
        running = new RunningRouter(
                context, options, network, transport, membership, boundAddress(), advertised, result -> {
                    reachability = result;
                    tellHost(() -> options.host().reachabilityChanged(result));
                });
        running.start();
    }

    @Override
    public void stored(NodeState member) {
        hasAnnouncementChanges |= directory.update(member);
        if (!hasMemberChanges) {
            hasMemberChanges = true;
            clock.execute(this::membersChanged);
        }
    }

    private void membersChanged() {
        hasMemberChanges = false;
        if (hasAnnouncementChanges) {
            hasAnnouncementChanges = false;
            tellHost(options.host()::homesChanged);
        }
        running().membersChanged();
    }

    @Override
    public void probeMissed(String member) {
        checkRoute(member);
    }

    /** Gossip between two outbound-only members depends on others, so its silence may only mean that those have failed. */
    @Override
    public boolean isHeardOutsideGossip(String member) {
        Peer peer = directory.named(member);
        return directory.isOutboundOnly()
                && peer != null
                && peer.isOutboundOnly()
                && options.host().hasPunchedPath(member);
    }

    @Override
    public void beforeJoin(InetSocketAddress seed, Consumer<InetSocketAddress> proceed, Consumer<String> fail) {
        running().admission().admit(seed, proceed, fail);
    }

    @Override
    public void joinAccepted(InetSocketAddress route) {
        running().admission().accepted(route);
    }

    @Override
    public void joinRefused(InetSocketAddress route) {
        running().admission().refused(route);
    }

    @Override
    public ClusterScope scope() {
        return options.scope();
    }

    // ---- the node's view

    @Override
    public Reachability reachability() {
        return reachability;
    }

    @Override
    public List<String> homesOf(String member) {
        Peer peer = directory.named(member);
        return peer == null
                ? List.of()
                : peer.homes().stream()
                        .map(directory::withId)
                        .filter(Objects::nonNull)
                        .map(Peer::name)
                        .toList();
    }

    @Override
    public boolean supports(String member) {
        Peer peer = directory.named(member);
        return peer != null && peer.announcement() != null;
    }

    @Override
    public List<Link> links() {
        return context.links().current();
    }

    @Override
    public void connect(String member) {
        clock.execute(() -> running().connect(member));
    }

    @Override
    public void checkRoute(String member) {
        clock.execute(() -> {
            Peer peer = directory.named(member);
            if (peer != null) {
                transport.checkRoute(peer.id());
            }
        });
    }

    @Override
    @SuppressWarnings("CollectionUndefinedEquality") // futures are deliberately compared by identity
    public CompletableFuture<Optional<Reachability>> recheck() {
        var result = new CompletableFuture<Optional<Reachability>>();
        rechecks.add(result);
        clock.execute(() -> running().checks().recheck(hasResult -> complete(result, hasResult)));
        if (isClosed) {
            complete(result, false);
        }
        return result;
    }

    @SuppressWarnings("CollectionUndefinedEquality")
    private void complete(CompletableFuture<Optional<Reachability>> recheck, boolean hasResult) {
        rechecks.remove(recheck);
        recheck.complete(hasResult ? Optional.of(reachability) : Optional.empty());
    }

    @Override
    public void redial() {
        clock.execute(() -> running().redial());
    }

    @Override
    public InetSocketAddress boundAddress() {
        return Objects.requireNonNull(bound, "the member has not been started");
    }

    @Override
    public LinkServer linkServer() {
        return network.server();
    }

    @Override
    public void dialBackReceived(byte[] token) {
        Bytes copy = Bytes.wrap(token.clone());
        clock.execute(() -> running().checks().tokenArrived(copy, LinkMessage.DATA_PATH));
    }

    /** Calls the node, whose failure must not leave a change half done. */
    private void tellHost(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            LOG.error("gossip {}: the node failed to handle a change of routing", context.name(), e);
        }
    }

    private final class LinkChanges implements OpenLinks.Listener {
        @Override
        public void up(Link link) {
            tellHost(() -> options.host().linkUp(link));
        }

        @Override
        public void down(Link link) {
            tellHost(() -> options.host().linkDown(link));
        }

        @Override
        public void removed(PeerLink link) {
            running().linkClosed(link);
        }
    }

    /** Forwards to the protocol's counters, which exist only once it has started. */
    private final class Drops implements RoutingDrop.Counter {
        @Override
        public void count(RoutingDrop reason) {
            Objects.requireNonNull(membership).count(reason);
        }

        @Override
        public void count(Refused reason, @Nullable InetSocketAddress from) {
            Objects.requireNonNull(membership).count(reason, from);
        }
    }

    /** A clock whose tasks run only between the router's start and its close. */
    private final class UntilClosed implements Clock {
        private final Clock clock;

        UntilClosed(Clock clock) {
            this.clock = clock;
        }

        @Override
        public long nanoTime() {
            return clock.nanoTime();
        }

        @Override
        public long currentTimeMillis() {
            return clock.currentTimeMillis();
        }

        @Override
        public void execute(Runnable task) {
            clock.execute(() -> run(task));
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            return clock.schedule(delayNanos, () -> run(task));
        }

        private void run(Runnable task) {
            if (!isClosed && running != null) {
                task.run();
            }
        }
    }
}
