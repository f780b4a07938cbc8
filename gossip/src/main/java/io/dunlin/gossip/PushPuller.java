package io.dunlin.gossip;

import io.dunlin.gossip.hooks.ClusterScope;
import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.transport.internal.Transport;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.internal.Message;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.PushPull;
import io.dunlin.gossip.wire.internal.Message.Refusal;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.gossip.wire.internal.ProtocolException;
import io.dunlin.gossip.wire.internal.StreamCodec;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges the full cluster state with one member at a time (push/pull), which repairs anything that gossip missed.
 * Exchanges happen periodically with a random member, on a join, and when {@link RepairExchanges} asks for one.
 */
final class PushPuller {
    /**
     * The cluster size threshold for scaling the push/pull interval. In larger clusters the interval grows, to keep the
     * load per member constant.
     */
    private static final int SCALE_FROM = 32;

    private static final PushPull NO_STATE = new PushPull(false, List.of(), Bytes.EMPTY);

    private final Profile profile;
    private final Clock clock;
    private final RandomGenerator random;
    private final MemberTable table;
    private final Roster roster;
    private final Transport transport;
    private final StreamCodec streams;
    private final Layer layer;
    private final KeySelector keys;
    private final DropCounters drops;
    private final ClusterMergeDetector merges;
    private final BlockedTransportDetector blockedTransports;
    private final ClusterScope scope;
    private final DepartureGuard departures;
    private final RepairExchanges repairs;

    /** Created in advance, because a method reference that is first evaluated on a full heap can stay unusable. */
    private final Runnable tickTask = this::tick;

    PushPuller(
            Profile profile,
            Clock clock,
            RandomGenerator random,
            MemberTable table,
            Roster roster,
            Transport transport,
            StreamCodec streams,
            Layer layer,
            KeySelector keys,
            DropCounters drops,
            ClusterMergeDetector merges,
            BlockedTransportDetector blockedTransports,
            ClusterScope scope,
            DepartureGuard departures) {
        this.profile = profile;
        this.clock = clock;
        this.random = random;
        this.table = table;
        this.roster = roster;
        this.transport = transport;
        this.streams = streams;
        this.layer = layer;
        this.keys = keys;
        this.drops = drops;
        this.merges = merges;
        this.blockedTransports = blockedTransports;
        this.scope = scope;
        this.departures = departures;
        this.repairs = new RepairExchanges(profile, clock, random, table, roster::changes, this::withRandomMember);
    }

    /**
     * The result of a push/pull exchange: the number of membership updates transferred in both directions, or an error
     * message.
     *
     * @param responder the name of the member that has answered a join, or null if it is unknown
     */
    record Exchange(
            int updates, @Nullable String error, @Nullable String responder) {
        Exchange(int updates, @Nullable String error) {
            this(updates, error, null);
        }
    }

    void start() {
        clock.schedule(random.nextLong(interval()), tickTask);
    }

    private void tick() {
        clock.schedule(interval(), tickTask);
        withRandomMember(exchange -> {});
    }

    private long interval() {
        double doublings = StrictMath.log((double) table.live() / SCALE_FROM) / StrictMath.log(2);
        int times = doublings <= 0 ? 1 : (int) Math.ceil(doublings) + 1;
        return profile.pushPullInterval().toNanos() * times;
    }

    RepairExchanges repairs() {
        return repairs;
    }

    // ---- a single push/pull exchange

    private void withRandomMember(Consumer<Exchange> done) {
        List<NodeState> partner =
                table.random(1, state -> state.state() == State.ALIVE && !roster.isSelf(state.name()));
        if (partner.isEmpty()) {
            done.accept(new Exchange(0, "no other member is alive"));
        } else {
            exchange(
                    partner.getFirst().address(),
                    localState(false, partner),
                    partner,
                    keys.of(partner.getFirst()),
                    false,
                    done);
        }
    }

