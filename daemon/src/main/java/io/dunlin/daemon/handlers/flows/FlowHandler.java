package io.dunlin.daemon.handlers.flows;

import io.dunlin.daemon.api.reply.FlowsReply;
import io.dunlin.daemon.api.reply.ServiceMapReply;
import io.dunlin.daemon.api.request.FlowRequests.ListFlows;
import io.dunlin.daemon.api.spec.FlowSelection;
import io.dunlin.daemon.handlers.plane.ControlPlane;
import io.dunlin.node.FlowFilter;
import io.dunlin.node.FlowReport;
import io.dunlin.node.OverlayNode;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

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
        return ServiceMap.of(
                node.flows().cluster(TIMEOUT),
                plane.services(),
                plane.taskNodes(),
                node.peers().all().size() + 1,
                Instant.now());
    }
}
