package io.dunlin.gossip;

import io.dunlin.gossip.table.TableCodec;
import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.transport.internal.Transport;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.gossip.wire.internal.Message.User;
import io.dunlin.gossip.wire.internal.StreamCodec;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives an application layer (replicated tables or user messages) access to the membership protocol, for looking up
 * members and sending messages.
 */
final class LayerMembership implements Layer.Membership {
    private final ProtocolConfig config;
    private final Clock clock;
    private final MemberTable table;
    private final Roster roster;
    private final PacketSender sender;
    private final Transport transport;
    private final StreamCodec streams;
    private final KeySelector keys;
    private final BlockedTransportDetector blockedTransports;
    private final Gossiper gossiper;

    LayerMembership(
            ProtocolConfig config,
            Clock clock,
            MemberTable table,
            Roster roster,
            PacketSender sender,
            Transport transport,
            StreamCodec streams,
            KeySelector keys,
            BlockedTransportDetector blockedTransports,
            Gossiper gossiper) {
        this.config = config;
        this.clock = clock;
        this.table = table;
        this.roster = roster;
        this.sender = sender;
        this.transport = transport;
        this.streams = streams;
        this.keys = keys;
        this.blockedTransports = blockedTransports;
        this.gossiper = gossiper;
    }

    @Override
    public void onGossipQueued() {
        gossiper.wake();
    }

    @Override
    public Clock clock() {
        return clock;
    }

    @Override
    public String localName() {
        return config.name();
    }

    @Override
    public List<Member> members() {
        return table.snapshot().live();
    }

    @Override
    public int size() {
        return table.live();
    }

    @Override
    public @Nullable Member member(String name) {
        NodeState state = table.get(name);
        return state != null && MemberTable.isLive(state) ? MemberTable.member(state) : null;
    }

    @Override
    public long runOf(String name) {
        return table.runOf(name);
    }

    @Override
    public @Nullable Member random() {
        List<NodeState> found = table.random(1, state -> state.state() == State.ALIVE && !roster.isSelf(state.name()));
        return found.isEmpty() ? null : MemberTable.member(found.getFirst());
    }

    @Override
    public void send(Member to, byte[] data) {
        if (blockedTransports.isUdpBlocked(to.address())) {
            sendReliably(to, data, _ -> {});
        } else {
            sender.sendWithoutGossip(to.name(), to.address(), new User(Bytes.wrap(data)));
        }
    }

    @Override
    public void sendReliably(Member to, byte[] data, Consumer<Boolean> done) {
        // Only a member with a run ID is known not to be memberlist's, and a table's messages need no sender.
        boolean namesSender = table.runOf(to.name()) != 0 && !TableCodec.isTableMessage(data);
        byte[] request = streams.encode(
                new User(Bytes.wrap(data), namesSender ? config.name() : ""), keys.of(to.name(), to.address()));
        transport.call(
                to.address(), request, false, config.profile().streamTimeout().toNanos(), result -> {
                    done.accept(result instanceof Transport.CallResult.Sent);
                });
    }

    @Override
    public int retransmitLimit() {
        return roster.retransmitLimit();
    }

    @Override
    public int maxPacketMessage() {
        return sender.maxUserMessage();
    }
}
