package io.dunlin.daemon.api.reply;

import io.dunlin.node.KeysStatus;
import java.util.List;

/**
 * Where the keys of encrypted networks stand, as it travels.
 *
 * @param epoch of the newest; 0: there is none yet
 * @param due when another follows, RFC 3339
 * @param waitingFor nodes that have not followed yet
 * @param peers nodes that can be sent to, encrypted
 */
public record KeysReply(long epoch, String due, List<String> waitingFor, int peers) {
    public KeysReply {
        waitingFor = List.copyOf(waitingFor);
    }

    public static KeysReply of(KeysStatus status) {
        return new KeysReply(status.epoch(), status.due().toString(), status.waitingFor(), status.peers());
    }

    /** The node's security associations with their keys, as lines of Wireshark's ESP SA table. */
    public record Revealed(List<String> lines) {
        public Revealed {
            lines = List.copyOf(lines);
        }
    }
}
