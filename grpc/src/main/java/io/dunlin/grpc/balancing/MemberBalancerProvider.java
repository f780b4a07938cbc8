package io.dunlin.grpc.balancing;

import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;

/** Creates the {@link MemberBalancer} of a channel. */
public final class MemberBalancerProvider extends LoadBalancerProvider {
    public static final String POLICY = "dunlin_members";

    private static final int DEFAULT_PRIORITY = 5;

    public MemberBalancerProvider() {}

    @Override
    public LoadBalancer newLoadBalancer(LoadBalancer.Helper helper) {
        return new MemberBalancer(helper);
    }

    @Override
    public String getPolicyName() {
        return POLICY;
    }

    @Override
    public boolean isAvailable() {
        return true;
    }

    @Override
    public int getPriority() {
        return DEFAULT_PRIORITY;
    }
}
