package io.dunlin.gossip;

import io.dunlin.gossip.routing.ClusterScope;
import io.dunlin.gossip.transport.Clock;
import io.dunlin.gossip.transport.Transport;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.Message;
import io.dunlin.gossip.wire.Message.NodeState;
import io.dunlin.gossip.wire.Message.PushPull;
import io.dunlin.gossip.wire.Message.Refusal;
import io.dunlin.gossip.wire.Message.State;
import io.dunlin.gossip.wire.ProtocolException;
import io.dunlin.gossip.wire.StreamCodec;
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
 * Exchanges happen periodically with a random member, on a join, and in rapid succession after a burst of updates.
 *
 * <p>The last case is called epidemic mode. Gossip carries only a few dozen updates per second per member, so it would
 * take minutes to heal a partition between hundreds of members. When a member receives more updates than gossip can
 * carry, it therefore starts back-to-back exchanges with random members. It stops once two consecutive exchanges
 * transfer almost nothing. Each round doubles the number of up-to-date members, and the wire format remains compatible
 * with memberlist.
 */
final class PushPuller {
    /**
     * The cluster size threshold for scaling the push/pull interval. In larger clusters the interval grows, to keep the
     * load per member constant.
     */
    private static final int SCALE_FROM = 32;
    /**
     * The minimum burst size, in membership updates, that triggers back-to-back push/pull exchanges (epidemic mode). In
     * a large cluster the threshold is the cluster size divided by {@link #BURST_DIVISOR}. Gossip alone spreads smaller
     * bursts within seconds.
     */
    private static final int MIN_BURST_SIZE = 32;

    private static final int BURST_DIVISOR = 32;
    /**
     * The length of the burst detection window, in gossip intervals. Membership updates are counted per window; gossip
     * can keep up with updates that arrive more slowly.
     */
    private static final int WINDOW = 10;
    /**
     * A push/pull exchange that transfers fewer membership updates than this counts as idle. The threshold is not 1,
     * because a few updates are always in flight.
     */
    private static final int IDLE_THRESHOLD = 4;
    /** The number of consecutive idle exchanges after which back-to-back push/pull exchanges stop. */
    private static final int IDLE_EXCHANGES = 2;
    /**
     * The maximum number of back-to-back push/pull exchanges after a burst of updates. This is twice as many as a
     * cluster of 10,000 members needs. Without a limit, the exchanges would never stop if peers kept rejecting some
     * updates.
     */
    private static final int MAX_EXCHANGES = 32;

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

    /**
     * The value of the membership change counter at the start of the current burst detection window. Earlier changes
     * have already been spread by push/pull, or were too few to count as a burst.
     */
    private long changesSpread;

    private int watched;
    private int idleLeft;
    private int exchangesLeft;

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
            ClusterScope scope) {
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
    }

    /**
     * The result of a push/pull exchange: the number of membership updates transferred in both directions, or an error
     * message.
     */
    record Exchange(int updates, @Nullable String error) {}

    void start() {
        clock.schedule(random.nextLong(interval()), this::tick);
    }

    private void tick() {
        clock.schedule(interval(), this::tick);
        withRandomMember(exchange -> {});
    }

    private long interval() {
        double doublings = StrictMath.log((double) table.live() / SCALE_FROM) / StrictMath.log(2);
        int times = doublings <= 0 ? 1 : (int) Math.ceil(doublings) + 1;
        return profile.pushPullInterval().toNanos() * times;
    }

    // ---- back-to-back exchanges after a burst of updates (epidemic mode)

    /** Called after each gossip round. Every membership change is gossiped, so a burst cannot occur between rounds. */
    void checkForBurst() {
        if (exchangesLeft == 0 && roster.changes() - changesSpread >= burstThreshold()) {
            idleLeft = IDLE_EXCHANGES;
            exchangesLeft = MAX_EXCHANGES;
            spread();
        }
        if (++watched % WINDOW == 0) {
            changesSpread = roster.changes();
        }
    }

    private void spread() {
        clock.schedule(
                random.nextLong(profile.gossipInterval().toNanos()),
                () -> withRandomMember(exchange -> {
                    changesSpread = roster.changes();
                    idleLeft = exchange.updates() >= IDLE_THRESHOLD ? IDLE_EXCHANGES : idleLeft - 1;
                    exchangesLeft = idleLeft == 0 ? 0 : exchangesLeft - 1;
                    if (exchangesLeft > 0) {
                        spread();
                    }
                }));
    }

    private int burstThreshold() {
        return Math.max(MIN_BURST_SIZE, table.live() / BURST_DIVISOR);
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
            done.accept(merge(state, join, address));
        };
        call(address, request, key, answered, error -> done.accept(new Exchange(0, error)));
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
        byte[] reply = streams.encodeReply(localState(state.join(), possibleSenders(state, from)), from.key());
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
     * @param peer the peer's gossip address, or null if unknown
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
        for (NodeState remote : state.nodes()) {
            NodeState local = table.get(remote.name());
            if (local != null && MemberTable.isLive(local) && local.incarnation() <= remote.incarnation()) {
                sent--;
            }
            if (!scope.excludes(remote.meta())) {
                roster.merge(remote, peer);
            }
        }
        if (state.userState().length() > 0) {
            layer.remoteState(state.userState().array(), join, peer);
        }
        int learned = (int) (roster.changes() - changesBefore);
        return new Exchange(Math.max(0, sent) + learned, null);
    }
}
