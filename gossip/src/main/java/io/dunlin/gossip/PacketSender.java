package io.dunlin.gossip;

import io.dunlin.gossip.hooks.ClusterScope;
import io.dunlin.gossip.transport.internal.Transport;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.internal.Message;
import io.dunlin.gossip.wire.internal.Message.IndirectPing;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.Ping;
import io.dunlin.gossip.wire.internal.Message.User;
import io.dunlin.gossip.wire.internal.MessageCodec;
import io.dunlin.gossip.wire.internal.PacketCodec;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds and sends gossip packets. Free space in a packet is filled first with membership updates and then with
 * application-layer messages.
 */
final class PacketSender {
    /**
     * The first protocol version that supports a packet CRC. A CRC is added only if the recipient is known to support
     * it.
     */
    private static final int CRC_PROTOCOL = 5;
    /** The length of the type byte that precedes a user message. */
    private static final int USER_HEADER = 1;

    private final Transport transport;
    private final PacketCodec codec;
    private final BroadcastQueue broadcasts;
    private final Roster roster;
    private final Layer layer;
    private final KeySelector keys;
    private final DropCounters drops;
    private final ClusterScope scope;
    private final int space;

    PacketSender(
            ProtocolConfig config,
            Transport transport,
            PacketCodec codec,
            BroadcastQueue broadcasts,
            Roster roster,
            Layer layer,
            KeySelector keys,
            DropCounters drops,
            ClusterScope scope) {
        this.scope = scope;
        this.transport = transport;
        this.codec = codec;
        this.broadcasts = broadcasts;
        this.roster = roster;
        this.layer = layer;
        this.keys = keys;
        this.drops = drops;
        this.space = config.maxPacket() - codec.overhead() - PacketCodec.COMPOUND_HEADER;
    }

    /** Returns the maximum payload of a user message, in bytes. */
    int maxUserMessage() {
        return space - PacketCodec.COMPOUND_PART - USER_HEADER;
    }

    /** Sends a message to a member, piggybacking pending updates. */
    void send(NodeState to, Message message) {
        send(to.name(), to.address(), supportsCrc(to), keys.of(to), message);
    }

    /**
     * Sends messages without piggybacking membership updates. Use this for members that may be down: each update is
     * transmitted only a few times, and a transmission to such a member could be wasted.
     */
    void sendWithoutGossip(NodeState to, Message... messages) {
        var parts = new ArrayList<byte[]>();
        for (Message message : messages) {
            parts.add(MessageCodec.encode(message));
        }
        if (needsMarker(messages[0], true)) {
            parts.addFirst(Recipient.marker(to.name(), scope));
        }
        transport.send(to.address(), codec.encode(parts, supportsCrc(to), keys.of(to)));
    }

    /**
     * Sends a message to the named member at the given address, without piggybacking membership updates. Each update is
     * transmitted only a few times. With piggybacking, heavy traffic to one member would use up those transmissions
     * before the update reached the rest of the cluster.
     */
    void sendWithoutGossip(String name, InetSocketAddress to, Message message) {
        transport.send(to, codec.encode(List.of(MessageCodec.encode(message)), false, keys.of(name, to)));
    }

    /** Sends a response, piggybacking pending updates. */
    void reply(Sender to, Message message) {
        send(to.name(), to.address(), false, to.key(), message);
    }

    /** Sends a message to the named member at the given address, piggybacking pending updates. */
    void send(String name, InetSocketAddress to, Message message) {
        send(name, to, false, keys.of(name, to), message);
    }

    private void send(
            @Nullable String name, InetSocketAddress to, boolean crc, KeyRing.@Nullable Key key, Message message) {
        var parts = new ArrayList<byte[]>();
        parts.add(MessageCodec.encode(message));
        int left = space - parts.getFirst().length - PacketCodec.COMPOUND_PART;
        if (left < 0) {
            drops.count(DropReason.TOO_LONG, -left + " bytes over the limit", to);
            return;
        }
        fill(name, parts, left, needsMarker(message, broadcasts.size() > 0));
        transport.send(to, codec.encode(parts, crc, key));
    }

    /**
     * Sends a packet that contains only queued gossip updates. Returns false, and sends nothing, if no updates are
     * queued.
     */
    boolean sendGossip(NodeState to) {
        var parts = new ArrayList<byte[]>();
        fill(to.name(), parts, space, true);
        if (!parts.isEmpty()) {
            transport.send(to.address(), codec.encode(parts, supportsCrc(to), keys.of(to)));
        }
        return !parts.isEmpty();
    }

    /** Returns whether any membership update or application-layer message is waiting to be gossiped. */
    boolean hasGossip() {
        return broadcasts.size() > 0 || layer.hasGossip();
    }

    /** Returns whether a member supports packets with a CRC. */
    private static boolean supportsCrc(NodeState member) {
        return member.versions().protocolMax() >= CRC_PROTOCOL;
    }

    /** A member that relays a ping adds its own updates, so such a request is always marked. */
    private boolean needsMarker(Message first, boolean hasUpdates) {
        return first instanceof Ping ? !scope.name().isEmpty() : hasUpdates || first instanceof IndirectPing;
    }

    /**
     * Adds queued updates, and the {@link Recipient}'s marker. Only membership updates can merge clusters, so in a gossip
     * round without them, the marker yields to a layer's message that needs the whole packet.
     */
    private void fill(@Nullable String to, List<byte[]> parts, int free, boolean isMarked) {
        if (to == null || !isMarked || scope.trust() == ClusterScope.Trust.ALL) {
            addUpdates(to, parts, free);
            return;
        }
        byte[] marker = Recipient.marker(to, scope);
        int length = marker.length + PacketCodec.COMPOUND_PART;
        addUpdates(to, parts, broadcasts.size() > 0 || !parts.isEmpty() ? Math.max(0, free - length) : free);
        for (byte[] part : parts) {
            length += part.length + PacketCodec.COMPOUND_PART;
        }
        if (!parts.isEmpty() && length <= space && parts.size() < PacketCodec.MAX_COMPOUND) {
            parts.addFirst(marker);
        }
    }

    private void addUpdates(@Nullable String to, List<byte[]> parts, int space) {
        int maxMessages = PacketCodec.MAX_COMPOUND - parts.size();
        int left = broadcasts.take(PacketCodec.COMPOUND_PART, space, maxMessages, roster.retransmitLimit(), parts::add);
        layer.gossip(to, PacketCodec.COMPOUND_PART + USER_HEADER, left, data -> {
            if (parts.size() < PacketCodec.MAX_COMPOUND) {
                parts.add(MessageCodec.encode(new User(Bytes.wrap(data))));
            }
        });
    }
}
