package io.dunlin.node.nat.probes;

import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.SocketException;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Monitors the node's underlay address and the MTU of the underlay interface. An administrator or a DHCP server may
 * remove the address while the node is running. Not thread-safe.
 */
public final class UnderlayWatch {
    /**
     * The interval between checks of the underlay address and MTU. Each check costs a few system calls per network
     * interface.
     */
    public static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private static final int ADDRESS_REMOVED = -1;

    /** The underlay interface of the node. */
    @FunctionalInterface
    public interface Underlay {
        /**
         * Returns the MTU of the interface to which the node's underlay address is assigned.
         *
         * @throws SocketException if the interfaces cannot be listed
         * @throws IOException if the address is not assigned to any interface of this host
         */
        int mtu() throws IOException;
    }

    private final IpAddress localAddress;
    private final int expected;
    private final Underlay underlay;
    private final Consumer<String> warnings;
    private int previousMtu;

    /**
     * Creates a monitor for an address that is currently assigned to this host.
     *
     * @param expected the size of the largest packet that the node sends
     * @param warnings receives a log message for each change
     */
    public UnderlayWatch(IpAddress localAddress, int expected, Underlay underlay, Consumer<String> warnings) {
        this.localAddress = localAddress;
        this.expected = expected;
        this.underlay = underlay;
        this.warnings = warnings;
        this.previousMtu = expected;
    }

    /** Checks the underlay address and its interface MTU, and logs any change since the previous check. */
    public void poll() throws SocketException {
        int current = Math.min(mtu(), expected); // a larger MTU than the node needs makes no difference
        if (current == previousMtu) {
            return;
        }
        if (current == ADDRESS_REMOVED) {
            warnings.accept("the data-path address " + localAddress
                    + " has been removed from this host: other nodes cannot reach its workloads until it is restored. If the"
                    + " host's address has changed permanently, configure the new one and restart the node");
        } else if (current < expected) {
            warnings.accept("the MTU of the interface with " + localAddress + " has dropped from " + expected + " to "
                    + current + " bytes: workloads are told to send smaller packets");
        } else {
            warnings.accept(localAddress + " is available again with its original MTU");
        }
        previousMtu = current;
    }

    private int mtu() throws SocketException {
        try {
            return underlay.mtu();
        } catch (SocketException e) {
            // Listing the interfaces needs a descriptor, so this says nothing about the address.
            throw e;
        } catch (IOException e) {
            return ADDRESS_REMOVED;
        }
    }
}
