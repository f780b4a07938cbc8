package io.dunlin.node.diagnosis;

import io.dunlin.lb.FlowTable;
import io.dunlin.node.Problem;
import io.dunlin.node.background.Limit;
import io.dunlin.node.background.Limits;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.tcp.BufferBudget;

/** Declares the limits that the modules tcp and lb enforce, which know nothing of a node's health. */
public final class CoreLimits {
    private CoreLimits() {}

    public static void watch(BufferBudget budget, Limits limits) {
        String size = budget.limit() < 1 << 20 ? (budget.limit() >> 10) + " KB" : (budget.limit() >> 20) + " MB";
        Limit limit = limits.of(
                Problem.ERROR, // Alerts may depend on this kind.
                "TCP memory",
                "the budget of " + size + " is used up, so new connections or UDP flows are refused: give the JVM a"
                        + " larger heap (-Xmx), or raise NodeOptions.bufferLimit if it is set");
        budget.onRefusal(limit::refused);
    }

    public static void watch(FlowTable flows, int maxFlows, Limits limits) {
        Limit limit = limits.of(
                "flow table",
                "it holds at most " + maxFlows + " flows to services, and fewer if direct memory runs out, so open"
                        + " connections are reset: raise -XX:MaxDirectMemorySize or " + NodeSettings.MAX_FLOWS.yaml()
                        + " (without node.yaml: " + NodeSettings.MAX_FLOWS.flag() + ", the agent's "
                        + NodeSettings.MAX_FLOWS.option() + ", or NodeConfig.maxFlows)");
        flows.onOverflow(limit::refused);
    }
}
