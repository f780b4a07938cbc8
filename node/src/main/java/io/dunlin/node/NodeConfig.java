package io.dunlin.node;

import static java.util.Objects.requireNonNull;

import io.dunlin.common.log.DefaultListener;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.ipsec.aead.AeadEngine;
import io.dunlin.ipsec.aead.AeadEngines;
import io.dunlin.lb.FlowTable;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.settings.Setting;
import io.dunlin.node.settings.Settings;
import io.dunlin.node.syntax.files.KeyFileReader;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.VxlanHeader;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a node. Immutable; each setter returns a modified copy:
 * <pre>{@code NodeConfig.named("node-01").dataPath("192.168.39.1").keyFile(Path.of("cluster.key")).join("host2")}</pre>
 * A setter throws {@link IllegalArgumentException} for an invalid value.
 */
public final class NodeConfig {
    /** The IANA-assigned VXLAN port (RFC 7348 section 8.2). */
    public static final int VXLAN_PORT = VxlanHeader.PORT;

    private final Settings settings;

    /** The socket implementation of the data path. */
    public enum SocketKind {
        /**
         * Uses {@link #LINUX} if it is available. Otherwise falls back to {@link #PORTABLE} and reports that at
         * startup.
         */
        AUTO,
        /** Uses batched system calls. Requires Linux on x86-64 or aarch64, with native access enabled. */
        LINUX,
        /**
         * Transfers one datagram at a time, which is several times slower. Works on any operating system without native
         * access.
         */
        PORTABLE
    }

    /** An implementation of AES-GCM. */
    public enum Engine {
        /** A configured FIPS provider, or else the fastest available implementation: ipsec-mb, OpenSSL or the JDK. */
        AUTO(""),
        /** Intel's ipsec-mb library, on x86-64. */
        IPSEC_MB("ipsec-mb"),
        /** OpenSSL 3. */
        OPENSSL("openssl"),
        /**
         * The JDK's implementation. It is always available, but allocates a kilobyte per packet and cannot wipe its
         * keys.
         */
        JDK("jdk");

        private final String prefix;

        Engine(String prefix) {
            this.prefix = prefix;
        }

        /**
         * Loads this AES-GCM implementation without loading the others.
         *
         * @throws IllegalArgumentException if the engine is not available on this machine; the message gives the reason
         */
        public AeadEngine load() {
            return this == AUTO ? AeadEngines.loadBest() : AeadEngines.load(prefix);
        }

        /**
         * Selects this engine from those already loaded. {@link #AUTO} selects the one that was measured to be fastest.
         *
         * @throws IllegalArgumentException if the engine is not available on this machine; the message gives the reason
         */
        public AeadEngine of(AeadEngines engines) {
            return this == AUTO ? engines.fastest() : engines.named(prefix);
        }
    }

    private NodeConfig(Settings settings) {
        String name = settings.get(NodeSettings.NAME);
        GossipConfig gossip = settings.getOrNull(NodeSettings.GOSSIP);
        if (gossip != null && !gossip.name().equals(name)) {
            throw new IllegalArgumentException(
                    "node \"" + name + "\" has the gossip name \"" + gossip.name() + "\": the two names must be equal");
        }
        this.settings = gossip != null && settings.get(NodeSettings.PLAINTEXT)
                ? settings.with(NodeSettings.GOSSIP, gossip.plaintext())
                : settings;
    }

    /**
     * Returns the default configuration, which has no data-path address and no gossip.
     *
     * @param name the node's name: 1 to 63 letters, digits, dots, underscores and hyphens
     */
    public static NodeConfig named(String name) {
        return new NodeConfig(Settings.NONE.with(NodeSettings.NAME, name));
    }

    /** Returns the node's name. */
    public String name() {
        return settings.get(NodeSettings.NAME);
    }

    /**
     * Sets the node's IPv4 or IPv6 address on the underlay, which other VTEPs send to and see as the source address. A
     * node cannot start without it.
     */
    public NodeConfig dataPath(String address) {
        return with(NodeSettings.DATA_PATH, IpAddress.parse(address));
    }

    /** Returns the node's address on the underlay, or null if it has not been set. */
    public @Nullable IpAddress dataPath() {
        return settings.getOrNull(NodeSettings.DATA_PATH);
    }

