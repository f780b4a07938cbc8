package io.dunlin.links.routing;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.hooks.ProtocolHooks;
import io.dunlin.gossip.hooks.RoutingAnnouncement;
import io.dunlin.gossip.hooks.RoutingDrop;
import io.dunlin.gossip.wire.internal.ProtocolException;
import io.dunlin.links.envelope.Envelope;
import io.dunlin.links.envelope.LinkMessage;
import io.dunlin.links.envelope.LinkMessage.CheckReport;
import io.dunlin.links.envelope.LinkMessage.CheckRequest;
import io.dunlin.links.envelope.LinkMessage.Open;
import io.dunlin.links.envelope.LinkMessage.Opened;
import io.dunlin.links.envelope.LinkMessage.Referral;
import io.dunlin.links.envelope.LinkMessageCodec;
import io.dunlin.links.forwarding.Directory.Peer;
import io.dunlin.links.forwarding.ForwardingContext;
import io.dunlin.links.forwarding.OpenLinks;
import io.dunlin.links.forwarding.PeerLink;
import io.dunlin.links.forwarding.PeerLink.Role;
import io.dunlin.links.forwarding.RoutedTransport;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The parts of a {@link Router} that need the member's addresses, and the dispatch of link messages to them. */
final class RunningRouter {
    private static final PrintableLog LOG = PrintableLog.of(RunningRouter.class);
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Long enough for three SYN segments, and short enough that a dial does not outlast an outage by much. */
    private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(8);

    private final ForwardingContext context;
    private final OpenLinks links;
    private final RoutingOptions options;
    private final RoutedTransport transport;
    private final ProtocolHooks.Membership membership;
    private final List<InetSocketAddress> linkAddresses;
    private final Dials dials;
    private final DialBackResponder responder;
    private final ReachabilityChecks checks;
    private final HomeNodes homes;
    private final Admission admission;
    private final LinkWarnings warnings;
    private final Set<String> connecting = new HashSet<>();

    /** Created in advance, because a method reference that is first evaluated on a full heap can stay unusable. */
    private final Runnable tickTask = this::tick;

    private @Nullable RoutingAnnouncement announced;

    RunningRouter(
            ForwardingContext context,
            RoutingOptions options,
            LinkNetwork network,
            RoutedTransport transport,
            ProtocolHooks.Membership membership,
            InetSocketAddress bound,
            InetSocketAddress advertised,
            Consumer<Reachability> publish) {
        this.context = context;
        this.links = context.links();
        this.options = options;
        this.transport = transport;
        this.membership = membership;
        this.linkAddresses = network.listen(bound, advertised);
        this.dials = new Dials(context, network, DIAL_TIMEOUT);
        this.responder = new DialBackResponder(context, options.host(), bound.getAddress(), network::isLocal);
        this.checks = new ReachabilityChecks(context, options, dials, network::isLocal, advertised, publish);
        this.homes = new HomeNodes(context, options, membership, dials, this::announce);
        this.admission = new Admission(context, options, membership, dials, checks, homes);
        this.warnings = new LinkWarnings(network::counters, text -> LOG.warn("gossip {}: {}", context.name(), text));
    }

    Admission admission() {
        return admission;
    }

    ReachabilityChecks checks() {
        return checks;
    }

    void start() {
        announce();
        context.clock().schedule(TICK_NANOS, tickTask);
    }

    private void announce() {
        boolean isOutboundOnly = context.directory().isOutboundOnly();
        var announcement = new RoutingAnnouncement(
                options.relays() && !isOutboundOnly,
                links.homes().stream().map(PeerLink::id).toList(),
                isOutboundOnly ? List.of() : linkAddresses);
        if (!announcement.equals(announced)) {
            announced = announcement;
            membership.announce(announcement);
        }
    }

    private void tick() {
        context.clock().schedule(TICK_NANOS, tickTask);
        links.tick();
        context.directory().prune(membership::isKnown);
        transport.prune();
        homes.tick();
        warnings.tick(context.clock().nanoTime());
        membersChanged();
    }

    void membersChanged() {
        admission.membersChanged();
        checks.updateMembersWithoutSupport();
        homes.maintain();
    }

    void handle(PeerLink link, byte[] bytes) {
        try {
            handle(link, LinkMessageCodec.decode(bytes));
        } catch (ProtocolException e) {
            context.drops().count(e.reason(), link.link().remoteAddress());
        }
    }

    private void handle(PeerLink link, LinkMessage message) {
        DialBackCheck check = message instanceof Envelope ? null : checks.on(link);
        switch (message) {
            case CheckRequest request -> responder.handle(link, request);
            case CheckReport report -> {
                if (check != null) {
                    check.reported(report);
                }
            }
            case Referral referral -> {
                if (check != null) {
                    check.finish(new DialBackCheck.Referred(referral.homes()));
                }
            }
            case LinkMessage _
            when !link.link().isAuthenticated() -> context.drops().count(RoutingDrop.UNAUTHENTICATED_LINK);
            case Envelope envelope -> transport.receive(link, envelope);
            case Open open -> open(link, open.asHome());
            case Opened opened -> {
                if (!opened.isAccepted()) {
                    links.close(link);
                }
            }
        }
    }

    private void open(PeerLink link, boolean asHome) {
        boolean isAccepted = !link.link().isDialed() && !context.directory().isOutboundOnly();
        if (isAccepted) {
            links.assign(link, asHome ? Role.CLIENT : Role.ON_DEMAND);
        }
        var _ = link.send(new Opened(isAccepted));
    }

    void linkClosed(PeerLink link) {
        DialBackCheck check = checks.on(link);
        if (check != null) {
            check.finish(new DialBackCheck.Aborted());
        }
        transport.linkClosed(link);
        if (link.role() == Role.HOME) {
            homes.lost(link);
        }
    }

    /** Implements {@link Routing#connect}. */
    void connect(String name) {
        Peer peer = context.directory().named(name);
        if (peer == null || !peer.isDialable() || name.equals(context.name()) || !context.hasKey()) {
            return;
        }
        PeerLink current = links.current(peer.id());
        if (current != null) {
            if (current.role() == Role.ON_DEMAND) {
                current.packetsArrived();
            }
        } else if (connecting.add(name)) {
            dials.dial(peer.dialAddresses(), name, result -> {
                switch (result) {
                    case Dials.Connected(PeerLink link) -> {
                        connecting.remove(name);
                        var _ = link.send(new Open(false));
                        links.assign(link, Role.ON_DEMAND);
                    }
                    case Dials.Failed failed -> {
                        LOG.debug("gossip {}: no link to {}: {}", context.name(), name, failed.why());
                        context.clock().schedule(TICK_NANOS, () -> connecting.remove(name));
                    }
                }
            });
        }
    }

    /** Implements {@link Routing#redial}. */
    void redial() {
        links.all().stream().filter(link -> link.link().isDialed()).forEach(links::close);
        connecting.clear();
        homes.reset();
    }
}
