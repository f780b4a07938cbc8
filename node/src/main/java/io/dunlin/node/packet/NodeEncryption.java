package io.dunlin.node.packet;

import io.dunlin.gossip.log.PrintableLog;
import io.dunlin.ipsec.EspTable;
import io.dunlin.ipsec.SecurityAssociations;
import io.dunlin.ipsec.aead.AeadEngine;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.packet.workers.DataPaths;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The encryption state of a node's data path: the AES-GCM engine, the static security associations, and those derived
 * from the cluster's keys. A static association takes precedence over a derived one for the same VTEP. Guarded by the
 * node's lock.
 */
public final class NodeEncryption {
    private static final PrintableLog LOG = PrintableLog.of(NodeEncryption.class);

    private final String node;
    private final NodeConfig.Engine choice;
    private final DataPaths dataPaths;
    private final BooleanSupplier isNeeded;

    private SecurityAssociations configured = SecurityAssociations.NONE;
    private SecurityAssociations derived = SecurityAssociations.NONE;
    private volatile @Nullable AeadEngine engine;

    /**
     * Creates the encryption state of a node, initially without security associations.
     *
     * @param node the node's name
     * @param choice the AES-GCM implementation to use
     * @param isNeeded reports whether the node is attached to an encrypted network
     */
    public NodeEncryption(String node, NodeConfig.Engine choice, DataPaths dataPaths, BooleanSupplier isNeeded) {
        this.node = node;
        this.choice = choice;
        this.dataPaths = dataPaths;
        this.isNeeded = isNeeded;
    }

    /**
     * Replaces the static security associations. When this method returns, no worker still uses the previous
     * associations.
     */
    public void setStatic(SecurityAssociations associations) throws IOException {
        configured = associations;
        install();
    }

    /**
     * Replaces the security associations derived from the cluster's keys. When this method returns, no worker still
     * uses the previous associations.
     */
    public void setDerived(SecurityAssociations associations) throws IOException {
        derived = associations;
        install();
    }

    /**
     * Installs the current security associations in the data-path workers. Associations derived from the cluster's keys
     * are installed only if the node is attached to an encrypted network.
     */
    public void install() throws IOException {
        SecurityAssociations all = associations();
        if (engine != null || !all.equals(SecurityAssociations.NONE)) {
            dataPaths.adopt(all, engine());
        }
    }

    private SecurityAssociations associations() {
        return isNeeded.getAsBoolean() ? configured.and(derived) : configured;
    }

    /** Returns a number that changes when a packet is encrypted for a VTEP. */
    public long sentTo(IpAddress vtep) {
        return associations().outbound().stream()
                .filter(each -> each.vtep().equals(vtep))
                .mapToLong(each -> each.sa().used())
                .sum();
    }

    /** Returns a number that changes when an authentic packet arrives from a VTEP. */
    public long receivedFrom(IpAddress vtep) {
        return associations().inbound().stream()
                .filter(each -> each.vtep().equals(vtep))
                .mapToLong(each -> each.sa().highestReceived())
                .sum();
    }

    /**
     * Returns the active security associations, including their keys, formatted as rows of Wireshark's ESP SA table.
     *
     * @param underlayAddress returns the address that a VTEP has in captured packets
     */
    public List<String> reveal(IpAddress dataPath, UnaryOperator<IpAddress> underlayAddress) {
        // Format each association separately, because several VTEPs can have the same underlay address.
        SecurityAssociations all = associations();
        Stream<SecurityAssociations> outbound = all.outbound().stream()
                .map(each ->
                        new SecurityAssociations.Outbound(underlayAddress.apply(each.vtep()), each.port(), each.sa()))
                .map(each -> new SecurityAssociations(List.of(each), List.of()));
        Stream<SecurityAssociations> inbound = all.inbound().stream()
                .map(each -> new SecurityAssociations.Inbound(underlayAddress.apply(each.vtep()), each.sa()))
                .map(each -> new SecurityAssociations(List.of(), List.of(each)));
        return Stream.concat(outbound, inbound)
                .flatMap(each -> EspTable.lines(dataPath, each).stream())
                .toList();
    }

    /** Returns the AES-GCM engine, or null if it has not been loaded yet. Thread-safe. */
    @Nullable
    public AeadEngine engineInUse() {
        return engine;
    }

    /**
     * Returns the node's AES-GCM engine, loading it on first use.
     *
     * @throws IllegalArgumentException if the configured engine is not available on this machine
     */
    public AeadEngine engine() {
        AeadEngine chosen = engine;
        if (chosen == null) {
            chosen = choice.load();
            engine = chosen;
            LOG.info("node {}: AES-GCM engine: {}", node, chosen.name());
        }
        return chosen;
    }
}
