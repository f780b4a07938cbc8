package io.dunlin.daemon.api.reply;

import java.util.List;

/**
 * The result of probing once each node that a target resolves to.
 *
 * @param target what the name refers to, such as {@code service web.backend}
 * @param probes one result per node, sorted by name
 */
public record PingReply(String target, List<Probe> probes) {
    /**
     * The result for one node.
     *
     * @param path the path that the probe took; it has a round-trip time only if another node answered
     */
    public record Probe(String node, boolean answered, PathReply path) {}
}
