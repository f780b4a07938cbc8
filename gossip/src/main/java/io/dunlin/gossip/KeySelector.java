package io.dunlin.gossip;

import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.RotatingKeys;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Selects the encryption key for messages to a member. A null result means the key ring's primary key. The primary key
 * is used for peers known only by address, and for members that have no announced rotating key in common with the local
 * member.
 */
final class KeySelector {
    private final @Nullable RotatingKeys keys;
    private final MemberTable table;

    /**
     * Creates a selector.
     *
     * @param keys the rotating keys, or null if encryption is disabled
     */
    KeySelector(@Nullable RotatingKeys keys, MemberTable table) {
        this.keys = keys;
        this.table = table;
    }

    KeyRing.@Nullable Key of(NodeState member) {
        return keys == null ? null : keys.keyFor(member.meta());
    }

    /** Returns the key for the named member, or null if that member is not known at {@code address}. */
    KeyRing.@Nullable Key of(String name, InetSocketAddress address) {
        NodeState known = table.get(name);
        return known == null || !known.address().equals(address) ? null : of(known);
    }
}
