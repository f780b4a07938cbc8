package io.dunlin.node.edge.mesh;

import io.dunlin.node.PublishedPort;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * A published UDP or SCTP port. It opens one socket per host address, so that on a multihomed host the source address
 * of a reply matches the destination address of the request.
 */
final class UdpPort extends HostPort {
    /** How often the port checks for added and removed host addresses. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    /**
     * The maximum number of attempts to bind an ephemeral port. Retries are needed because a port that is free on one
     * host address may be in use on another.
     */
    private static final int BIND_ATTEMPTS = 16;

    final HostSockets sockets;
    private final Map<InetAddress, UdpListener> listeners = new HashMap<>();
    private boolean isPolling;

    /**
     * Whether the port should be listening. It may not have a socket yet, because a new IPv6 address cannot be bound
     * until duplicate address detection completes, which takes a second or two.
     */
    private boolean isListening;

    UdpPort(HostSockets sockets, IngressEndpoint ingress, PublishedPort port) {
        super(sockets, ingress, port);
        this.sockets = sockets;
    }

    @Override
    void listen() throws IOException {
        for (int left = BIND_ATTEMPTS; ; left--) {
            try {
                syncAddresses();
                break;
            } catch (BindException e) {
                stopListening();
                if (port.published() != 0 || left == 1) {
                    throw e;
                }
                number(0);
            }
        }
        isListening = true;
        if (!isPolling) {
            isPolling = true;
            sockets.schedule(POLL_INTERVAL, this::poll);
        }
    }

    private void poll() {
        isPolling = isListening;
        if (isPolling) {
            sockets.schedule(POLL_INTERVAL, this::poll);
            try {
                open();
            } catch (IOException e) {
                fail(e);
            }
        }
    }

    /** Opens and closes sockets to match the host's current addresses. */
    private void syncAddresses() throws IOException {
        IpAddress bindAddress = port.address();
        Set<InetAddress> current =
                bindAddress == null ? new HashSet<>(sockets.addresses()) : Set.of(bindAddress.toInetAddress());
        listeners.entrySet().removeIf(each -> {
            boolean isRemoved = !current.contains(each.getKey());
            if (isRemoved) {
                each.getValue().end();
            }
            return isRemoved;
        });
        for (UdpListener listener : listeners.values()) {
            listener.check();
        }
        for (InetAddress address : current) {
            if (!listeners.containsKey(address)) {
                var opened = UdpListener.open(this, address);
                if (opened != null) {
                    listeners.put(address, opened);
                }
            }
        }
    }

    @Override
    void stopListening() {
        isListening = false;
        listeners.values().forEach(UdpListener::end);
        listeners.clear();
    }

    @Override
    void closeClients() {
        // Nothing to do: the client flows are closed together with their listening sockets.
    }
}
