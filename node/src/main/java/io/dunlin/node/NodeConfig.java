package io.dunlin.node;

import static java.util.Objects.requireNonNull;

import io.dunlin.common.log.DefaultListener;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.ipsec.aead.AeadEngine;
import io.dunlin.ipsec.aead.AeadEngines;
import io.dunlin.lb.FlowTable;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.syntax.files.KeyFileReader;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.VxlanHeader;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a node. Immutable; each setter returns a modified copy:
 * <pre>{@code NodeConfig.named("node-01").dataPath("192.168.39.1").keyFile(Path.of("cluster.key")).join("host2")}</pre>
 *
 * @param name the node's name: 1 to 63 letters, digits, dots, underscores and hyphens
 * @param dataPath the node's IPv4 or IPv6 address on the underlay, which other VTEPs send to and see as the source
 *     address. It must be set before the node is started
 * @param port the UDP port of the data path on all VTEPs, 1 to 65,535; RFC 7348 assigns {@value #VXLAN_PORT}. If it is
 *     in use, a node with gossip may listen on a {@linkplain PortPolicy free port} instead
 * @param underlayMtu the MTU of the underlay in bytes, 1,280 to 65,535, or 0 to use the MTU of the interface that has
 *     the data-path address
 * @param socket the socket implementation of the data path
 * @param workers the number of data-path threads, 1 to 64, or 0 to choose it based on the machine. Each flow is handled
 *     by one worker
 * @param offloads whether to use segmentation and receive offloads (GSO and GRO) where the kernel supports them.
 *     Without offloads, each packet crosses the kernel boundary separately, which costs several times as much. Disable
 *     them only for comparisons or to inspect individual packets
 * @param aead the AES-GCM implementation for encrypted networks, which is loaded on first use
 * @param gossip the gossip settings for discovering other nodes and their endpoints, or null to use only static
 *     configuration. The member name must equal the node's name, and all nodes must configure the same data-path port. Static
 *     entries take precedence over gossiped ones. The table limits default to
 *     {@link io.dunlin.gossip.TableLimits#DEFAULT}. With a wildcard listen address and no advertised address, gossip
 *     listens on the data-path address
 * @param keys the key rotation settings for encrypted networks, which apply if gossip is also encrypted
 * @param pools the pools from which subnets and endpoint addresses are allocated
 * @param names the settings of the DNS server for workloads
 * @param maxFlows the maximum number of tracked flows between workloads and services across all networks,
 *     {@value FlowTable#LEAST_FLOWS} to {@value FlowTable#MOST_FLOWS}. Memory is allocated on demand, 110 bytes per
 *     flow. Most of it is in direct buffers, which count against {@code -XX:MaxDirectMemorySize} (by default the
 *     maximum heap size). When the table is full, the least useful flow is evicted
 * @param isPlaintext whether the node has {@linkplain #plaintext() opted out} of keys and encryption
 */
public record NodeConfig(
        String name,
        @Nullable IpAddress dataPath,
        int port,
        int underlayMtu,
        SocketKind socket,
        int workers,
        boolean offloads,
        Engine aead,
        @Nullable GossipConfig gossip,
        KeysConfig keys,
        PoolsConfig pools,
        NamesConfig names,
        int maxFlows,
        boolean isPlaintext) {
    /** The IANA-assigned VXLAN port (RFC 7348 section 8.2). */
    public static final int VXLAN_PORT = VxlanHeader.PORT;

    private static final int MAX_WORKERS = 64;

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

    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public NodeConfig {
        LegalName.check("node", name);
        requireNonNull(socket, "socket");
        requireNonNull(aead, "aead");
        requireNonNull(keys, "keys");
        requireNonNull(pools, "pools");
        requireNonNull(names, "names");
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException(
                    "node \"" + name + "\": invalid data-path port " + port + ": expected 1 to 65535");
        }
        if (underlayMtu != 0 && (underlayMtu < 1280 || underlayMtu > 65_535)) {
            throw new IllegalArgumentException("node \"" + name + "\": invalid underlay MTU " + underlayMtu
                    + ": expected 1280 to 65535, or 0 to use the interface's MTU");
        }
        if (workers < 0 || workers > MAX_WORKERS) {
            throw new IllegalArgumentException("node \"" + name + "\": invalid number of workers " + workers
                    + ": expected 1 to " + MAX_WORKERS + ", or 0 to choose automatically");
        }
        if (maxFlows < FlowTable.LEAST_FLOWS || maxFlows > FlowTable.MOST_FLOWS) {
            throw new IllegalArgumentException("node \"" + name + "\": invalid maximum number of flows " + maxFlows
                    + ": expected " + FlowTable.LEAST_FLOWS + " to " + FlowTable.MOST_FLOWS);
        }
        if (gossip != null && !gossip.name().equals(name)) {
            throw new IllegalArgumentException(
                    "node \"" + name + "\" has the gossip name \"" + gossip.name() + "\": the two names must be equal");
        }
        if (gossip != null && isPlaintext) {
            gossip = gossip.plaintext();
        }
    }

    /** Returns the default configuration, which has no data-path address and no gossip. */
    public static NodeConfig named(String name) {
        return new NodeConfig(
                name,
                null,
                VXLAN_PORT,
                0,
                SocketKind.AUTO,
                0,
                true,
                Engine.AUTO,
                null,
                KeysConfig.DEFAULT,
                PoolsConfig.DEFAULT,
                NamesConfig.DEFAULT,
                FlowTable.DEFAULT_MAX_FLOWS,
                false);
    }

    /** Sets the node's IPv4 or IPv6 address on the underlay. */
    public NodeConfig dataPath(String address) {
        return with(builder -> builder.dataPath = IpAddress.parse(address));
    }

    /** Sets the UDP port of the data path, which must be the same on all nodes. */
    public NodeConfig port(int port) {
        return with(builder -> builder.port = port);
    }

    /** Sets the MTU of the underlay; 0 uses the MTU of the interface that has the data-path address. */
    public NodeConfig underlayMtu(int bytes) {
        return with(builder -> builder.underlayMtu = bytes);
    }

    /** Sets the socket implementation of the data path. */
    public NodeConfig socket(SocketKind socket) {
        return with(builder -> builder.socket = socket);
    }

    /** Sets the number of data-path threads; 0 selects the number automatically. */
    public NodeConfig workers(int count) {
        return with(builder -> builder.workers = count);
    }

    /** Enables or disables segmentation and receive offloads (GSO and GRO). */
    public NodeConfig offloads(boolean wanted) {
        return with(builder -> builder.offloads = wanted);
    }

    /** Sets the AES-GCM implementation for encrypted networks. */
    public NodeConfig aead(Engine engine) {
        return with(builder -> builder.aead = engine);
    }

    /**
     * Enables gossip and joins the cluster through any of the given members, each written as {@code HOST} or
     * {@code HOST:PORT}. Other nodes reach this node at its data-path address. With no members, the node waits for
     * others to join it. Except on loopback, the node also needs a {@linkplain #keyFile key}. Use {@link #gossip(GossipConfig)} for more settings.
     */
    public NodeConfig join(String... members) {
        return with(builder -> builder.gossip = gossipOrDefault().join(members));
    }

    /**
     * Enables gossip, and encrypts it with the cluster's key. Only nodes with that key can join, and the keys of
     * its networks are derived from it. This replaces any key set before.
     *
     * <p>The file is read once, by this call. It has the format that {@code overlay-node keys create} writes: one
     * base64-encoded key of 16, 24 or 32 bytes per line, with the primary key first. It must be private, unless another
     * user owns it or it is mounted read-only, as a platform's secrets are. To change the keys of a running node, use
     * the {@linkplain GossipConfig#keyRing() key ring} of {@link #gossip()}.
     *
     * @throws IllegalArgumentException if the file cannot be read, is malformed, has a key of zeros or is accessible
     *     to other users
     * @since 0.7.0
     */
    public NodeConfig keyFile(Path file) {
        KeyRing ring = KeyFileReader.read(requireNonNull(file, "file"), DefaultListener.of(name));
        return with(builder -> builder.gossip = gossipOrDefault().encrypted(ring));
    }

    /**
     * Lets the node gossip without a key, and makes its networks {@linkplain NetworkSpec#plaintext plaintext}, except those
     * that are explicitly {@linkplain NetworkSpec#encrypted encrypted}. Without a key, anyone who can reach the node can
     * join its cluster. A node that has a key still encrypts its gossip.
     *
     * @since 0.8.0
     */
    public NodeConfig plaintext() {
        return with(builder -> builder.isPlaintext = true);
    }

    /**
     * Enables discovery of other nodes and their endpoints through gossip, with the given settings. The seeds and
     * the key that were set before are kept, unless these settings have their own.
     */
    public NodeConfig gossip(GossipConfig gossip) {
        requireNonNull(gossip, "gossip is null: pass its settings, or omit gossip() for a node without gossip");
        GossipConfig before = gossipOrDefault();
        KeyRing ring = before.keyRing();
        GossipConfig keyed = ring == null || gossip.keyRing() != null ? gossip : gossip.encrypted(ring);
        return with(builder -> builder.gossip = gossip.seeds().isEmpty() ? keyed.seeds(before.seeds()) : keyed);
    }

    private GossipConfig gossipOrDefault() {
        return gossip == null ? GossipConfig.named(name) : gossip;
    }

    /** Sets the key rotation settings for encrypted networks. */
    public NodeConfig keys(KeysConfig keys) {
        return with(builder -> builder.keys = keys);
    }

    /** Sets the pools from which subnets, VNIs and addresses are allocated. */
    public NodeConfig pools(PoolsConfig pools) {
        return with(builder -> builder.pools = pools);
    }

    /** Sets the DNS settings. */
    public NodeConfig names(NamesConfig names) {
        return with(builder -> builder.names = names);
    }

    /** Sets the maximum number of tracked service flows. */
    public NodeConfig maxFlows(int count) {
        return with(builder -> builder.maxFlows = count);
    }

    private NodeConfig with(Consumer<Builder> change) {
        var builder = new Builder(this);
        change.accept(builder);
        return builder.config();
    }

    /** A mutable builder for the record. It lets each setter change one component without listing all the others. */
    private static final class Builder {
        private final String name;
        private @Nullable IpAddress dataPath;
        private int port;
        private int underlayMtu;
        private SocketKind socket;
        private int workers;
        private boolean offloads;
        private Engine aead;
        private @Nullable GossipConfig gossip;
        private KeysConfig keys;
        private PoolsConfig pools;
        private NamesConfig names;
        private int maxFlows;
        private boolean isPlaintext;

        Builder(NodeConfig from) {
            this.name = from.name;
            this.dataPath = from.dataPath;
            this.port = from.port;
            this.underlayMtu = from.underlayMtu;
            this.socket = from.socket;
            this.workers = from.workers;
            this.offloads = from.offloads;
            this.aead = from.aead;
            this.gossip = from.gossip;
            this.keys = from.keys;
            this.pools = from.pools;
            this.names = from.names;
            this.maxFlows = from.maxFlows;
            this.isPlaintext = from.isPlaintext;
        }

        NodeConfig config() {
            return new NodeConfig(
                    name,
                    dataPath,
                    port,
                    underlayMtu,
                    socket,
                    workers,
                    offloads,
                    aead,
                    gossip,
                    keys,
                    pools,
                    names,
                    maxFlows,
                    isPlaintext);
        }
    }
}
