package io.dunlin.daemon.lifecycle;

import io.dunlin.daemon.api.ControlSocket;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.web.MetricsSite;
import io.dunlin.daemon.web.PageSite;
import io.dunlin.daemon.web.WebServer;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.GatewayRules;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The ports of {@code overlay-node run} that show how the node is, and change nothing. */
public final class WatchPorts implements AutoCloseable {
    private final Optional<HostPort> metrics;
    private final Optional<HostPort> ui;
    private final Deque<WebServer> open = new ArrayDeque<>(); // under this
    private final List<InetSocketAddress> addresses = new ArrayList<>(); // under this

    /**
     * Nothing is open before {@link #open}.
     *
     * @param metrics where scrapers ask; empty: nowhere
     * @param ui where browsers ask; empty: nowhere
     */
    public WatchPorts(Optional<HostPort> metrics, Optional<HostPort> ui) {
        this.metrics = metrics;
        this.ui = ui;
    }

    /**
     * Opens the configured ports.
     *
     * @throws io.dunlin.daemon.errors.BadInput if the host does not have an address, or a port is in use
     */
    public synchronized void open(ControlSocket desk, Consumer<String> steps) throws IOException {
        if (metrics.isPresent()) {
            open.push(MetricsSite.serve(metrics.get(), desk));
            addresses.add(open.element().address());
            steps.accept("metrics at http://" + HostPort.text(open.element().address()) + MetricsSite.PATH);
        }
        if (ui.isPresent()) {
            open.push(PageSite.serve(ui.get(), desk));
            InetSocketAddress at = open.element().address();
            addresses.add(at);
            steps.accept("page at http://" + HostPort.text(at) + "/"
                    + (at.getAddress().isLoopbackAddress() ? "" : ", for whoever reaches the port"));
        }
    }

    /** Returns the plan with the open ports closed to workloads, which could otherwise read about every network there. */
    synchronized NodePlan closedToWorkloads(NodePlan plan) {
        GatewayRules rules = plan.options().gateway();
        for (InetSocketAddress address : addresses) {
            if (!address.getAddress().isLoopbackAddress()) {
                rules = rules.closeHostPort(address.getPort());
            }
        }
        return new NodePlan(
                plan.place(),
                plan.settings(),
                plan.node(),
                plan.options().gateway(rules),
                plan.control(),
                plan.associations(),
                plan.networks(),
                plan.notes(),
                plan.docker());
    }

    @Override
    public synchronized void close() throws IOException {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }
}
