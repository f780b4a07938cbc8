package io.dunlin.node.keys;

import static io.dunlin.node.background.NodeLog.LOG;

import io.dunlin.ipsec.EspTable;
import io.dunlin.ipsec.SecurityAssociations;
import io.dunlin.ipsec.aead.AeadEngine;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.workers.DataPaths;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * By what packets of a node's encrypted networks are sealed and opened: associations that were given by hand, those that follow from the cluster's keys, which stand
 * back where both are for one VTEP, and the engine. Under the node's lock.
 */
public final class NodeEncryption {
    private final String node;
    private final NodeConfig.Engine choice;
    private final DataPaths dataPaths;
    private final BooleanSupplier isNeeded;

    private SecurityAssociations byHand = SecurityAssociations.NONE;
    private SecurityAssociations derived = SecurityAssociations.NONE;
    private @Nullable AeadEngine engine;

    /**
     * @param node its name
     * @param choice which engine it is to use
     * @param isNeeded whether the node takes part in an encrypted network
     */
    public NodeEncryption(String node, NodeConfig.Engine choice, DataPaths dataPaths, BooleanSupplier isNeeded) {
        this.node = node;
        this.choice = choice;
        this.dataPaths = dataPaths;
        this.isNeeded = isNeeded;
    }

    /** By these from now on, in place of those by hand. When it returns no worker holds others. */
    public void associate(SecurityAssociations associations) throws IOException {
        byHand = associations;
        adopt();
    }

    /** The same, in place of those that followed from the cluster's keys. */
    public void derive(SecurityAssociations associations) throws IOException {
        derived = associations;
        adopt();
    }

    /** The workers seal and open by what is known now. Keys of a cluster are of no use where nothing is encrypted, and not prepared then. */
    public void adopt() throws IOException {
        SecurityAssociations all = associations();
        if (engine != null || !all.equals(SecurityAssociations.NONE)) {
            dataPaths.adopt(all, engine());
        }
    }

    private SecurityAssociations associations() {
        return isNeeded.getAsBoolean() ? byHand.and(derived) : byHand;
    }

    /** The associations in use, with their keys, as lines of Wireshark's table. */
    public List<String> reveal(IpAddress dataPath) {
        return EspTable.lines(dataPath, associations());
    }

    /** Null where nothing is encrypted. */
    @Nullable
    public AeadEngine engineInUse() {
        return engine;
    }

    /**
     * The node's one, which is chosen when it is needed first.
     *
     * @throws IllegalArgumentException if this machine does not have the one that is asked for
     */
    public AeadEngine engine() {
        AeadEngine chosen = engine;
        if (chosen == null) {
            chosen = choice.load();
            engine = chosen;
            LOG.info("node {}: AES-GCM by {}", node, chosen.name());
        }
        return chosen;
    }
}
