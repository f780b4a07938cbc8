package io.dunlin.gossip;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.dunlin.common.text.Excerpt;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.internal.KeyAnnouncement;
import io.dunlin.gossip.wire.internal.Message;
import io.dunlin.gossip.wire.internal.MessageCodec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a gossip member, including its identity and seeds. Immutable; each setter returns a modified
 * copy:
 * <pre>{@code GossipConfig.named("node-01").listen("192.168.39.1").encrypted(keys).join("seed.example:7946")}</pre>
 *
 * <p>An address is {@code HOST:PORT}, or {@code HOST} for port {@value #DEFAULT_PORT}. IPv6 addresses are written as
 * {@code [fd00::1]:7946}.
 *
 * @param name the member's name, unique in the cluster: 1 to {@value MessageCodec#MAX_NAME} bytes of UTF-8 without
 *     spaces
 * @param listen the address to bind for packets (UDP) and streams (TCP). Port 0 selects a port that is free for both.
 *     The wildcard address binds all of the host's addresses and requires {@code advertise}
 * @param advertise the address announced to other members if it differs from the listen address, for example behind NAT
 *     or with a wildcard listen address. Port 0 means the listen port
 * @param seeds the members to join through, some of which should always be running. Host names are resolved on every
 *     attempt. Unresponsive seeds are retried indefinitely at low cost, which also reconnects partitions that have
 *     purged each other's members. With no seeds, the member waits for others to join it
 * @param profile the protocol's intervals and timeouts
 * @param label the cluster's name, up to {@value #MAX_LABEL} bytes, or empty for none. Packets with a different label
 *     are rejected. The label is not secret. memberlist supports labels since version 0.3
 * @param keyRing the encryption keys to use whenever no rotating key applies ({@link Gossip#rotateKeys}). The
 *     caller still owns the ring and may modify it while in use. If null, the member starts only on loopback or
 *     with {@link #plaintext()}, and rejects encrypted traffic
 * @param compression whether to compress messages when that makes them shorter. This halves the traffic in large
 *     clusters and costs a few microseconds per message. Compressed messages from other members are always accepted
 * @param meta the metadata announced to all other members, up to {@value Message#MAX_META} bytes. With a key ring the
 *     limit is {@value #MAX_META_ENCRYPTED}, because the member also announces its key fingerprints
 * @param protocol the memberlist protocol version to send, {@value #MIN_PROTOCOL} to {@value #MAX_PROTOCOL}. All
 *     versions are accepted. {@value #DEFAULT_PROTOCOL} is memberlist's default; 5 adds a checksum to packets
 * @param tables the size limits of the shared tables, or null to disable tables on this member. Plain memberlist
 *     members see table messages as unrecognized user messages
 * @param isPlaintext whether the member may start without a key ring on an address other than loopback
 */
public record GossipConfig(
        String name,
        HostPort listen,
        @Nullable HostPort advertise,
        List<HostPort> seeds,
        Profile profile,
        String label,
        @Nullable KeyRing keyRing,
        boolean compression,
        Bytes meta,
        int protocol,
        @Nullable TableLimits tables,
        boolean isPlaintext) {
    /** The default gossip port, the same as memberlist's. */
    public static final int DEFAULT_PORT = 7946;

    /** The lowest supported memberlist protocol version. */
    public static final int MIN_PROTOCOL = 1;
    /** The highest supported memberlist protocol version. */
    public static final int MAX_PROTOCOL = 5;
    /** The default protocol version for outgoing messages, the same as memberlist's. */
    public static final int DEFAULT_PROTOCOL = 2;
    /** The maximum length of the cluster label, in bytes of UTF-8. */
    public static final int MAX_LABEL = 255;
    /** The maximum length of a member's metadata when encryption is enabled, in bytes. */
    public static final int MAX_META_ENCRYPTED = Message.MAX_META - KeyAnnouncement.MAX_LENGTH;

    /** The maximum number of seeds. The number is limited because seeds are retried periodically and indefinitely. */
    public static final int MAX_SEEDS = 64;

    public GossipConfig {
        int length = name.getBytes(UTF_8).length;
        if (length < 1 || length > MessageCodec.MAX_NAME || !name.codePoints().allMatch(GossipConfig::isPrintable)) {
            throw new IllegalArgumentException("invalid member name \"" + Excerpt.of(name) + "\": expected 1 to "
                    + MessageCodec.MAX_NAME + " bytes of UTF-8 without spaces or control characters");
        }
        requireNonNull(listen, "listen");
        requireNonNull(profile, "profile");
        meta = Bytes.copyOf(meta.array());
        seeds = List.copyOf(seeds);
        if (seeds.size() > MAX_SEEDS) {
            throw new IllegalArgumentException("member \"" + name + "\": too many seeds (" + seeds.size()
                    + "): the maximum is " + MAX_SEEDS + "; a few stable members are enough");
        }
        int labelLength = label.getBytes(UTF_8).length;
        if (labelLength > MAX_LABEL) {
            throw new IllegalArgumentException("member \"" + name + "\": label of " + labelLength
                    + " bytes is too long: the maximum is " + MAX_LABEL + " bytes of UTF-8");
        }
        checkMeta(name, keyRing, meta);
        if (protocol < MIN_PROTOCOL || protocol > MAX_PROTOCOL) {
            throw new IllegalArgumentException("member \"" + name + "\": invalid protocol version " + protocol
                    + ": expected " + MIN_PROTOCOL + " to " + MAX_PROTOCOL);
        }
    }

    private static void checkMeta(String name, @Nullable KeyRing keyRing, Bytes meta) {
        int maxLength = keyRing == null ? Message.MAX_META : MAX_META_ENCRYPTED;
        if (meta.length() > maxLength) {
            throw new IllegalArgumentException("member \"" + name + "\": metadata of " + meta.length()
                    + " bytes is too long: the maximum is " + maxLength);
        }
    }

    /**
     * Checks that {@code other} is valid metadata for a member with this configuration.
     *
     * @throws IllegalArgumentException if the metadata is too long
     */
    void checkMeta(Bytes other) {
        checkMeta(name, keyRing, other);
    }

    /**
     * {@linkplain KeyRing#retain Retains} the key ring, and returns the action that releases it, or null without a ring.
     *
     * @throws IllegalStateException if the key ring is closed
     */
    @Nullable
    Runnable retainKeyRing() {
        try {
            return keyRing == null ? null : keyRing.retain();
        } catch (IllegalStateException e) {
            throw new IllegalStateException(
                    "member \"" + name + "\": the key ring is closed: close it after the member has started", e);
        }
    }

    /**
     * Returns whether the member listens and advertises on loopback, and has no other address among its seeds. Such a
     * member needs no key. Blocks while the names of its own addresses are resolved; those of seeds are not.
     *
     * @since 0.8.0
     */
    public boolean isOnLoopback() {
        return listen.isLoopback()
                && (advertise == null || advertise.isLoopback())
                && seeds.stream().allMatch(seed -> seed.address().isUnresolved() || seed.isLoopback());
    }

    private static boolean isPrintable(int c) {
        return !Character.isISOControl(c) && !Character.isWhitespace(c) && !Character.isSpaceChar(c);
    }

    /** Returns the default configuration for a member with the given name: LAN profile, no seeds and no key yet. */
    public static GossipConfig named(String name) {
        return new GossipConfig(
                name,
                new HostPort("0.0.0.0", DEFAULT_PORT),
                null,
                List.of(),
                Profile.lan(),
                "",
                null,
                true,
                Bytes.EMPTY,
                DEFAULT_PROTOCOL,
                null,
                false);
    }

    /** Returns a copy that binds the given address, written as {@code HOST:PORT} or {@code HOST}. */
    public GossipConfig listen(String address) {
        var draft = new Draft(this);
        draft.listen = HostPort.parse(address, DEFAULT_PORT);
        return draft.build();
    }

    /** Returns a copy that advertises the given address to other members. The port defaults to the listen port. */
    public GossipConfig advertise(String address) {
        var draft = new Draft(this);
        draft.advertise = HostPort.parse(address, 0);
        return draft.build();
    }

    /** Returns a copy with the given seeds added. */
    public GossipConfig join(String... addresses) {
        var more = new ArrayList<>(seeds);
        for (String address : addresses) {
            more.add(HostPort.parse(address, DEFAULT_PORT));
        }
        return seeds(more);
    }

    /** Returns a copy with the protocol's intervals and timeouts. Use one profile on all members. */
    public GossipConfig profile(Profile profile) {
        var draft = new Draft(this);
        draft.profile = profile;
        return draft.build();
    }

    /** Returns a copy with the cluster's name. Packets with a different label are rejected. */
    public GossipConfig label(String label) {
        var draft = new Draft(this);
        draft.label = label;
        return draft.build();
    }

    /**
     * Returns a copy that encrypts gossip traffic with the given key ring. The member follows changes to the ring, and
     * keeps running if the ring is closed after the start.
     */
    public GossipConfig encrypted(KeyRing keyRing) {
        requireNonNull(keyRing, "keyRing is null: pass a key ring, or call plaintext() instead");
        var draft = new Draft(this);
        draft.keyRing = keyRing;
        return draft.build();
    }

    /**
     * Returns a copy that may start without a key ring on any address. Anyone who can reach such a member can join the
     * cluster, and read and forge its traffic. A member that has a key ring still uses it.
     *
     * @since 0.8.0
     */
    public GossipConfig plaintext() {
        var draft = new Draft(this);
        draft.isPlaintext = true;
        return draft.build();
    }

    public GossipConfig compression(boolean wanted) {
        var draft = new Draft(this);
        draft.compression = wanted;
        return draft.build();
    }

    /** Returns a copy with the metadata that is announced to all other members. */
    public GossipConfig meta(Bytes meta) {
        var draft = new Draft(this);
        draft.meta = meta;
        return draft.build();
    }

    /** Returns a copy that sends messages in the given memberlist protocol version. */
    public GossipConfig protocol(int version) {
        var draft = new Draft(this);
        draft.protocol = version;
        return draft.build();
    }

    /** Returns a copy with replicated tables enabled, subject to the given limits. */
    public GossipConfig tables(TableLimits limits) {
        var draft = new Draft(this);
        draft.tables = limits;
        return draft.build();
    }

    /** Returns a copy with the seeds replaced by {@code seeds}. */
    public GossipConfig seeds(List<HostPort> seeds) {
        var draft = new Draft(this);
        draft.seeds = seeds;
        return draft.build();
    }

    /** A copy of the components, in which a method changes one. */
    private static final class Draft {
        String name;
        HostPort listen;

        @Nullable
        HostPort advertise;

        List<HostPort> seeds;
        Profile profile;
        String label;

        @Nullable
        KeyRing keyRing;

        boolean compression;
        Bytes meta;
        int protocol;

        @Nullable
        TableLimits tables;

        boolean isPlaintext;

        Draft(GossipConfig from) {
            name = from.name;
            listen = from.listen;
            advertise = from.advertise;
            seeds = from.seeds;
            profile = from.profile;
            label = from.label;
            keyRing = from.keyRing;
            compression = from.compression;
            meta = from.meta;
            protocol = from.protocol;
            tables = from.tables;
            isPlaintext = from.isPlaintext;
        }

        GossipConfig build() {
            return new GossipConfig(
                    name,
                    listen,
                    advertise,
                    seeds,
                    profile,
                    label,
                    keyRing,
                    compression,
                    meta,
                    protocol,
                    tables,
                    isPlaintext);
        }
    }
}
