package io.dunlin.gossip;

import io.dunlin.gossip.hooks.ProtocolHooks;
import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.transport.internal.Transport;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message;
import io.dunlin.gossip.wire.internal.Message.Ack;
import io.dunlin.gossip.wire.internal.Message.Alive;
import io.dunlin.gossip.wire.internal.Message.Dead;
import io.dunlin.gossip.wire.internal.Message.IndirectPing;
import io.dunlin.gossip.wire.internal.Message.Nack;
import io.dunlin.gossip.wire.internal.Message.Ping;
import io.dunlin.gossip.wire.internal.Message.PushPull;
import io.dunlin.gossip.wire.internal.Message.Refusal;
import io.dunlin.gossip.wire.internal.Message.Suspect;
import io.dunlin.gossip.wire.internal.Message.User;
import io.dunlin.gossip.wire.internal.PacketCodec;
import io.dunlin.gossip.wire.internal.ProtocolException;
import io.dunlin.gossip.wire.internal.Refused;
import io.dunlin.gossip.wire.internal.RotatingKeys;
import io.dunlin.gossip.wire.internal.StreamCodec;
import io.dunlin.gossip.wire.internal.StreamFramer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The SWIM protocol instance of one member. Wires the components together and dispatches each incoming message:
 * <pre>
 *   alive, suspect, dead    DepartureGuard, then Roster (with MergeRules, Suspicions and BroadcastQueue)
 *   ping, ack, nack         Prober, ProbeRelay (indirect pings) and PendingAcks
 *   push/pull               PushPuller, which Seeds and Rejoin use through JoinGuard
 *   user messages           Layer
 * </pre>
 * Confined to the thread of its {@link Clock}, except for methods that are documented as thread-safe.
 */
final class Protocol {
    private final ProtocolConfig config;
    private final GuardedClock clock;
    private final Transport transport;
    private final PacketCodec packets;
    private final StreamCodec streams;
    private final Layer layer;
    private final DropCounters drops;
    private final MemberTable table;
    private final BroadcastQueue broadcasts = new BroadcastQueue();
    private final LocalHealth health;
    private final PendingAcks acks;
    private final Roster roster;
    private final PacketSender sender;
    private final ConflictResolver conflicts;
    private final DepartureGuard departures;
    private final Prober prober;
    private final ProbeRelay relay;
    private final Gossiper gossiper;
    private final PushPuller pushPuller;
    private final BlockedTransportDetector blockedTransports;
    private final ForeignNodes foreignNodes;
    private final UnreadableMembers unreadable;
    private final JoinGuard guard;
    private final Seeds seeds;
    private final Rejoin rejoin;
    private final SeedPursuit pursuit;
    private final LayerMembership membership;
    private final LocalMeta meta;
    private final ProtocolHooks routing;
    private long firstIncarnation;
    private volatile @Nullable InetSocketAddress boundAddress;
    private boolean stopped;

