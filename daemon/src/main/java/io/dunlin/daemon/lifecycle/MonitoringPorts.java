package io.dunlin.daemon.lifecycle;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.daemon.api.ControlSocket;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.swarm.SwarmControl;
import io.dunlin.daemon.web.MetricsSite;
import io.dunlin.daemon.web.PageSite;
import io.dunlin.daemon.web.WebServer;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.GatewayRules;
import io.dunlin.node.settings.NodeSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The read-only HTTP listeners of {@code overlay-node run}: the metrics endpoint and the web UI. */
public final class MonitoringPorts implements AutoCloseable {
    private static final PrintableLog LOG = PrintableLog.of(MonitoringPorts.class);

    private final Optional<HostPort> metrics;
    private final Optional<HostPort> ui;
    private final Deque<WebServer> open = new ArrayDeque<>(); // guarded by this
    private final List<InetSocketAddress> addresses = new ArrayList<>(); // guarded by this

    /**
     * Stores the addresses. No port is bound until {@link #open} is called.
     *
     * @param metrics the address of the metrics endpoint, or empty to disable it
     * @param ui the address of the web page, or empty to disable it
     */
    public MonitoringPorts(Optional<HostPort> metrics, Optional<HostPort> ui) {
        this.metrics = metrics;
        this.ui = ui;
    }

    /** Opens the configured ports for a node whose web UI shows no swarm. */
    public void open(ControlSocket controlSocket, Consumer<String> log) throws IOException {
        open(controlSocket, Optional::empty, log);
    }

    /**
     * Opens the configured ports.
     *
     * @param swarm supplies the swarm of the running node, if it is in one
     * @throws io.dunlin.overlay.input.BadInput if a listen address is not local, or a port is in use
     */
    synchronized void open(ControlSocket controlSocket, Supplier<Optional<SwarmControl>> swarm, Consumer<String> log)
            throws IOException {
        if (metrics.isPresent()) {
            open.push(MetricsSite.serve(metrics.get(), controlSocket));
            addresses.add(open.element().address());
            LOG.info(log, "metrics at http://" + HostPort.text(open.element().address()) + MetricsSite.PATH);
        }
        if (ui.isPresent()) {
            open.push(PageSite.serve(ui.get(), controlSocket, swarm));
            InetSocketAddress boundAddress = open.element().address();
            addresses.add(boundAddress);
            LOG.info(
                    log,
                    "web UI at http://" + HostPort.text(boundAddress) + "/"
                            + (boundAddress.getAddress().isLoopbackAddress()
                                    ? ""
                                    : ", readable by anyone who can reach the port"));
        }
    }

    /**
     * Returns a copy of the configuration with gateway rules that block the monitoring ports. Otherwise, workloads
     * could use these ports to read details of every network.
     */
    synchronized NodePlan blockForWorkloads(NodePlan plan) {
        GatewayRules rules = plan.options().gateway();
        for (InetSocketAddress address : addresses) {
            if (!address.getAddress().isLoopbackAddress()) {
                rules = rules.closeHostPort(address.getPort());
            }
        }
        return plan.with(NodeSettings.GATEWAY, rules);
    }

    /** Like {@link #blockForWorkloads}, for a node that starts before the ports of its configuration are opened. */
    public static NodePlan blockConfigured(NodePlan plan) {
        GatewayRules rules = plan.options().gateway();
        for (Optional<HostPort> address : List.of(plan.metrics(), plan.ui())) {
            if (address.isPresent() && address.get().port() != 0) {
                rules = rules.closeHostPort(address.get().port());
            }
        }
        return plan.with(NodeSettings.GATEWAY, rules);
    }

    @Override
    public synchronized void close() throws IOException {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }
}