    /**
     * Performs a push/pull exchange with the peer at {@code address} to join its cluster. The exchange is encrypted
     * with the key ring's primary key, which may be the only key that the peer has.
     */
    void join(InetSocketAddress address, Consumer<Exchange> done) {
        exchange(address, localState(true, List.of()), List.of(), null, true, done);
    }

    /**
     * Joins only the member that has answered a {@link #pull}, whose address may have been reused since. The request lists
     * that member, and is refused by any other like a periodic exchange.
     */
    void joinOnly(NodeState peer, InetSocketAddress address, Consumer<Exchange> done) {
        var nodes = new ArrayList<>(localState(true, List.of()).nodes());
        nodes.add(peer);
        exchange(address, new PushPull(false, nodes, Bytes.EMPTY), List.of(peer), null, true, done);
    }

    /** Asks for a peer's state, without merging it or revealing the local one. */
    void pull(InetSocketAddress address, Consumer<PushPull> answered, Consumer<String> failed) {
        call(address, NO_STATE, null, answered, failed);
    }

    private void exchange(
            InetSocketAddress address,
            PushPull request,
            List<NodeState> partner,
            KeyRing.@Nullable Key key,
            boolean join,
            Consumer<Exchange> done) {
        Consumer<PushPull> answered = state -> {
            if (!partner.isEmpty()
                    && !lists(
                            state, partner.getFirst().name(), partner.getFirst().address())) {
                done.accept(new Exchange(0, "another member has responded"));
                return;
            }
            if (roster.negotiateDelegateVersion(state.nodes()) && join) {
                join(address, _ -> {}); // retry: the peer rejected our previous delegate version
            }
            Exchange merged = merge(state, join, address);
            done.accept(
                    join && merged.error() == null
                            ? new Exchange(merged.updates(), null, responder(state, address))
                            : merged);
        };
        call(address, request, key, answered, error -> done.accept(new Exchange(0, error)));
    }

    /**
     * Returns the member that has the called address, or else the first of the list, where a Dunlin member puts itself.
     * Only its run ID tells the local member from a namesake, and from its entry in the list of a memberlist agent.
     */
    private @Nullable String responder(PushPull state, InetSocketAddress called) {
        if (state.nodes().isEmpty()) {
            return null;
        }
        NodeState responder = state.nodes().stream()
                .filter(node -> MemberTable.isLive(node) && node.address().equals(called))
                .findFirst()
                .orElse(state.nodes().getFirst());
        boolean isOtherRun = roster.isSelf(responder.name())
                && (Runs.of(responder) != Runs.of(roster.self())
                        || !responder.address().equals(roster.self().address()));
        return isOtherRun ? null : responder.name();
    }

    private static boolean lists(PushPull state, @Nullable String name, @Nullable InetSocketAddress address) {
        return state.nodes().stream()
                .anyMatch(node -> node.name().equals(name) && node.address().equals(address));
    }

    private void call(
            InetSocketAddress address,
            PushPull request,
            KeyRing.@Nullable Key key,
            Consumer<PushPull> answered,
            Consumer<String> failed) {
        transport.call(
                address,
                streams.encode(request, key),
                true,
                profile.streamTimeout().toNanos(),
                result -> {
                    if (result instanceof Transport.CallResult.Failed) {
                        blockedTransports.streamFailed(address);
                    } else {
                        blockedTransports.streamSucceeded(address);
                    }
                    switch (result) {
                        case Transport.CallResult.Reply reply -> reply(reply.message(), address, answered, failed);
                        case Transport.CallResult.Failed failure -> failed.accept(failure.why());
                        case Transport.CallResult.Sent _ -> failed.accept("no response");
                    }
                });
    }

    private PushPull localState(boolean join, List<NodeState> to) {
        byte[] more =
                layer.localState(join, to.stream().map(MemberTable::member).toList());
        return new PushPull(
                join, DelegateVersions.normalize(roster.delegateVersion(), table.states()), Bytes.wrap(more));
    }

