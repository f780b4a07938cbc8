package io.dunlin.gossip;

import io.dunlin.gossip.ClusterEvidence.Sighting;
import io.dunlin.gossip.PushPuller.Exchange;
import io.dunlin.gossip.hooks.ClusterScope;
import io.dunlin.gossip.hooks.NodeIds;
import io.dunlin.gossip.hooks.ProtocolHooks;
import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.PushPull;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a member from joining another cluster that has the same key, and has taken over an address (docs/adr/0085).
 *
 * <ol>
 *   <li>Routing finds a way to the address. A trusted address is joined at once.
 *   <li>Any other is asked for its members and its {@link Introduction}. That changes nothing on either side.
 *   <li>With {@link ClusterEvidence}, the states are exchanged.
 *   <li>A member that has found no cluster yet waits briefly for its other seeds, and then takes the best response.
 *   <li>All other responders are {@link ForeignNodes}.
 * </ol>
 */
final class JoinGuard {
    /** How long a new member waits for a seed with evidence, once one without has responded. */
    private static final Duration CHOICE_TIMEOUT = Duration.ofSeconds(2);

    private static final String UNRELATED = "it has other members and other seeds";

    private final Clock clock;
    private final MemberTable table;
    private final PushPuller pushPuller;
    private final ProtocolHooks routing;
    private final ForeignNodes foreignNodes;
    private final Supplier<Seeds> seeds;
    private final Supplier<Introduction> introduction;
    private final Function<String, @Nullable Sighting> known;

    private final Set<InetSocketAddress> awaitingRoute = new HashSet<>();
    private final List<Response> undecided = new ArrayList<>();
    private int unanswered;

    /** The member lists of the exchanges that are under way. */
    private final List<List<NodeState>> merging = new ArrayList<>();

    /** The address that routing is being told to accept. */
    private @Nullable InetSocketAddress accepted;

    /** Why an address is called. */
    enum Origin {
        TRUSTED_SEED,
        SEED,
        FORMER_MEMBER
    }

    /** A call to {@code address}, which the transport reaches at {@code route}. */
    private record Call(InetSocketAddress address, InetSocketAddress route, Origin origin, Consumer<Exchange> done) {}

    private record Response(Call call, ClusterEvidence evidence, long sinceNanos) {}

    JoinGuard(
            Clock clock,
            MemberTable table,
            PushPuller pushPuller,
            ProtocolHooks routing,
            ForeignNodes foreignNodes,
            Supplier<Seeds> seeds,
            Supplier<Introduction> introduction,
            Function<String, @Nullable Sighting> known) {
        this.clock = clock;
        this.table = table;
        this.pushPuller = pushPuller;
        this.routing = routing;
        this.foreignNodes = foreignNodes;
        this.seeds = seeds;
        this.introduction = introduction;
        this.known = known;
    }

    /** Exchanges the state with the member at an address, unless it belongs to another cluster. */
    void join(InetSocketAddress address, Origin origin, Consumer<Exchange> done) {
        awaitingRoute.add(address);
        unanswered++;
        routing.beforeJoin(
                address,
                route -> {
                    awaitingRoute.remove(address);
                    unanswered--;
                    // Only this cluster's own members forward to a stand-in address.
                    start(new Call(address, route, origin, done), NodeIds.isStandIn(address));
                },
                error -> {
                    awaitingRoute.remove(address);
                    unanswered--;
                    done.accept(new Exchange(0, error));
                    decide();
                });
    }

    /** Like {@link #join}, for the peer of a link that this member has dialed. */
    void joinLinkPeer(String peer, Consumer<Exchange> done) {
        InetSocketAddress route = NodeIds.linkPeer(NodeIds.of(peer));
        NodeState member = table.get(peer);
        boolean isSearching = seeds.get().isSearching();
        if (route.equals(accepted)
                || routing.scope().trust() == ClusterScope.Trust.ALL
                || (member != null && MemberTable.isLive(member))
                || (isSearching && seeds.get().areAllTrusted())) {
            pushPuller.join(route, done);
        } else {
            start(new Call(route, route, isSearching ? Origin.SEED : Origin.FORMER_MEMBER, done), false);
        }
    }

    /** Returns whether a join through the given address is waiting for a link or for the dial-back check. */
    boolean isAwaitingRoute(InetSocketAddress address) {
        return awaitingRoute.contains(address);
    }

