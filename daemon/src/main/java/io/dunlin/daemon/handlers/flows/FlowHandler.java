package io.dunlin.daemon.handlers.flows;

import io.dunlin.daemon.api.reply.FlowsReply;
import io.dunlin.daemon.api.reply.NetworksReply;
import io.dunlin.daemon.api.reply.ServiceMapReply;
import io.dunlin.daemon.api.request.FlowRequests.ListFlows;
import io.dunlin.daemon.api.spec.FlowSelection;
import io.dunlin.daemon.handlers.plane.ControlPlane;
import io.dunlin.daemon.handlers.plane.SwarmControlPlane;
import io.dunlin.node.FlowFilter;
import io.dunlin.node.FlowReport;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PeerStatus;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.SwarmTask;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Handles the control API requests for recent flows. */
public record FlowHandler(OverlayNode node, ControlPlane plane) {
    /** The time that other nodes have to answer. It is well below the timeouts of commands and of the web UI. */
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    public FlowsReply list(ListFlows request) throws IOException, InterruptedException {
        FlowFilter filter = new FlowSelection(request.endpoint(), request.service(), request.verdict()).toFilter();
        FlowReport report = switch (Objects.requireNonNullElse(request.scope(), "node")) {
            case "node" -> node.flows().local();
            case "cluster" -> node.flows().cluster(TIMEOUT);
            case String other -> throw new BadInput("unknown scope \"" + other + "\": expected node or cluster");
        };
        return FlowsReply.of(report, filter);
    }

    public ServiceMapReply map() throws IOException, InterruptedException {
        FlowReport report = node.flows().cluster(TIMEOUT);
        Set<String> peers = node.peers().all().stream().map(PeerStatus::name).collect(Collectors.toSet());
        List<SwarmTask> tasks = List.of();
        Set<String> withholding = Set.of();
        if (plane instanceof SwarmControlPlane swarm) {
            if (swarm.control().isManager()) {
                tasks = swarm.control().swarm().allTasks();
            } else {
                withholding = peers;
            }
        }
        List<NetworksReply.Network> networks = plane.networks(null).networks();
        var view = new ServiceMap.View(
                plane.services(),
                networks.stream().map(NetworksReply.Network::name).collect(Collectors.toSet()),
                endpoints(networks),
                nodesByService(tasks.stream().filter(FlowHandler::isCurrent)),
                nodesByService(tasks.stream()),
                withholding,
                peers.size() + 1);
        return ServiceMap.of(report, view, Instant.now());
    }

    private static Map<String, Set<String>> endpoints(List<NetworksReply.Network> networks) {
        var endpoints = new HashMap<String, Set<String>>();
        for (NetworksReply.Network network : networks) {
            NetworksReply.SwarmDetails details = network.swarm();
            if (details != null) {
                endpoints.put(
                        network.name(),
                        details.attached().stream()
                                .map(each -> each.endpoint().toLowerCase(Locale.ROOT))
                                .collect(Collectors.toSet()));
            }
        }
        return endpoints;
    }

    private static boolean isCurrent(SwarmTask task) {
        return task.isDesired() && task.result().isEmpty() && !task.isPending();
    }

    private static Map<String, Set<String>> nodesByService(Stream<SwarmTask> tasks) {
        return tasks.collect(
                Collectors.groupingBy(SwarmTask::serviceId, Collectors.mapping(SwarmTask::node, Collectors.toSet())));
    }
}
