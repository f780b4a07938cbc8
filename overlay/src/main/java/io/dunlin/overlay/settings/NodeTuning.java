package io.dunlin.overlay.settings;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.PortPolicy;
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * Changes to the configuration that is derived from the other settings.
 *
 * @param config changes the node's configuration, before the address and the gossip settings are added
 * @param gossip changes the gossip settings of a cluster without managers
 */
public record NodeTuning(UnaryOperator<NodeConfig> config, UnaryOperator<GossipConfig> gossip, NodeOptions options) {
    public static final NodeTuning NONE =
            new NodeTuning(UnaryOperator.identity(), UnaryOperator.identity(), NodeOptions.DEFAULT);

    /** Returns a copy that advertises an IP address for both gossip and the data path, with the ports that are bound. */
    public NodeTuning advertise(String address) {
        return new NodeTuning(
                config,
                base -> gossip.apply(base).advertise(new HostPort(address, 0).toString()),
                options.advertise(address));
    }

    /** Returns a copy with another {@linkplain NodeOptions#gracePeriod(Duration) grace period}. */
    public NodeTuning gracePeriod(Duration period) {
        return new NodeTuning(config, gossip, options.gracePeriod(period));
    }

    /** Returns a copy with another {@linkplain NodeOptions#padding(int) limit on padding}. */
    public NodeTuning padding(int percent) {
        return new NodeTuning(config, gossip, options.padding(percent));
    }

    /** Returns a copy whose data path uses another UDP port. */
    public NodeTuning port(int port) {
        return new NodeTuning(base -> config.apply(base).port(port), gossip, options);
    }

    /** Returns a copy that leaves the configured ports to another node on the same address. */
    public NodeTuning freePorts() {
        return new NodeTuning(config, gossip, options.ports(PortPolicy.FREE));
    }
}