    /**
     * Sets the UDP port of the data path, which must be the same on all nodes. The default is {@value #VXLAN_PORT}. If
     * it is in use, a node with gossip may listen on a {@linkplain PortPolicy free port} instead.
     */
    public NodeConfig port(int port) {
        return with(NodeSettings.PORT, port);
    }

    /** Returns the configured UDP port of the data path. */
    public int port() {
        return settings.get(NodeSettings.PORT);
    }

    /** Sets the MTU of the underlay, 1,280 to 65,535, or 0 for that of the interface that has the data-path address. */
    public NodeConfig underlayMtu(int bytes) {
        return with(NodeSettings.UNDERLAY_MTU, bytes);
    }

    /** Returns the MTU of the underlay in bytes, or 0 for the interface's. */
    public int underlayMtu() {
        return settings.get(NodeSettings.UNDERLAY_MTU);
    }

    /** Sets the socket implementation of the data path. */
    public NodeConfig socket(SocketKind socket) {
        return with(NodeSettings.SOCKET, socket);
    }

    /** Returns the socket implementation of the data path. */
    public SocketKind socket() {
        return settings.get(NodeSettings.SOCKET);
    }

    /** Sets the number of data-path threads, 1 to 64, or 0 to choose it for the machine. One worker handles each flow. */
    public NodeConfig workers(int count) {
        return with(NodeSettings.WORKERS, count);
    }

    /** Returns the number of data-path threads, or 0 if it is chosen automatically. */
    public int workers() {
        return settings.get(NodeSettings.WORKERS);
    }

    /**
     * Sets whether to use segmentation and receive offloads (GSO and GRO) where the kernel supports them. Without them,
     * each packet costs several times as much, so disable them only for comparisons or to inspect individual packets.
     */
    public NodeConfig offloads(boolean wanted) {
        return with(NodeSettings.OFFLOADS, wanted);
    }

    /** Returns whether to use GSO and GRO. */
    public boolean offloads() {
        return settings.get(NodeSettings.OFFLOADS);
    }

    /** Sets the AES-GCM implementation for encrypted networks, which is loaded on first use. */
    public NodeConfig aead(Engine engine) {
        return with(NodeSettings.AEAD, engine);
    }

    /** Returns the AES-GCM implementation for encrypted networks. */
    public Engine aead() {
        return settings.get(NodeSettings.AEAD);
    }

    /**
     * Enables gossip and joins the cluster through any of the given members, each written as {@code HOST} or
     * {@code HOST:PORT}. Other nodes reach this node at its data-path address. With no members, the node waits for
     * others to join it. Except on loopback, the node also needs a {@linkplain #keyFile key}. Use {@link #gossip(GossipConfig)} for more settings.
     */
    public NodeConfig join(String... members) {
        return with(NodeSettings.GOSSIP, gossipOrDefault().join(members));
    }

    /**
     * Enables gossip, and encrypts it with the cluster's key. Only nodes with that key can join, and the keys of
     * its networks are derived from it. This replaces any key set before.
     *
     * <p>The file is read by this call. It has the format that {@code overlay-node keys create} writes: one
     * base64-encoded key of 16, 24 or 32 bytes per line, with the primary key first. It must be private, unless another
     * user owns it or it is mounted read-only, as a platform's secrets are.
     *
     * <p>A running node applies a change of the file within about two seconds. If the primary key leaves the file, it is accepted
     * for five more minutes. That key, and a file that is missing or malformed, are reported in {@link OverlayNode#health}.
     *
     * @throws IllegalArgumentException if the file cannot be read, is malformed, has a key of zeros or is accessible
     *     to other users
     * @since 0.7.0
     */
    public NodeConfig keyFile(Path file) {
        KeyRing ring = KeyFileReader.read(requireNonNull(file, "file"), DefaultListener.of(name()));
        return with(NodeSettings.GOSSIP, gossipOrDefault().encrypted(ring));
    }

