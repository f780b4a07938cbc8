package io.dunlin.daemon.handlers;

import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.reply.StatusReply;
import io.dunlin.daemon.desired.FileReload;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.Participation;
import java.util.List;

/** All that a running node can be asked. A new request is one more class, and one more line here. */
public final class Requests {
    private Requests() {}

    /**
     * Returns the requests to this node, and adds what its configuration is waiting for to its health report.
     *
     * @param reload of its file
     * @param mayReveal whether a client may see keys
     */
    public static List<Request> of(OverlayNode node, FileReload reload, boolean mayReveal) {
        var services = new NamedServices(node, reload.networks());
        var kept = new KeptReplies(reload.networks());
        node.health()
                .include(() -> StatusRequest.waiting(reload.networks()).stream()
                        .map(StatusReply.Waiting::problem)
                        .toList());
        return List.of(
                new StatusRequest(node, reload.networks(), services),
                new StatsRequest(node),
                new MetricsRequest(node),
                new TraceRequest(node),
                new KeysRequest(node),
                new RotateRequest(node),
                new RevealRequest(node, mayReveal),
                new PoolsRequest(node),
                new ServicesRequest(services),
                new CreateServiceRequest(services, reload.networks()),
                new UpdateServiceRequest(services, reload.networks()),
                new InspectServiceRequest(services),
                new RemoveServiceRequest(services, reload.networks()),
                new DrainRequest(services),
                new ReclaimRequest(node),
                new ReloadRequest(reload),
                new NetworksRequest(kept),
                new CreateNetworkRequest(kept),
                new RemoveNetworkRequest(kept),
                new EndpointsRequest(kept),
                new AttachEndpointRequest(kept, Participation.AS_TOLD),
                new DetachEndpointRequest(kept, Participation.AS_TOLD),
                new ForwardRequest(kept, Participation.AS_TOLD));
    }
}