    /** Returns whether the address has been reported as belonging to another cluster. */
    boolean isForeign(InetSocketAddress address) {
        return foreignNodes.isReported(address);
    }

    private void start(Call call, boolean isTrusted) {
        if (isTrusted || call.origin() == Origin.TRUSTED_SEED || routing.scope().trust() == ClusterScope.Trust.ALL) {
            exchange(call, null, false);
            return;
        }
        unanswered++;
        pushPuller.pull(call.route(), state -> answered(call, state), error -> {
            unanswered--;
            call.done().accept(new Exchange(0, error));
            decide();
        });
    }

    private void answered(Call call, PushPull state) {
        unanswered--;
        var evidence = new ClusterEvidence(introduction.get(), Introduction.decode(state.userState()), state.nodes());
        undecided.add(new Response(call, evidence, clock.nanoTime()));
        decide();
        if (!undecided.isEmpty()) {
            clock.schedule(CHOICE_TIMEOUT.toNanos(), this::decide);
        }
    }

    /** Judges the responses again, because each exchange may bring evidence for the others. */
    private void decide() {
        List<Response> responses = List.copyOf(undecided);
        undecided.clear();
        for (Response response : responses) {
            ClusterEvidence evidence = response.evidence();
            var local = new ArrayList<>(table.states());
            merging.forEach(local::addAll);
            Optional<String> conflict = routing.scope().conflict(local, evidence.members());
            if (conflict.isPresent()) {
                refuse(response, conflict.get());
            } else if (isSameCluster(response.call(), evidence)) {
                exchange(response.call(), evidence, evidence.isJoining());
            } else if (response.call().origin() == Origin.SEED
                    && seeds.get().isSearching()
                    && !(seeds.get().isListedByName() && evidence.followsOtherNames())) {
                undecided.add(response);
            } else {
                refuse(response, UNRELATED);
            }
        }
        if (!undecided.isEmpty()
                && merging.isEmpty()
                && (unanswered == 0
                        || clock.nanoTime() - undecided.getFirst().sinceNanos() >= CHOICE_TIMEOUT.toNanos())) {
            Response best = Collections.max(
                    undecided, Comparator.comparingLong(each -> each.evidence().sharedSeeds()));
            undecided.remove(best);
            exchange(best.call(), best.evidence(), false);
        }
    }

    private boolean isSameCluster(Call call, ClusterEvidence evidence) {
        if (evidence.sharesMember(known) || evidence.sharesMostSeeds()) {
            return true;
        }
        boolean isSearching = seeds.get().isSearching();
        return call.origin() == Origin.SEED
                && (routing.scope().isNamedBy(evidence.members())
                        || evidence.hasNoOtherSeeds()
                        || (!isSearching && isCutOff(evidence.local().name()) && evidence.isBehind(call.address())));
    }

    private boolean isCutOff(String self) {
        return table.states().stream()
                .filter(MemberTable::isLive)
                .allMatch(member -> member.name().equals(self) || NodeIds.isStandIn(member.address()));
    }

    /** A seed that is itself still joining does not end the search for a cluster. */
    private void exchange(Call call, @Nullable ClusterEvidence evidence, boolean isPeerJoining) {
        List<NodeState> members = evidence == null ? List.of() : evidence.members();
        accepted = call.route();
        routing.joinAccepted(call.route());
        accepted = null;
        merging.add(members);
        Consumer<Exchange> done = exchange -> {
            merging.remove(members);
            if (exchange.error() == null) {
                foreignNodes.clear(call.address());
                if (call.origin() != Origin.FORMER_MEMBER && table.live() > 1 && !isPeerJoining) {
                    seeds.get().foundCluster();
                }
            }
            call.done().accept(exchange);
            decide();
        };
        // Where addresses are reused within seconds, that can happen while this member is paused between its two calls.
        NodeState responder = evidence == null ? null : evidence.responder();
        if (responder != null && routing.scope().trust() == ClusterScope.Trust.SOLE_SEED) {
            pushPuller.joinOnly(responder, call.route(), done);
        } else {
            pushPuller.join(call.route(), done);
        }
    }

    private void refuse(Response response, String why) {
        Call call = response.call();
        routing.joinRefused(call.route());
        if (!NodeIds.isStandIn(call.address()) && !response.evidence().isJoining()) {
            foreignNodes.met(call.address(), why);
        }
        call.done().accept(new Exchange(0, "it belongs to another cluster: " + why));
    }
}
