package io.dunlin.daemon.api.reply;

import java.util.List;

/**
 * Whom a swarm's nodes trust, as it travels.
 *
 * @param certificates of the root, as PEM; two while the second one replaces the first
 * @param waitsFor nodes that have no certificate of the second one yet
 * @param certificateSeconds how long a node's certificate holds
 */
public record TrustReply(List<String> certificates, List<String> waitsFor, long certificateSeconds) {
    public TrustReply {
        certificates = List.copyOf(certificates);
        waitsFor = List.copyOf(waitsFor);
    }
}