    private void reply(Bytes bytes, InetSocketAddress from, Consumer<PushPull> answered, Consumer<String> failed) {
        Message message;
        try {
            message = streams.decodeReply(bytes.array());
        } catch (ProtocolException e) {
            drops.count(e.reason(), from);
            failed.accept(String.valueOf(e.getMessage()));
            return;
        }
        switch (message) {
            case PushPull state -> answered.accept(state);
            case Refusal refusal -> {
                drops.count(DropReason.PEER_REFUSED, refusal.error(), from);
                failed.accept(refusal.error());
            }
            default -> {
                drops.count(DropReason.UNEXPECTED_MESSAGE, message.getClass().getSimpleName(), from);
                failed.accept("unexpected message type in the response");
            }
        }
    }

    /** Responds to a {@link #pull}. */
    byte[] introduce(Introduction self, Sender from) {
        return streams.encodeReply(
                new PushPull(false, localState(false, List.of()).nodes(), self.encode()), from.key());
    }

    /**
     * Responds to a push/pull exchange started by a peer. The response contains the local state as it was before the
     * peer's state was merged.
     */
    byte[] respond(PushPull state, Sender from) {
        if (isForPredecessor(state)) {
            return streams.encodeReply(NO_STATE, from.key());
        }
        roster.negotiateDelegateVersion(state.nodes());
        PushPull local = localState(state.join(), possibleSenders(state, from));
        List<NodeState> nodes = departures.withDepartures(local.nodes(), state.nodes());
        byte[] reply = streams.encodeReply(new PushPull(local.join(), nodes, local.userState()), from.key());
        merge(state, state.join(), null);
        return reply;
    }

    /** Returns whether a periodic exchange is meant for another member, which had this member's address. */
    private boolean isForPredecessor(PushPull state) {
        InetSocketAddress own = roster.source().address();
        return !state.join()
                && !lists(state, roster.source().node(), own)
                && state.nodes().stream().anyMatch(node -> node.address().equals(own));
    }

    /**
     * Returns the members that may have sent a push/pull request. The candidates are the alive members in the received
     * member list whose IP address matches the request's source address.
     */
    private static List<NodeState> possibleSenders(PushPull state, Sender from) {
        InetAddress host = from.address().getAddress();
        return state.nodes().stream()
                .filter(node -> node.state() == State.ALIVE
                        && node.address().getAddress().equals(host))
                .toList();
    }

    /**
     * Merges a peer's state into the local one.
     *
     * @param peer the peer's gossip address, or null if the peer is the caller
     */
    private Exchange merge(PushPull state, boolean join, @Nullable InetSocketAddress peer) {
        String mismatch = VersionRanges.mismatch(table.states(), state.nodes());
        if (mismatch != null) {
            drops.count(DropReason.VERSIONS, mismatch, peer);
            return new Exchange(0, mismatch);
        }
        Optional<String> conflict = scope.conflict(table.states(), state.nodes());
        if (conflict.isPresent()) {
            return new Exchange(0, conflict.get());
        }
        merges.inspect(state.nodes());
        long changesBefore = roster.changes();
        int sent = table.live();
        int doubted = 0;
        for (NodeState remote : state.nodes()) {
            NodeState local = table.get(remote.name());
            if (local != null && MemberTable.isLive(local) && local.incarnation() <= remote.incarnation()) {
                sent--;
            }
            if (scope.excludes(remote.meta())) {
                continue;
            }
            if (local == null) {
                departures.inherit(remote);
            }
            // A Dunlin member lists itself first.
            if (!departures.admits(
                    remote, peer != null ? peer : state.nodes().getFirst().address())) {
                doubted++;
                continue;
            }
            roster.merge(remote, peer);
        }
        if (state.userState().length() > 0) {
            layer.remoteState(state.userState().array(), join, peer);
        }
        int learned = (int) (roster.changes() - changesBefore) + doubted;
        return new Exchange(Math.max(0, sent) + learned, null);
    }
}