    Protocol(
            ProtocolConfig config,
            Clock clock,
            Transport transport,
            RandomGenerator random,
            PacketCodec packets,
            StreamCodec streams,
            @Nullable RotatingKeys keys,
            Layer layer,
            Observer observer,
            ProtocolHooks routing) {
        this.config = config;
        this.routing = routing;
        this.drops = new DropCounters(clock, observer, this::isPeerHost);
        this.clock = new GuardedClock(clock, drops, () -> stopped);
        this.transport = transport;
        this.packets = packets;
        this.streams = streams;
        this.layer = layer;
        Profile profile = config.profile();
        this.table = new MemberTable(random, config.maxHeap());
        this.health = new LocalHealth(profile.awarenessMax());
        this.acks = new PendingAcks(random);
        var choice = new KeySelector(keys, table);
        var pauses = new PauseDetector(this.clock, profile, config.lifeguard());
        this.roster = new Roster(
                config,
                this.clock,
                table,
                broadcasts,
                health,
                pauses,
                drops,
                new EventDispatcher(layer, observer),
                this::conflicts,
                routing);
        this.meta = new LocalMeta(roster, keys, config.meta(), routing.scope().name());
        this.sender =
                new PacketSender(config, transport, packets, broadcasts, roster, layer, choice, drops, routing.scope());
        this.blockedTransports = new BlockedTransportDetector(observer);
        var streamPings = new StreamPings(transport, streams, choice, roster);
        this.conflicts = new ConflictResolver(
                profile, this.clock, table, roster, health, acks, pauses, sender, streamPings, drops);
        var returns = new ReturnChecks(profile, this.clock, table, roster, acks, sender, streamPings);
        this.departures = new DepartureGuard(profile, this.clock, table, roster, sender, returns);
        this.prober = new Prober(
                config,
                this.clock,
                random,
                table,
                roster,
                health,
                acks,
                pauses,
                sender,
                streamPings,
                blockedTransports,
                routing);
        this.relay = new ProbeRelay(profile, this.clock, acks, sender, roster, drops);
        this.pushPuller = new PushPuller(
                profile,
                this.clock,
                random,
                table,
                roster,
                transport,
                streams,
                layer,
                choice,
                drops,
                new ClusterMergeDetector(this.clock, table, observer),
                blockedTransports,
                routing.scope(),
                departures);
        this.gossiper =
                new Gossiper(profile, this.clock, random, table, roster, sender, pushPuller.repairs()::checkForBurst);
        broadcasts.onQueued(gossiper::wake);
        this.foreignNodes = new ForeignNodes(this.clock, observer);
        this.unreadable = new UnreadableMembers(this.clock, table, observer);
        this.guard = new JoinGuard(
                this.clock, table, pushPuller, routing, foreignNodes, this::seeds, this::introduction, this::lastSeen);
        this.seeds = new Seeds(
                this.clock,
                random,
                table,
                roster,
                transport,
                guard,
                routing.scope().trust());
        this.rejoin = new Rejoin(profile, this.clock, random, table, guard, seeds, foreignNodes);
        this.pursuit = new SeedPursuit(profile, this.clock, random, seeds, roster, acks, sender, blockedTransports);
        this.membership = new LayerMembership(
                config, this.clock, table, roster, sender, transport, streams, choice, blockedTransports, gossiper);
    }

    private Seeds seeds() {
        return seeds;
    }

    private Introduction introduction() {
        return seeds.introduce(config.name(), firstIncarnation);
    }

    private ClusterEvidence.@Nullable Sighting lastSeen(String member) {
        return rejoin.lastSeen(member);
    }

    ConflictResolver conflicts() {
        return conflicts;
    }

    /** Dispatches membership events to {@link Rejoin}, the application layer and the observer. */
    private final class EventDispatcher implements Observer {
        private final Layer layer;
        private final Observer observer;

        EventDispatcher(Layer layer, Observer observer) {
            this.layer = layer;
            this.observer = observer;
        }

        @Override
        public void joined(Member member) {
            blockedTransports.joined(member.address());
            rejoin.joined(member);
            clock.run(() -> layer.joined(member));
            clock.run(() -> observer.joined(member));
        }

        @Override
        public void updated(Member member) {
            clock.run(() -> layer.updated(member));
            clock.run(() -> observer.updated(member));
        }

        @Override
        public void restarted(Member member) {
            clock.run(() -> layer.updated(member));
            clock.run(() -> observer.restarted(member));
        }

        @Override
        public void suspected(Member member) {
            clock.run(() -> observer.suspected(member));
        }

        @Override
        public void departed(Member member) {
            rejoin.departed(member);
            clock.run(() -> layer.departed(member));
            clock.run(() -> observer.departed(member));
        }

        @Override
        public void memberRefused(int maxMembers) {
            clock.run(() -> observer.memberRefused(maxMembers));
        }
    }

    /**
     * Binds the transport and starts as a single-member cluster.
     *
     * @return the advertised address
     * @throws IOException if the transport cannot be bound
     */
    InetSocketAddress start() throws IOException {
        InetSocketAddress bound = transport.start(new Incoming());
        boundAddress = bound;
        InetSocketAddress address = advertised(bound);
        layer.start(membership);
        firstIncarnation = Incarnations.initial(clock.currentTimeMillis());
        roster.start(address);
        routing.started(new RoutedMembership(table, roster, meta, guard, gossiper, layer, drops), address);
        prober.start();
        gossiper.start();
        pushPuller.start();
        rejoin.start();
        return address;
    }

    /** Returns the address of the transport, once the member has started. Thread-safe. */
    InetSocketAddress boundAddress() {
        return Objects.requireNonNull(boundAddress, "the member has not been started");
    }

