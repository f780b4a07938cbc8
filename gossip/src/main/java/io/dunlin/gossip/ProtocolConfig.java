package io.dunlin.gossip;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.Versions;
import io.dunlin.gossip.wire.internal.MessageCodec;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a {@link Protocol}.
 *
 * @param name the member's name, unique in the cluster: 1 to {@value MessageCodec#MAX_NAME} bytes of UTF-8
 * @param advertise the advertised address, or null for the bound address; port 0 means the bound port
 * @param meta the member's metadata, up to {@value Message#MAX_META} bytes
 * @param profile the intervals and timeouts
 * @param versions the supported and current protocol versions; see {@link #DEFAULT_VERSIONS}
 * @param maxPacket the maximum size of an outgoing packet in bytes, including label and encryption overhead. Should be
 *     below the path MTU, because losing one fragment loses the whole packet
 * @param reclaimAfter how long a member must have been dead before its name is accepted at another address with any
 *     incarnation. The name of a member that left is accepted immediately, and a greater incarnation is accepted once
 *     the old address fails to respond ({@link ConflictResolver})
 * @param lifeguard false for plain SWIM, without nacks, the buddy system, repeated pings and pause detection; intended
 *     only for comparisons
 * @param interner maps a member state to an equal, shareable instance, which saves memory when thousands of members run
 *     in one JVM
 * @param maxHeap the maximum heap size of the process in bytes, which limits the size of the member table
 */
record ProtocolConfig(
        String name,
        @Nullable InetSocketAddress advertise,
        Bytes meta,
        Profile profile,
        Versions versions,
        int maxPacket,
        Duration reclaimAfter,
        boolean lifeguard,
        UnaryOperator<NodeState> interner,
        long maxHeap) {
    /**
     * The default versions. As in memberlist, protocol versions 1 to 5 are accepted and version 2 is sent. Any delegate
     * version is accepted.
     */
    static final Versions DEFAULT_VERSIONS = new Versions(1, 5, 2, 0, DelegateVersions.ANY_AND_TABLES, 0);

    /**
     * The default maximum packet size in bytes, the same as memberlist's. It fits in an Ethernet frame with space for
     * tunnel headers.
     */
    static final int MAX_PACKET = 1400;

    /**
     * The lower bound for {@code maxPacket}, in bytes. A smaller packet could not carry the longest protocol message.
     */
    private static final int MIN_MAX_PACKET = 1200;

    ProtocolConfig {
        int length = name.getBytes(UTF_8).length;
        if (length == 0 || length > MessageCodec.MAX_NAME) {
            throw new IllegalArgumentException(
                    "invalid name of " + length + " bytes: expected 1 to " + MessageCodec.MAX_NAME);
        }
        if (meta.length() > Message.MAX_META) {
            throw new IllegalArgumentException(
                    "metadata of " + meta.length() + " bytes is too long: the maximum is " + Message.MAX_META);
        }
        if (maxPacket < MIN_MAX_PACKET || maxPacket > 65_507) {
            throw new IllegalArgumentException(
                    "invalid packet size of " + maxPacket + " bytes: expected " + MIN_MAX_PACKET + " to 65507");
        }
        if (versions.protocol() < versions.protocolMin() || versions.protocol() > versions.protocolMax()) {
            throw new IllegalArgumentException("protocol version " + versions.protocol() + " is outside "
                    + versions.protocolMin() + ".." + versions.protocolMax());
        }
    }

    /** Returns a configuration with default values. */
    static ProtocolConfig of(String name, Profile profile) {
        return new ProtocolConfig(
                name,
                null,
                Bytes.EMPTY,
                profile,
                DEFAULT_VERSIONS,
                MAX_PACKET,
                Duration.ofSeconds(30),
                true,
                UnaryOperator.identity(),
                Long.MAX_VALUE);
    }

    /** Returns the configuration derived from a {@link GossipConfig}. */
    static ProtocolConfig of(GossipConfig config, @Nullable InetSocketAddress advertise, long maxHeap) {
        ProtocolConfig defaults = of(config.name(), config.profile());
        int delegates = config.tables() == null ? DelegateVersions.ANY : DelegateVersions.ANY_AND_TABLES;
        return new ProtocolConfig(
                config.name(),
                advertise,
                config.meta(),
                config.profile(),
                new Versions(
                        DEFAULT_VERSIONS.protocolMin(),
                        DEFAULT_VERSIONS.protocolMax(),
                        config.protocol(),
                        0,
                        delegates,
                        0),
                defaults.maxPacket(),
                defaults.reclaimAfter(),
                defaults.lifeguard(),
                defaults.interner(),
                maxHeap);
    }
}
