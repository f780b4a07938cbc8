package io.dunlin.node.diagnosis;

import io.dunlin.lb.FlowTable;
import io.dunlin.node.background.Limit;
import io.dunlin.node.background.Limits;
import io.dunlin.node.settings.NodeSettings;

/** Declares the limits that the module lb enforces, which knows nothing of a node's health. */
public final class CoreLimits {
    private CoreLimits() {}

    public static void watch(FlowTable flows, int maxFlows, Limits limits) {
        Limit limit = limits.of(
                "flow table",
                "it holds at most " + maxFlows + " flows to services, and fewer if direct memory runs out, so open"
                        + " connections are reset: raise -XX:MaxDirectMemorySize or " + NodeSettings.MAX_FLOWS.yaml()
                        + " (without node.yaml: " + NodeSettings.MAX_FLOWS.flag() + ", the agent's "
                        + NodeSettings.MAX_FLOWS.option() + ", or NodeConfig.maxFlows)");
        flows.onOverflow(vni -> limit.refusedIn(vni, null));
    }
}
