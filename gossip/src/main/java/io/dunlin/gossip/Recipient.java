package io.dunlin.gossip;

import io.dunlin.gossip.hooks.ClusterScope;
import io.dunlin.gossip.wire.internal.Message;
import io.dunlin.gossip.wire.internal.Message.Ping;
import io.dunlin.gossip.wire.internal.Message.Suspect;
import io.dunlin.gossip.wire.internal.MessageCodec;

/**
 * Names the member that a packet is meant for, so that the next owner of its address does not apply the updates in it.
 * A ping has that name anyway. Other packets begin with a marker: a suspect message about the empty name, whose
 * incarnation is the {@link String#hashCode} of the recipient's name, and whose accuser is the cluster's name. Like any
 * suspicion of an unknown member, memberlist ignores it silently.
 */
final class Recipient {
    private Recipient() {}

    static byte[] marker(String recipient, ClusterScope scope) {
        return MessageCodec.encode(new Suspect(hash(recipient), "", scope.name()));
    }

    /** Returns whether a message shows that the rest of its packet is not meant for the member {@code self}. */
    static boolean isAnother(Message message, String self, ClusterScope scope) {
        if (message instanceof Ping ping) {
            return !ping.node().isEmpty() && !ping.node().equals(self);
        }
        return message instanceof Suspect marker
                && marker.node().isEmpty()
                && (marker.incarnation() != hash(self) || scope.excludes(marker.from()));
    }

    private static long hash(String name) {
        return Integer.toUnsignedLong(name.hashCode());
    }
}
