package io.dunlin.gossip;

import io.dunlin.gossip.routing.ProtocolHooks;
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
import java.util.HashSet;
import java.util.List;
import java.util.Set;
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
    private final ProtocolHooks routing;

    /**
     * The value of the membership change counter at the start of the current burst detection window. Earlier changes
     * have already been spread by push/pull, or were too few to count as a burst.
     */
    private long changesSpread;

    private int watched;
    private int idleLeft;
    private int exchangesLeft;

    private final Set<InetSocketAddress> awaitingRoute = new HashSet<>();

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
            ProtocolHooks routing) {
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
        this.routing = routing;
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
            exchange(partner.getFirst().address(), partner, keys.of(partner.getFirst()), false, done);
        }
    }

    /**
     * Performs a push/pull exchange with the peer at {@code address} to join its cluster. The exchange is encrypted
     * with the key ring's primary key, which may be the only key that the peer has.
     */
    void join(InetSocketAddress address, Consumer<Exchange> done) {
        awaitingRoute.add(address);
        routing.beforeJoin(
                address,
                to -> {
                    awaitingRoute.remove(address);
                    joinDirectly(to, done);
                },
                error -> {
                    awaitingRoute.remove(address);
                    done.accept(new Exchange(0, error));
                });
    }

    /** Returns whether a join through the given address is waiting for a link or for the dial-back check. */
    boolean isAwaitingRoute(InetSocketAddress address) {
        return awaitingRoute.contains(address);
    }

    /** Joins without waiting for routing's dial-back check. */
    void joinDirectly(InetSocketAddress address, Consumer<Exchange> done) {
        exchange(address, List.of(), null, true, done);
    }

    private void exchange(
            InetSocketAddress address,
            List<NodeState> partner,
            KeyRing.@Nullable Key key,
            boolean join,
            Consumer<Exchange> done) {
        transport.call(
                address,
                streams.encode(localState(join, partner), key),
                true,
                profile.streamTimeout().toNanos(),
                result -> {
                    if (result instanceof Transport.CallResult.Failed) {
                        blockedTransports.streamFailed(address);
                    } else {
                        blockedTransports.streamSucceeded(address);
                    }
                    Exchange exchange = switch (result) {
                        case Transport.CallResult.Reply reply -> reply(reply.message(), join, address);
                        case Transport.CallResult.Failed failed -> new Exchange(0, failed.why());
                        case Transport.CallResult.Sent sent -> new Exchange(0, "no response");
                    };
                    done.accept(exchange);
                });
    }

    private PushPull localState(boolean join, List<NodeState> to) {
        byte[] more =
                layer.localState(join, to.stream().map(MemberTable::member).toList());
        return new PushPull(
                join, DelegateVersions.normalize(roster.delegateVersion(), table.states()), Bytes.wrap(more));
    }

    private Exchange reply(Bytes bytes, boolean join, InetSocketAddress from) {
        Message message;
        try {
            message = streams.decodeReply(bytes.array());
        } catch (ProtocolException e) {
            drops.count(e.reason(), from);
            return new Exchange(0, e.getMessage());
        }
        return switch (message) {
            case PushPull state -> {
                if (roster.negotiateDelegateVersion(state.nodes()) && join) {
                    joinDirectly(from, _ -> {}); // retry: the peer rejected our previous delegate version
                }
                yield merge(state, join, from);
            }
            case Refusal refusal -> {
                drops.count(DropReason.PEER_REFUSED, refusal.error(), from);
                yield new Exchange(0, refusal.error());
            }
            default -> {
                drops.count(DropReason.UNEXPECTED_MESSAGE, message.getClass().getSimpleName(), from);
                yield new Exchange(0, "unexpected message type in the response");
            }
        };
    }

    /**
     * Responds to a push/pull exchange started by a peer. The response contains the local state as it was before the
     * peer's state was merged.
     */
    byte[] respond(PushPull state, Sender from) {
        roster.negotiateDelegateVersion(state.nodes());
        byte[] reply = streams.encodeReply(localState(state.join(), possibleSenders(state, from)), from.key());
        merge(state, state.join(), null);
        return reply;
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
        merges.inspect(state.nodes());
        long changesBefore = roster.changes();
        int sent = table.live();
        for (NodeState remote : state.nodes()) {
            NodeState local = table.get(remote.name());
            if (local != null && MemberTable.isLive(local) && local.incarnation() <= remote.incarnation()) {
                sent--;
            }
            roster.merge(remote, peer);
        }
        if (state.userState().length() > 0) {
            layer.remoteState(state.userState().array(), join, peer);
        }
        int learned = (int) (roster.changes() - changesBefore);
        return new Exchange(Math.max(0, sent) + learned, null);
    }
}
