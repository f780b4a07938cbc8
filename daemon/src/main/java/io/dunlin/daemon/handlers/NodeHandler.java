package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Response;
import io.dunlin.daemon.api.reply.MetricsReply;
import io.dunlin.daemon.api.reply.PoolsReply;
import io.dunlin.daemon.api.reply.ReloadReply;
import io.dunlin.daemon.api.reply.StatsReply;
import io.dunlin.daemon.api.reply.StatusReply;
import io.dunlin.daemon.api.reply.StreamReply;
import io.dunlin.daemon.api.request.NodeRequests.GetMetrics;
import io.dunlin.daemon.api.request.NodeRequests.ReclaimAddresses;
import io.dunlin.daemon.api.request.NodeRequests.Reload;
import io.dunlin.daemon.api.request.NodeRequests.TracePackets;
import io.dunlin.daemon.api.spec.FlowSelection;
import io.dunlin.daemon.desired.FileReload;
import io.dunlin.daemon.handlers.plane.LocalServices;
import io.dunlin.metrics.Exposition;
import io.dunlin.metrics.TextFormat;
import io.dunlin.node.FlowFilter;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PeerStatus;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Handles the control API requests for the local node's status, counters, configuration and address pools. */
record NodeHandler(OverlayNode node, FileReload configuration, LocalServices services) {
    private static final int MAX_TRACED_PACKETS = 10_000;
    private static final Pattern STAND_IN = Pattern.compile("\\b100::[0-9a-f:]*[0-9a-f]");

    StatusReply status() {
        List<StatusReply.Waiting> waiting = configuration.networks().waiting().stream()
                .map(each -> new StatusReply.Waiting(each.what(), each.why()))
                .toList();
        return StatusReply.of(node, services.describeAll(), waiting);
    }

    StatsReply stats() {
        return StatsReply.of(node);
    }

    MetricsReply metrics(GetMetrics request) {
        TextFormat format = switch (request.format()) {
            case null -> TextFormat.OPENMETRICS;
            case "openmetrics" -> TextFormat.OPENMETRICS;
            case "prometheus" -> TextFormat.PROMETHEUS;
            case String other ->
                throw new BadInput("unknown metrics format \"" + other + "\": expected openmetrics or prometheus");
        };
        return new MetricsReply(new Exposition(node).text(format));
    }

    Response trace(TracePackets request) {
        JsonNode given = request.packets();
        int packets = given == null ? 0 : given.asInt(0);
        if (packets < 1 || packets > MAX_TRACED_PACKETS) {
            throw new BadInput("invalid packet count " + given + ": expected 1 to " + MAX_TRACED_PACKETS);
        }
        FlowFilter filter = new FlowSelection(request.endpoint(), request.service(), request.verdict()).toFilter();
        return client -> sendTrace(packets, filter, client);
    }

    /** Streams the packet trace to the client, until the last trace line has been sent or the client disconnects. */
    private void sendTrace(int packets, FlowFilter filter, Response.Client client) throws IOException {
        // The queue has capacity for the whole trace, so a slow client cannot block the data path worker or cause lines
        // to be dropped.
        var lines = new ArrayBlockingQueue<String>(packets);
        Runnable stop = node.flows().trace(packets, filter, lines::offer);
        Thread watcher = null;
        try {
            watcher = client.interruptOnDisconnect();
            for (int i = 0; i < packets; i++) {
                client.send(StreamReply.ofLine(withNodeNames(lines.take())));
            }
            client.send(StreamReply.END);
        } catch (InterruptedException e) {
            throw new IOException("the client has disconnected", e);
        } finally {
            if (watcher != null) {
                watcher.interrupt();
            }
            stop.run(); // A trace whose filter matches nothing would slow the node down forever.
        }
    }

    /** Replaces the stand-in addresses in a trace line, which mean nothing to the user, with the names of their nodes. */
    private String withNodeNames(String line) {
        return STAND_IN.matcher(line)
                .replaceAll(address -> node.peers().all().stream()
                        .map(PeerStatus::name)
                        .filter(name -> StandInAddress.of(name).toString().equals(address.group()))
                        .findAny()
                        .map(name -> Matcher.quoteReplacement("node " + name))
                        .orElse(address.group()));
    }

    ReloadReply reload(Reload request) throws InterruptedException {
        return ReloadReply.of(request.check() ? configuration.check() : configuration.run());
    }

    PoolsReply pools() {
        return PoolsReply.of(node.pools());
    }

    PoolsReply.Reclaimed reclaim(ReclaimAddresses request) {
        return new PoolsReply.Reclaimed(node.reclaimAddresses(Objects.requireNonNullElse(request.node(), "")));
    }
}
