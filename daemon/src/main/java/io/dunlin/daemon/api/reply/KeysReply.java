package io.dunlin.daemon.api.reply;

import io.dunlin.ipsec.rotation.internal.KeyProtection;
import io.dunlin.node.OverlayNode;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The state of key rotation for encrypted networks.
 *
 * @param epoch the epoch of the newest key, or 0 if there is no key yet
 * @param due the time of the next rotation (RFC 3339)
 * @param waitingFor the nodes that have not yet completed the current rotation
 * @param peers the number of nodes to which encrypted packets can be sent
 * @param protection the number of peers whose keys are {@code pairwise} or {@code signed}
 */
public record KeysReply(long epoch, String due, List<String> waitingFor, int peers, Map<String, Integer> protection) {
    public KeysReply {
        protection = Collections.unmodifiableMap(new LinkedHashMap<>(protection));
    }

    /** Returns the state of a node's keys, or empty if it does not rotate keys. */
    public static Optional<KeysReply> of(OverlayNode node) {
        Collection<KeyProtection> ofPeers = node.keyProtection().values();
        var counts = new LinkedHashMap<String, Integer>();
        for (KeyProtection each : KeyProtection.values()) {
            counts.put(text(each), Collections.frequency(ofPeers, each));
        }
        return node.keys()
                .map(keys ->
                        new KeysReply(keys.epoch(), keys.due().toString(), keys.waitingFor(), keys.peers(), counts));
    }

    static String text(KeyProtection protection) {
        return protection.name().toLowerCase(Locale.ROOT);
    }

    /** The node's IPsec security associations, including their keys, formatted as rows for Wireshark's ESP SA table. */
    public record Revealed(List<String> lines) {}
}
