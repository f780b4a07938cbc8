package io.dunlin.docker;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.lb.ServicePort;
import io.dunlin.node.OpenPort;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.PortOptions;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.ServiceStatus;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Implements a network's routing mesh, which opens each published container port on every host. Each published port is
 * represented by a service whose name encodes the port. Every node learns of that service through service discovery,
 * and opens the port. Containers that publish the same port become the service's backends.
 */
final class MeshPorts {
    private static final PrintableLog LOG = PrintableLog.of(MeshPorts.class);
    private static final Pattern NAME = Pattern.compile("published-(\\d{1,5})-(tcp|udp)");

    /** The retry interval, in seconds, for opening a port that is in use by another program. */
    private static final long RETRY_SECONDS = 5;

    private final OverlayNetwork network;
    private final BooleanSupplier isDesired;
    private final Consumer<String> log;
    private final Flag changes = new Flag();
    private final Map<String, OpenPort> open = new HashMap<>(); // confined to the reconciler thread
    // last error per service; confined to the reconciler thread
    private final Map<String, String> lastErrors = new HashMap<>();

    private MeshPorts(OverlayNetwork network, BooleanSupplier isDesired, Consumer<String> log) {
        this.network = network;
        this.isDesired = isDesired;
        this.log = log;
    }

    /** Starts a thread that keeps a network's published ports open while {@code isDesired} returns true. */
    static void start(Supervisor supervisor, OverlayNetwork network, BooleanSupplier isDesired, Consumer<String> log) {
        var ports = new MeshPorts(network, isDesired, log);
        AutoCloseable watch = network.services().watch((name, _) -> {
            if (NAME.matcher(name).matches()) {
                ports.changes.set();
            }
        });
        try {
            supervisor
                    .loop("docker-mesh", Loop.OnFailure.RESTART, ports::step)
                    .onExit(() -> ports.stopWatching(watch))
                    .start();
        } catch (RejectedExecutionException e) {
            ports.stopWatching(watch);
            throw e;
        }
    }

    /**
     * Returns whether a port is published on all hosts rather than only on the container's host. SCTP ports are always
     * host-local, because services do not support SCTP.
     */
    static boolean isShared(PortMapping port) {
        return port.address().isEmpty() && port.published() != 0 && port.protocol() != IpProtocol.SCTP;
    }

    /**
     * Returns the service that represents a published port.
     *
     * @throws IllegalArgumentException if the port cannot be published
     */
    static ServiceSpec service(PortMapping port) {
        var _ = new PublishedPort(
                port.protocol(),
                null,
                port.published(),
                port.target(),
                false,
                PortOptions.DEFAULT); // validates the port
        String protocol = port.protocol() == IpProtocol.UDP ? "udp" : "tcp";
        return ServiceSpec.named("published-" + port.published() + "-" + protocol)
                .port(ServicePort.parse(port.target() + "/" + protocol));
    }

    private void stopWatching(AutoCloseable watch) {
        try {
            watch.close();
        } catch (Exception e) {
            LOG.warn(
                    log,
                    "cannot stop watching the services of network "
                            + network.spec().name() + ": " + e.getMessage());
        }
    }

    private boolean step() throws InterruptedException {
        if (!isDesired.getAsBoolean()) {
            Set.copyOf(open.keySet()).forEach(this::close);
            return false;
        }
        reconcile();
        changes.awaitAndClear(TimeUnit.SECONDS.toNanos(RETRY_SECONDS));
        return true;
    }

    private void reconcile() {
        var desired = new HashMap<String, PublishedPort>();
        for (ServiceStatus service : network.services().all()) {
            portOf(service.spec()).ifPresent(port -> desired.put(service.spec().name(), port));
        }
        Map.copyOf(open).forEach((service, port) -> {
            boolean isCurrent = port.port().equals(desired.get(service)); // the target port may have changed
            if (!isCurrent || port.error().isPresent()) {
                close(service);
            }
        });
        desired.forEach((service, port) -> {
            if (!open.containsKey(service)) {
                open(service, port);
            }
        });
    }

    private static Optional<PublishedPort> portOf(ServiceSpec service) {
        Matcher name = NAME.matcher(service.name());
        if (!name.matches() || service.ports().size() != 1) {
            return Optional.empty();
        }
        ServicePort port = service.ports().getFirst();
        try {
            return Optional.of(new PublishedPort(
                    port.protocol(), null, Integer.parseInt(name.group(1)), port.port(), false, PortOptions.DEFAULT));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // the name does not denote a valid port
        }
    }

    private void open(String service, PublishedPort port) {
        try {
            open.put(service, network.ports().open(service, port));
            lastErrors.remove(service);
        } catch (IOException | RuntimeException e) {
            String reason = String.valueOf(e.getMessage());
            if (!reason.equals(lastErrors.put(service, reason))) {
                LOG.warn(log, "cannot open port " + port.published() + " yet: " + reason);
            }
        }
    }

    private void close(String service) {
        OpenPort port = open.remove(service);
        try {
            if (port != null) {
                port.close();
            }
        } catch (IOException e) {
            LOG.warn(log, "cannot close the port of " + service + ": " + e.getMessage());
        }
    }
}