    private InetSocketAddress advertised(InetSocketAddress bound) {
        InetSocketAddress configured = config.advertise();
        if (configured == null) {
            return bound;
        }
        return configured.getPort() == 0 ? new InetSocketAddress(configured.getAddress(), bound.getPort()) : configured;
    }

    /** The result of a join: the number of seeds that responded, and an error for each one that did not. */
    record JoinResult(int answered, List<String> errors) {}

    /**
     * Joins a cluster through a push/pull exchange with each of {@code seeds}, which replace the previous seeds. Seeds
     * that are not live members are retried indefinitely. Host names are resolved by the transport.
     */
    void join(List<InetSocketAddress> seeds, Consumer<JoinResult> done) {
        this.seeds.join(seeds, done);
    }

    /** Returns why this member is split from its seeds, or an empty list. Thread-safe. */
    List<String> seedErrors() {
        return seeds.errors();
    }

    /** Returns which seeds have been reached. Thread-safe. */
    Seeds.Standing seedStanding() {
        return seeds.standing();
    }

    /** Starts the {@link SeedPursuit}. */
    void pursueSeeds(IntSupplier pursuers) {
        pursuit.start(pursuers);
    }

    /** Describes the members of other clusters that have been skipped. Thread-safe. */
    List<String> foreignNodes() {
        return foreignNodes.reports();
    }

    /** Describes the live members that send with an unknown key. Thread-safe. */
    List<String> unreadableMembers() {
        return unreadable.reports();
    }

    /**
     * Announces that this member is leaving. {@code done} runs when the announcement reaches its retransmit limit, or
     * after {@code timeout}. Call {@link #stop} afterwards.
     */
    void leave(Duration timeout, Runnable done) {
        var doneOnce = new Runnable() {
            private boolean ran;

            @Override
            public void run() {
                if (!ran) {
                    ran = true;
                    done.run();
                }
            }
        };
        roster.leave(doneOnce);
        if (table.live() == 0) {
            doneOnce.run();
        } else {
            clock.schedule(timeout.toNanos(), doneOnce);
        }
    }

    /**
     * Announces new metadata. If encryption is enabled, the metadata must leave space for the key fingerprints that are
     * announced with it.
     */
    void updateMeta(Bytes meta) {
        this.meta.setApplication(meta);
    }

    /** Announces the fingerprints of the current encryption keys to the cluster, as part of the member's metadata. */
    void announceKeys() {
        meta.announce();
    }

    /** Stops all protocol activity and closes the transport. */
    void stop() {
        stopped = true;
        transport.close();
    }

    /** Returns an immutable, unordered snapshot of all known members, including the local one. Thread-safe. */
    List<Member> members() {
        return table.snapshot().all();
    }

    /** Returns the member with the given name, if it is known. Thread-safe. */
    Optional<Member> member(String name) {
        return table.find(name);
    }

    /** Returns a member's run ID, or 0 if it is unknown. Thread-safe. */
    long runOf(String name) {
        return table.runOf(name);
    }

    /**
     * Returns the nonzero drop counters, keyed by the name of the {@link DropReason} or {@link Refused} constant.
     * Thread-safe.
     */
    Map<String, Long> drops() {
        return drops.snapshot();
    }

    private boolean isPeerHost(InetAddress host) {
        return table.states().stream()
                .anyMatch(each ->
                        host.equals(each.address().getAddress()) && !each.name().equals(config.name()));
    }

    /** Returns the local health score, from 0 (best) to the profile's awarenessMax − 1 (worst). Thread-safe. */
    int health() {
        return health.score();
    }

    /** Returns the interface for sending user messages. The application layer is started with the same instance. */
    Layer.Membership membership() {
        return membership;
    }

    /** Returns the member table, so that simulations can start with a cluster that is already formed. */
    MemberTable table() {
        return table;
    }

    /**
     * Returns the component that reconnects to failed members. Simulations use it to verify that memory use is bounded.
     */
    Rejoin rejoin() {
        return rejoin;
    }

    // ---- incoming messages

    private final class Incoming implements Transport.Receiver {
        /** Whether the rest of the current packet is meant for another member. */
        private boolean isForAnother;

        @Override
        public void packet(InetSocketAddress from, byte[] packet) {
            if (stopped) {
                return;
            }
            isForAnother = false;
            Refused refused = packets.decode(packet, (message, key) -> {
                if (Recipient.isAnother(message, config.name(), routing.scope())) {
                    isForAnother = true;
                    drops.count(DropReason.PING_FOR_ANOTHER, message instanceof Ping ping ? ping.node() : "", from);
                } else if (!isForAnother) {
                    clock.run(() -> handle(message, new Sender(from, key)));
                }
            });
            if (refused != null) {
                drops.count(refused, from);
                if (refused == Refused.NO_KEY_FITS) {
                    unreadable.undecryptable(from);
                }
            }
        }

