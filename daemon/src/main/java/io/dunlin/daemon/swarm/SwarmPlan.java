package io.dunlin.daemon.swarm;

import io.dunlin.daemon.config.NodePlan;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.PortPolicy;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.overlay.input.InterfaceAddress;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Map;
import java.util.Optional;

/**
 * Builds a swarm node's configuration when there is no configuration file. The settings come from the options given
 * when the host joined the swarm.
 */
public final class SwarmPlan {
    private SwarmPlan() {}

    /** Returns a configuration with only a name, to which options can be applied before the host is in a swarm. */
    public static NodePlan blank(String name) {
        return NodePlan.of(Map.of(), NodeConfig.named(name).settings());
    }

    /**
     * Returns the configuration of the node with the given name.
     *
     * @return the configuration, or empty while the host has no address for the node
     */
    static Optional<NodePlan> of(String name, SwarmMode node) {
        if (node.addresses().missing().isPresent()) {
            return node.substitute().map(local -> of(name, node, local.device(), local.address()));
        }
        String setting = node.addresses().dataPathSetting();
        return (InterfaceAddress.isName(setting)
                        ? InterfaceAddress.find(
                                setting, IpAddress.parse(node.addresses().advertise()))
                        : Optional.of(IpAddress.parse(setting)))
                .map(address -> of(name, node, setting, address));
    }

    private static NodePlan of(String name, SwarmMode node, String dataPathSetting, IpAddress address) {
        int given = node.addresses().dataPathPort();
        int port = given != 0 ? given : node.membership().dataPathPort();
        return NodePlan.of(
                        Map.of("dataPath.address", dataPathSetting),
                        NodeConfig.named(name)
                                .dataPath(address.toString())
                                .port(port)
                                .settings())
                .with(NodeSettings.PORTS, given != 0 ? PortPolicy.FIXED : PortPolicy.PREFERRED);
    }
}
