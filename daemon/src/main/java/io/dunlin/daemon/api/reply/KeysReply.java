package io.dunlin.daemon.api.reply;

import io.dunlin.node.KeysStatus;
import java.util.List;

/**
 * The state of key rotation for encrypted networks.
 *
 * @param epoch the epoch of the newest key, or 0 if there is no key yet
 * @param due the time of the next rotation (RFC 3339)
 * @param waitingFor the nodes that have not yet completed the current rotation
 * @param peers the number of nodes to which encrypted packets can be sent
 */
public record KeysReply(long epoch, String due, List<String> waitingFor, int peers) {
    public KeysReply {
        waitingFor = List.copyOf(waitingFor);
    }

    public static KeysReply of(KeysStatus status) {
        return new KeysReply(status.epoch(), status.due().toString(), status.waitingFor(), status.peers());
    }

    /** The node's IPsec security associations, including their keys, formatted as rows for Wireshark's ESP SA table. */
    public record Revealed(List<String> lines) {
        public Revealed {
            lines = List.copyOf(lines);
        }
    }
}
