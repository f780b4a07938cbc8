package io.dunlin.daemon.swarm;

import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.SwarmReply;
import io.dunlin.daemon.handlers.AttachEndpointRequest;
import io.dunlin.daemon.handlers.DetachEndpointRequest;
import io.dunlin.daemon.handlers.ForwardRequest;
import io.dunlin.daemon.handlers.KeptReplies;
import io.dunlin.daemon.handlers.PortsHere;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.reconcile.Participation;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.assembly.MemberStatus;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the control requests that concern a swarm. */
public final class SwarmRequests {
    private SwarmRequests() {}

    /** Returns the requests that are answered whether or not the host is in a swarm. */
    public static List<Request> of(SwarmHost host) {
        return List.of(
                new InitRequest(host),
                new JoinRequest(host),
                new LeaveRequest(host),
                new SwarmRequest(host),
                new TokenRequest(host),
                new SwarmAnswers(new TrustRequest(host)),
                new BackupRequest(host),
                new RestoreRequest(host),
                new OutsideRequest("nodes", host),
                new OutsideRequest("tasks", true, host),
                new OutsideRequest("task-output", false, host),
                new OutsideRequest("secrets", true, host),
                new OutsideRequest("create-secret", false, host),
                new OutsideRequest("remove-secret", false, host),
                new OutsideRequest("update-node", host),
                new OutsideRequest("remove-node", host));
    }

    /** Returns the requests that a running swarm node answers. */
    public static List<Request> of(
            OverlayNode node, NetworkReconciler networks, Participation participation, SwarmControl control) {
        Swarm swarm = control.swarm();
        var replies = new KeptReplies(networks);
        return Stream.of(
                        new NetworksRequest(control, replies),
                        new CreateNetworkRequest(swarm),
                        new RemoveNetworkRequest(swarm),
                        new AttachEndpointRequest(replies, participation),
                        new DetachEndpointRequest(replies, participation),
                        new ForwardRequest(replies, participation),
                        new ServicesRequest(ServicesRequest.ALL, swarm, new PortsHere(node)),
                        new ServicesRequest(ServicesRequest.ONE, swarm, new PortsHere(node)),
                        new CreateServiceRequest(swarm),
                        new UpdateServiceRequest(swarm),
                        new RemoveServiceRequest(swarm),
                        new TasksRequest(swarm),
                        new OutputRequest(swarm),
                        new SecretsRequest(swarm),
                        new CreateSecretRequest(swarm),
                        new RemoveSecretRequest(swarm),
                        new NodesRequest(swarm, node.health()),
                        new UpdateNodeRequest(swarm),
                        new RemoveNodeRequest(swarm))
                .<Request>map(SwarmAnswers::new)
                .toList();
    }

    static SwarmReply reply(SwarmHost host, @Nullable String token) {
        MemberStatus status = host.status();
        return new SwarmReply(
                status.swarmId(),
                status.nodeId(),
                status.nodeName(),
                status.isManager() ? "manager" : "worker",
                status.managers().stream().map(HostPort::toString).toList(),
                status.error(),
                token);
    }

    static SwarmPlace place(RequestFields fields) {
        return SwarmPlace.choose(
                fields.text("advertise"), fields.text("listen"), fields.text("dataPath"), fields.whole("dataPathPort"));
    }

    static boolean hasPlace(RequestFields fields) {
        return Stream.of("advertise", "listen", "dataPath").anyMatch(field -> fields.text(field) != null)
                || fields.whole("dataPathPort") != null;
    }
}
