package io.dunlin.gossip;

import static io.dunlin.gossip.ProtocolConfig.DEFAULT_VERSIONS;
import static io.dunlin.gossip.transport.TestAddresses.literal;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.hooks.ProtocolHooks;
import io.dunlin.gossip.transport.internal.Transport;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message;
import io.dunlin.gossip.wire.internal.Message.Ack;
import io.dunlin.gossip.wire.internal.Message.Alive;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.Ping;
import io.dunlin.gossip.wire.internal.Message.Suspect;
import io.dunlin.gossip.wire.internal.MessageCodec;
import io.dunlin.gossip.wire.internal.PacketCodec;
import io.dunlin.gossip.wire.internal.ProtocolException;
import io.dunlin.gossip.wire.internal.StreamCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One member with the LAN profile and no network, whose output is recorded. The test plays its peers, which have
 * one-letter names, and acknowledge UDP pings at once unless they are {@link #silent}.
 */
final class ScriptedMember {
    static final String SELF = "a";

    /** The incarnation with which the peers join. */
    private static final long INCARNATION = 5;

    final SteppedClock clock = new SteppedClock();
    final Set<InetSocketAddress> silent = new HashSet<>();
    final List<Sent> sent = new ArrayList<>();
    final List<StreamPing> streamPings = new ArrayList<>();

    /** What the observer and the router were told, such as "joined b" and "missed b". */
    final List<String> events = new ArrayList<>();

    /** The state of each member as the router knows it. */
    final Map<String, NodeState> routed = new HashMap<>();

    final Protocol protocol;

    /** The number of push/pull exchanges that the member has started. None of them is answered. */
    int pushPulls;

    private final SplittableRandom random = new SplittableRandom(1);
    private final PacketCodec packets = new PacketCodec("", null, false, random);
    private final StreamCodec streams = new StreamCodec("", null, false, random);
    private Transport.@Nullable Receiver receiver;
    private @Nullable RoutedMembership parts;

    record Sent(long millis, InetSocketAddress to, Message message) {}

    record StreamPing(long timeoutNanos, Runnable answer) {}

    /** Starts a member that knows the given peers, and has nothing left to gossip. */
    ScriptedMember(String... peers) {
        this(ProtocolConfig.of(SELF, Profile.lan()), peers);
    }

    ScriptedMember(ProtocolConfig config, String... peers) {
        var recorder = new Recorder();
        protocol = new Protocol(
                config, clock, new Wire(), random, packets, streams, null, new NoLayer(), recorder, recorder);
        try {
            protocol.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        for (String peer : peers) {
            receive(alive(peer, INCARNATION));
        }
        if (peers.length > 0) {
            reset();
        }
    }

    static InetSocketAddress addressOf(String name) {
        return new InetSocketAddress(literal("192.0.2." + (int) name.charAt(0)), 7946);
    }

    static Alive alive(String name, long incarnation) {
        return alive(name, incarnation, addressOf(name));
    }

    static Alive alive(String name, long incarnation, InetSocketAddress address) {
        return new Alive(incarnation, name, address, Bytes.EMPTY, DEFAULT_VERSIONS);
    }

    Roster roster() {
        return requireNonNull(parts).roster();
    }

    NodeState known(String name) {
        return requireNonNull(protocol.table().get(name), name);
    }

    long drops(DropReason reason) {
        return protocol.drops().getOrDefault(reason.name(), 0L);
    }

    void receive(Message... messages) {
        for (Message message : messages) {
            requireNonNull(receiver)
                    .packet(addressOf("z"), packets.encode(List.of(MessageCodec.encode(message)), false));
        }
        assertThat(drops(DropReason.FAILED)).isZero();
    }

    List<Sent> sent(Class<? extends Message> type) {
        return sent.stream().filter(each -> type.isInstance(each.message())).toList();
    }

    /** Empties the broadcast queue without advancing the clock, and returns the updates that were in it. */
    List<Message> gossip() {
        sent.clear();
        for (int i = 0; i < 10; i++) {
            requireNonNull(parts).gossiper().gossip();
        }
        return sent.stream().map(Sent::message).distinct().toList();
    }

    /** Empties the broadcast queue, and forgets the messages and events so far. */
    void reset() {
        var _ = gossip();
        sent.clear();
        events.clear();
    }

    private final class Wire implements Transport {
        @Override
        public InetSocketAddress start(Receiver incoming) {
            receiver = incoming;
            return addressOf(SELF);
        }

        @Override
        public void send(InetSocketAddress to, byte[] packet) {
            packets.decode(packet, (message, _) -> {
                if (message instanceof Suspect suspect && suspect.node().isEmpty()) {
                    return; // This is the marker that names the recipient.
                }
                sent.add(new Sent(clock.currentTimeMillis(), to, message));
                if (message instanceof Ping ping && !silent.contains(to)) {
                    clock.execute(() -> receive(new Ack(ping.sequence(), Bytes.EMPTY)));
                }
            });
        }

        @Override
        public void call(
                InetSocketAddress to,
                byte[] request,
                boolean wantsReply,
                long timeoutNanos,
                Consumer<CallResult> done) {
            try {
                if (streams.decode(request).message() instanceof Ping ping) {
                    Bytes ack = Bytes.wrap(streams.encodeReply(new Ack(ping.sequence(), Bytes.EMPTY)));
                    streamPings.add(new StreamPing(timeoutNanos, () -> done.accept(new CallResult.Reply(ack))));
                } else {
                    pushPulls++;
                }
            } catch (ProtocolException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public void close() {}
    }

    private final class Recorder implements Observer, ProtocolHooks {
        @Override
        public void started(Membership membership, InetSocketAddress advertised) {
            parts = (RoutedMembership) membership;
        }

        @Override
        public void stored(NodeState member) {
            routed.put(member.name(), member);
        }

        @Override
        public void memberRefused(int maxMembers) {
            events.add("refused beyond " + maxMembers);
        }

        @Override
        public void probeMissed(String member) {
            events.add("missed " + member);
        }

        @Override
        public void joined(Member member) {
            events.add("joined " + member.name());
        }

        @Override
        public void updated(Member member) {
            events.add("updated " + member.name());
        }

        @Override
        public void restarted(Member member) {
            events.add("restarted " + member.name());
        }

        @Override
        public void suspected(Member member) {
            events.add("suspected " + member.name());
        }

        @Override
        public void departed(Member member) {
            events.add(member.state() + " " + member.name());
        }

        @Override
        public void transportBlocked(InetSocketAddress member, boolean isUdp) {
            events.add(isUdp ? "UDP blocked" : "TCP blocked");
        }
    }
}
