package io.dunlin.node.assembly;

import io.dunlin.node.platform.HostSurvey;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.state.addresses.SubnetOrder;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** Tells the allocator of a node without managers where to look for a subnet that hides none of the host's neighbors. */
record HostSubnetOrder(NodeEnvironment env, HostSurvey survey) implements Supplier<SubnetOrder> {
    @Override
    public SubnetOrder get() {
        try {
            HostSurvey.Result host = survey.get();
            return new SubnetOrder(host.pools(), host.ranges().cidrs());
        } catch (IOException e) {
            env.errors().record("cannot read the host's routes to choose a subnet", e);
            return new SubnetOrder(env.config().pools().ranges().pools(), List.of());
        }
    }
}
