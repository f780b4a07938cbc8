package io.dunlin.daemon.lifecycle;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.overlay.input.InterfaceAddress;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Waits for a node's data-path address to appear on the host. At boot, the node may start before the host's network is
 * up.
 *
 * @param device the interface name, if the configuration gives one instead of an address
 */
public record HostAddress(IpAddress address, Optional<String> device, Readiness.Sleeper sleeper) {
    private static final PrintableLog LOG = PrintableLog.of(HostAddress.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration LISTENER_TIMEOUT = Duration.ofSeconds(20);

    /** A startup action that requires the data-path address to be assigned to the host. */
    @FunctionalInterface
    interface StartAction<T> {
        T run() throws IOException;
    }

    static HostAddress of(NodePlan plan, Readiness.Sleeper sleeper) {
        return new HostAddress(Objects.requireNonNull(plan.node().dataPath()), plan.device(), sleeper);
    }

    /**
     * Runs a startup action, and retries it until the data-path address is assigned to the host.
     *
     * @param log receives a log line if the address is missing
     * @return the action's result, or empty if the interface's address has changed in the meantime
     * @throws IOException if the action fails even though the address is assigned
     */
    <T> Optional<T> await(StartAction<T> start, Consumer<String> log) throws IOException {
        boolean isLogged = false;
        while (true) {
            boolean wasUsable = InterfaceAddress.isUsable(address);
            try {
                return Optional.of(start.run());
            } catch (IOException e) {
                if (InterfaceAddress.isUsable(address)) {
                    if (wasUsable) {
                        throw e;
                    }
                    continue; // The address has arrived during the attempt.
                }
                if (device.filter(name -> !InterfaceAddress.has(name, address))
                        .flatMap(InterfaceAddress::find)
                        .isPresent()) {
                    return Optional.empty();
                }
                if (!isLogged) {
                    log.accept(
                            "is waiting for the address " + address
                                    + ", which no interface of this host has (compare dataPath.address with the output of ip address)");
                    isLogged = true;
                }
                pauseAfter(e);
            }
        }
    }

    /**
     * Waits until a network interface has an IP address, and returns the address.
     *
     * @param log receives a log line if the interface has no address yet
     */
    public static IpAddress ofInterface(String name, Readiness.Sleeper sleeper, Consumer<String> log) {
        Optional<IpAddress> found = InterfaceAddress.find(name);
        if (found.isEmpty()) {
            LOG.info(log, "waiting for interface " + name + " to have an address (configured in dataPath.address)");
        }
        while (found.isEmpty()) {
            try {
                sleeper.sleep(POLL_INTERVAL);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interface " + name + " has no address", e);
            }
            found = InterfaceAddress.find(name);
        }
        return found.get();
    }

    /**
     * Waits until this host has the IP address of a listener. Returns at once for a host name.
     *
     * @param log receives a log line if the address is missing
     * @throws IOException if the address does not arrive in time. It may be mistyped, so the node must not look started
     */
    public static void awaitListener(HostPort listen, Readiness.Sleeper sleeper, Consumer<String> log)
            throws IOException, InterruptedException {
        InetAddress literal = listen.address().getAddress();
        if (literal == null || literal.isLinkLocalAddress() || InterfaceAddress.isUsable(IpAddress.of(literal))) {
            return;
        }
        LOG.warn(log, "waiting to listen on " + listen + ": no interface of this host has that address");
        for (long polls = LISTENER_TIMEOUT.dividedBy(POLL_INTERVAL);
                !InterfaceAddress.isUsable(IpAddress.of(literal));
                polls--) {
            if (polls == 0) {
                throw new IOException("cannot listen on " + listen + ": no interface of this host has that address");
            }
            sleeper.sleep(POLL_INTERVAL);
        }
    }

    private void pauseAfter(IOException cause) throws IOException {
        try {
            sleeper.sleep(POLL_INTERVAL);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw cause;
        }
    }
}
