package io.dunlin.daemon.api.reply;

import java.util.List;

/**
 * The status of a swarm's root CA.
 *
 * @param certificates the root CA certificates in PEM format; during a CA rotation, the old certificate followed by the
 *     new one
 * @param waitsFor the nodes that do not yet have a certificate from the new root CA
 * @param certificateSeconds the validity period of node certificates, in seconds
 */
public record TrustReply(List<String> certificates, List<String> waitsFor, long certificateSeconds) {}
