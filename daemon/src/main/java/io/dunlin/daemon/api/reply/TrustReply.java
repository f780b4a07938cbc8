package io.dunlin.daemon.api.reply;

import java.util.List;

/**
 * The root CA of a swarm.
 *
 * @param certificates the root certificates in PEM format; during a CA rotation the old one, followed by the new one
 * @param waitsFor the nodes that do not yet have a certificate from the new root
 * @param certificateSeconds the validity of a node certificate in seconds
 */
public record TrustReply(List<String> certificates, List<String> waitsFor, long certificateSeconds) {
    public TrustReply {
        certificates = List.copyOf(certificates);
        waitsFor = List.copyOf(waitsFor);
    }
}
