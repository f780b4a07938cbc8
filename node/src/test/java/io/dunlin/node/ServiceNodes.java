package io.dunlin.node;

import static io.dunlin.testkit.Await.await;

import io.dunlin.ipam.IpamConfig;
import io.dunlin.lb.Backend;
import io.dunlin.lb.FlowTable;
import io.dunlin.lb.Service;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Starts {@link LoopbackNodes} with one network whose endpoints are backends of the service "web". Subnets and VIPs are
 * allocated from a pool.
 */
final class ServiceNodes {
    static final NetworkSpec BACKEND = NetworkSpec.named("backend");

    private final LoopbackNodes loopback = new LoopbackNodes();

    OverlayNode start(String address) throws IOException {
        return start(address, FlowTable.DEFAULT_MAX_FLOWS);
    }

    /** Starts a node named after the last digit of its address: n1, n2 and so on. */
    OverlayNode start(String address, int maxFlows) throws IOException {
        String name = "n" + address.charAt(address.length() - 1);
        return loopback.start(loopback.config(name, address)
                .maxFlows(maxFlows)
                .pools(PoolsConfig.DEFAULT
                        .ranges(IpamConfig.of().pool("10.30.0.0/16", 26))
                        .patience(Duration.ofSeconds(20)))
                .gossip(loopback.gossip(name)));
    }

    static Endpoint attach(OverlayNetwork network, String name) throws IOException {
        return network.attach(EndpointSpec.named(name).service("web").inMemory());
    }

    static @Nullable Service service(OverlayNetwork network, String name) {
        return network.parts()
                .explainer
                .directory()
                .table()
                .service(network.vni().value(), name);
    }

    /** Waits until exactly these backends of "web" are healthy. */
    static void awaitBackends(OverlayNetwork network, String... names) {
        await(() -> {
            Service service = service(network, "web");
            return service != null
                    && service.backends().stream()
                            .filter(backend -> backend.state() == Backend.State.HEALTHY)
                            .map(Backend::name)
                            .toList()
                            .equals(List.of(names));
        });
    }
}