    /**
     * Lets the node gossip without a key, and makes its networks {@linkplain NetworkSpec#plaintext plaintext}, except those
     * that are explicitly {@linkplain NetworkSpec#encrypted encrypted}. Without a key, anyone who can reach the node can
     * join its cluster. A node that has a key still encrypts its gossip.
     *
     * @since 0.8.0
     */
    public NodeConfig plaintext() {
        return with(NodeSettings.PLAINTEXT, true);
    }

    /**
     * Returns whether the node has {@linkplain #plaintext() opted out} of keys and encryption.
     *
     * @since 0.8.0
     */
    public boolean isPlaintext() {
        return settings.get(NodeSettings.PLAINTEXT);
    }

    /**
     * Enables discovery of other nodes and their endpoints through gossip, with the given settings. The seeds and
     * the key that were set before are kept, unless these settings have their own.
     *
     * <p>The member name must equal the node's name. Static entries take precedence over gossiped ones. With a wildcard
     * listen address and no advertised address, gossip listens on the data-path address.
     */
    public NodeConfig gossip(GossipConfig gossip) {
        requireNonNull(gossip, "gossip is null: pass its settings, or omit gossip() for a node without gossip");
        GossipConfig before = gossipOrDefault();
        KeyRing ring = before.keyRing();
        GossipConfig keyed = ring == null || gossip.keyRing() != null ? gossip : gossip.encrypted(ring);
        return with(NodeSettings.GOSSIP, gossip.seeds().isEmpty() ? keyed.seeds(before.seeds()) : keyed);
    }

    /** Returns the gossip settings, or null if the node uses only static configuration. */
    public @Nullable GossipConfig gossip() {
        return settings.getOrNull(NodeSettings.GOSSIP);
    }

    private GossipConfig gossipOrDefault() {
        GossipConfig gossip = gossip();
        return gossip == null ? GossipConfig.named(name()) : gossip;
    }

    /** Sets the key rotation settings for encrypted networks, which apply if gossip is also encrypted. */
    public NodeConfig keys(KeysConfig keys) {
        return with(NodeSettings.KEYS, keys);
    }

    /** Returns the key rotation settings. */
    public KeysConfig keys() {
        return settings.get(NodeSettings.KEYS);
    }

    /** Sets the pools from which subnets, VNIs and addresses are allocated. */
    public NodeConfig pools(PoolsConfig pools) {
        return with(NodeSettings.POOLS, pools);
    }

    /** Returns the settings of the address pools. */
    public PoolsConfig pools() {
        return settings.get(NodeSettings.POOLS);
    }

    /** Sets the settings of the DNS server for workloads. */
    public NodeConfig names(NamesConfig names) {
        return with(NodeSettings.NAMES, names);
    }

    /** Returns the settings of the DNS server for workloads. */
    public NamesConfig names() {
        return settings.get(NodeSettings.NAMES);
    }

    /**
     * Sets the maximum number of tracked flows between workloads and services across all networks,
     * {@value FlowTable#MIN_CAPACITY} to {@value FlowTable#MAX_CAPACITY}. Memory is allocated on demand, 110 bytes per flow.
     * Most of it is in direct buffers, which count against {@code -XX:MaxDirectMemorySize} (by default the maximum heap
     * size). When the table is full, the least useful flow is evicted.
     */
    public NodeConfig maxFlows(int count) {
        return with(NodeSettings.MAX_FLOWS, count);
    }

    /** Returns the maximum number of tracked service flows. */
    public int maxFlows() {
        return settings.get(NodeSettings.MAX_FLOWS);
    }

    /**
     * Selects this class's values from a node's settings, whose type is not exported.
     *
     * @hidden
     */
    @SuppressWarnings({"exports", "InvalidBlockTag"})
    public static NodeConfig of(Settings settings) {
        return new NodeConfig(settings.only(Setting.Owner.NODE_CONFIG));
    }

    /**
     * Returns the values for Dunlin's other modules.
     *
     * @hidden
     */
    @SuppressWarnings({"exports", "InvalidBlockTag"})
    public Settings settings() {
        return settings;
    }

    private <T> NodeConfig with(Setting<T> setting, T value) {
        return new NodeConfig(settings.with(setting, value));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeConfig that && settings.equals(that.settings);
    }

    @Override
    public int hashCode() {
        return settings.hashCode();
    }

    @Override
    public String toString() {
        return settings.toString();
    }
}
