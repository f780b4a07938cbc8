package io.dunlin.daemon.swarm;

import io.dunlin.daemon.config.InterfaceAddress;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.ipsec.SecurityAssociations;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.PortPolicy;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds a swarm node's configuration when there is no configuration file. The settings come from the options given
 * when the host joined the swarm.
 */
final class SwarmPlan {
    private SwarmPlan() {}

    /**
     * Returns the configuration of the node with the given name.
     *
     * @throws BadInput if the data-path interface currently has no address
     */
    static NodePlan of(String name, SwarmMode node) {
        String dataPathSetting = node.addresses().dataPathSetting();
        String address = InterfaceAddress.isName(dataPathSetting)
                ? InterfaceAddress.find(dataPathSetting)
                        .map(IpAddress::toString)
                        .orElseThrow(() -> new BadInput("interface " + dataPathSetting + " has no address"))
                : dataPathSetting;
        int given = node.addresses().dataPathPort();
        int port = given != 0 ? given : node.membership().dataPathPort();
        return new NodePlan(
                "",
                Map.of("dataPath.address", dataPathSetting),
                NodeConfig.named(name).dataPath(address).port(port),
                NodeOptions.DEFAULT.ports(given != 0 ? PortPolicy.FIXED : PortPolicy.PREFERRED),
                Optional.empty(),
                SecurityAssociations.NONE,
                List.of(),
                List.of());
    }
}
