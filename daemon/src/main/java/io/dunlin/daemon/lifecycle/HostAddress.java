package io.dunlin.daemon.lifecycle;

import io.dunlin.daemon.config.InterfaceAddress;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Waits for the address that a node is to sit on: after a power cut a node may start before its host's network does.
 *
 * @param device the interface that the file names in place of an address, if it does
 */
public record HostAddress(IpAddress address, Optional<String> device, Readiness.Pause pause) {
    private static final Duration LOOK = Duration.ofMillis(500);

    /** Starts something that needs the address. */
    @FunctionalInterface
    interface Start<T> {
        T run() throws IOException;
    }

    /** The address on which a plan's node is to sit. */
    static HostAddress of(NodePlan plan, Readiness.Pause pause) {
        return new HostAddress(Objects.requireNonNull(plan.node().dataPath()), plan.device(), pause);
    }

    /**
     * Starts it, again and again while the host does not have the address.
     *
     * @param steps gets a line if that is so
     * @return empty if the interface has another address by now
     * @throws IOException why it does not start though the address is there
     */
    <T> Optional<T> await(Start<T> start, Consumer<String> steps) throws IOException {
        boolean isSaid = false;
        while (true) {
            try {
                return Optional.of(start.run());
            } catch (IOException e) {
                if (isThere()) {
                    throw e;
                }
                if (device.flatMap(InterfaceAddress::find).isPresent()) {
                    return Optional.empty();
                }
                if (!isSaid) {
                    steps.accept(
                            "waits for the address " + address
                                    + ", which no interface of this host has (ip address lists those there are; dataPath.address names it)");
                    isSaid = true;
                }
                pauseAfter(e);
            }
        }
    }

    /**
     * The address of an interface, as soon as it has one.
     *
     * @param steps gets a line if that takes time
     */
    public static IpAddress ofInterface(String name, Readiness.Pause pause, Consumer<String> steps) {
        Optional<IpAddress> found = InterfaceAddress.find(name);
        if (found.isEmpty()) {
            steps.accept("waits for interface " + name + " to have an address (dataPath.address names it)");
        }
        while (found.isEmpty()) {
            try {
                pause.sleep(LOOK);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interface " + name + " has no address", e);
            }
            found = InterfaceAddress.find(name);
        }
        return found.get();
    }

    private boolean isThere() throws IOException {
        InetAddress given = address.toInetAddress();
        return given.isLoopbackAddress() || NetworkInterface.getByInetAddress(given) != null;
    }

    private void pauseAfter(IOException why) throws IOException {
        try {
            pause.sleep(LOOK);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw why;
        }
    }
}