        @Override
        public byte @Nullable [] call(InetSocketAddress from, byte[] message) {
            if (stopped) {
                return null;
            }
            try {
                StreamCodec.Request request = streams.decode(message);
                return answer(request.message(), new Sender(from, request.by()));
            } catch (ProtocolException e) {
                drops.count(e.reason(), from);
                return streams.encodeReply(new Refusal(String.valueOf(e.getMessage())));
            } catch (RuntimeException e) {
                drops.count(DropReason.FAILED, e.toString(), from);
                return null;
            }
        }

        @Override
        public Transport.Framer newFramer() {
            StreamFramer framer = streams.newFramer();
            return framer::messageLength;
        }
    }

    private void handle(Message message, Sender from) {
        switch (message) {
            case Ping ping -> {
                unreadable.pingedFrom(from.address());
                String member = ping.source().node();
                Bytes digest =
                        member == null ? Bytes.EMPTY : pushPuller.repairs().pingedBy(member);
                sender.reply(from.as(ping.source()), new Ack(ping.sequence(), digest));
                if (member != null) {
                    departures.challenge(member);
                    rejoin.pingedBy(member, from.as(ping.source()).address());
                }
            }
            case IndirectPing request -> relay.handle(request, from);
            case Ack ack -> {
                boolean wasExpected = acks.ack(ack.sequence());
                expected(wasExpected, from.address());
                if (wasExpected) {
                    pushPuller.repairs().compare(ack.payload());
                    pursuit.acked(ack.sequence(), ack.payload());
                }
            }
            case Nack nack -> expected(acks.nack(nack.sequence()), from.address());
            case Alive alive -> {
                if (!routing.scope().excludes(alive.meta())
                        && departures.admits(Roster.stateOf(alive), from.address())) {
                    roster.alive(alive, from.address());
                }
            }
            case Suspect suspect -> {
                departures.answer(suspect);
                roster.suspect(suspect, from.address());
            }
            case Dead dead -> roster.dead(dead, from.address());
            case User user -> layer.message(user.data().array(), from);
            case PushPull _, Refusal _ ->
                drops.count(DropReason.UNEXPECTED_MESSAGE, message.getClass().getSimpleName(), from.address());
        }
    }

    /** A ping on a stream has no cluster name, so a named member answers only the peers that it knows. */
    private boolean mayBeForNamesake(Ping ping) {
        String name = ping.source().node();
        if (routing.scope().name().isEmpty() || name == null || roster.isSelf(name)) {
            return false;
        }
        ClusterEvidence.Sighting seen = lastSeen(name);
        return seen == null || !seen.address().equals(ping.source().address());
    }

    private void expected(boolean wasExpected, InetSocketAddress from) {
        if (!wasExpected) {
            drops.count(DropReason.UNASKED_ACK, "", from);
        }
    }

    private byte @Nullable [] answer(Message message, Sender from) {
        return switch (message) {
            case PushPull state ->
                !state.join() && state.nodes().isEmpty() && state.userState().length() == 0
                        ? pushPuller.introduce(introduction(), from)
                        : pushPuller.respond(state, from);
            case Ping ping when mayBeForNamesake(ping) -> null;
            case Ping ping
            when roster.isSelf(ping.node()) -> streams.encodeReply(new Ack(ping.sequence(), Bytes.EMPTY), from.key());
            // A starting node pings its own name to find out whether it is already running, which is not a fault.
            case Ping ping when ping.node().equals(ping.source().node()) -> null;
            case Ping ping -> {
                drops.count(DropReason.PING_FOR_ANOTHER, ping.node(), from.address());
                yield null;
            }
            case User user -> {
                layer.message(user.data().array(), user.from().isEmpty() ? from : from.named(user.from()));
                yield null;
            }
            case IndirectPing _, Ack _, Nack _, Suspect _, Alive _, Dead _, Refusal _ -> {
                drops.count(DropReason.UNEXPECTED_MESSAGE, message.getClass().getSimpleName(), from.address());
                yield null;
            }
        };
    }
}
