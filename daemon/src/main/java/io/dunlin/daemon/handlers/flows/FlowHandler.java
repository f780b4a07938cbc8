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

    public FlowsReply list(ListFlows request) throws IOException {
        FlowFilter filter = new FlowSelection(request.endpoint(), request.service(), request.verdict()).toFilter();
        FlowReport report = switch (Objects.requireNonNullElse(request.scope(), "node")) {
            case "node" -> node.flows().local();
            case "cluster" -> collect();
            case String other -> throw new BadInput("unknown scope \"" + other + "\": expected node or cluster");
        };
        return FlowsReply.of(report, filter);
    }

    public ServiceMapReply map() throws IOException {
        return ServiceMap.of(
                collect(),
                plane.services(),
                plane.taskNodes(),
                node.peers().all().size() + 1,
                Instant.now());
    }

    private FlowReport collect() throws IOException {
        try {
            return node.flows().cluster(TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the node is stopping", e);
        }
    }
}
