package io.dunlin.node.state.security;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NetworkSpec.Encryption;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.vxlan.internal.InnerMtu;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetAddress;
import java.util.Optional;

/**
 * The rules for keys and clear text on a node without managers (docs/adr/0108). The node enforces them, and the daemon
 * also applies them to a file before it starts anything.
 */
public record KeyPolicy(NodeConfig config, NodeOptions options) {
    /** What to do about a {@link #plaintextPeer}. */
    public static final String PLAINTEXT_PEER_REMEDY =
            "mark the network as plaintext here, or restart its other nodes with this"
                    + " version and without that mark";

    /** Describes a node that disagrees with this one about a network's encryption. */
    public static String plaintextPeer(String node) {
        return "the network is encrypted here, but node " + node + " runs it in plaintext, so no traffic passes";
    }

    /** Returns why the node must not start, if it would let unauthenticated hosts join. */
    public Optional<String> refusalToStart() {
        GossipConfig gossip = config.gossip();
        if (gossip == null || hasClusterKey() || gossip.isPlaintext() || isOnLoopback()) {
            return Optional.empty();
        }
        return Optional.of("node \"" + config.name() + "\" has no key, so anyone who reaches its gossip could join: run"
                + " \"overlay-node keys create cluster.key\", and give every node that file (gossip.keyFile in"
                + " node.yaml, or NodeConfig.keyFile), or set plaintext on the node");
    }

    /** Returns the specification with its default encryption decided for this node. */
    public NetworkSpec decide(NetworkSpec spec, boolean hasStaticKeys) {
        if (spec.encryption() == Encryption.REQUIRED || spec.encryption() == Encryption.PLAINTEXT) {
            return spec;
        }
        Encryption decided = Encryption.DEFAULT;
        if (config.isPlaintext()) {
            decided = Encryption.PLAINTEXT;
        } else if (!hasClusterKey() && !hasStaticKeys && isOnLoopback()) {
            decided = Encryption.LOOPBACK;
        }
        return new NetworkSpec(spec.name(), spec.vni(), spec.subnets(), decided, spec.isInternal(), spec.mtu());
    }

    /** Returns why the node must not attach to a network, if it has peers, but no keys for their traffic. */
    public Optional<String> refusalToAttach(NetworkSpec decided, boolean hasStaticKeys) {
        if (decided.isPlaintext() || config.gossip() == null || hasClusterKey() || hasStaticKeys) {
            return Optional.empty();
        }
        return Optional.of("network \"" + decided.name() + "\" is encrypted, but the node has no key: run"
                + " \"overlay-node keys create cluster.key\", and give every node that file (gossip.keyFile in"
                + " node.yaml, or NodeConfig.keyFile), or make the network plaintext on all nodes");
    }

    /** Returns the error for a static remote on an encrypted network, whose VTEP has no static keys. */
    public static String remoteWithoutKeys(String network, String remote, IpAddress vtep) {
        return "remote \"" + remote + "\": network \"" + network + "\" is encrypted, but the node has no static"
                + " security association with " + vtep + ": add one, or for a plain VXLAN peer, mark the network as"
                + " plaintext on all nodes";
    }

    /** Returns what to append to the error for an MTU that does not fit, if it would have before encryption became the default. */
    public static String mtuRemedy(NetworkSpec network, int neededMtu, int underlayMtu, boolean isUnderlayIpv4) {
        return network.encryption() == Encryption.DEFAULT
                        && neededMtu <= InnerMtu.of(underlayMtu, isUnderlayIpv4, false)
                ? ". The network is encrypted by default: adjust the MTUs, or mark it as plaintext"
                : "";
    }

    private boolean hasClusterKey() {
        GossipConfig gossip = config.gossip();
        return gossip != null && gossip.keyRing() != null;
    }

    /** Returns whether the data path, gossip and links are all confined to this host. */
    private boolean isOnLoopback() {
        IpAddress dataPath = config.dataPath();
        if (dataPath == null || !dataPath.toInetAddress().isLoopbackAddress()) {
            return false;
        }
        GossipConfig gossip = config.gossip();
        return gossip == null
                || withListenAddress(gossip, dataPath).isOnLoopback()
                        && options.links().tlsListen().map(HostPort::isLoopback).orElse(true);
    }

    /**
     * Returns the effective gossip configuration. If gossip would listen on a wildcard address and has no advertised
     * address, it listens on the data-path address instead.
     */
    public static GossipConfig withListenAddress(GossipConfig gossip, IpAddress dataPath) {
        HostPort listen = gossip.listen();
        InetAddress address = listen.address().getAddress(); // null for a host name
        boolean isWildcard = address != null && address.isAnyLocalAddress();
        return isWildcard && gossip.advertise() == null
                ? gossip.listen(new HostPort(dataPath.toString(), listen.port()).toString())
                : gossip;
    }
}
