package io.dunlin.daemon.api;

import io.dunlin.daemon.api.request.ServiceRequests.CreateService;
import io.dunlin.daemon.api.spec.NetworkJson;
import io.dunlin.daemon.api.spec.PublishedChange;
import io.dunlin.daemon.api.spec.ServiceChange;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds requests, and parts of requests, that leave all further settings at their defaults. */
public final class PlainRequests {
    private PlainRequests() {}

    public static NetworkJson networkJson(NetworkSpec spec) {
        return NetworkJson.of(spec, NetworkOptions.DEFAULT, false, false, NetworkJson.SwarmOptions.NONE);
    }

    public static CreateService createService(@Nullable String network, ServiceSpec spec, List<PublishedPort> ports) {
        return CreateService.of(network, spec, ServiceChange.of(new PublishedChange(ports, List.of()), null));
    }
}
