package io.dunlin.node;

import io.dunlin.node.network.PublishedPorts;
import java.io.IOException;
import java.util.List;

/**
 * Manages this host's published ports for the services of one network (the ingress routing mesh). While any port is
 * open, the node keeps an ingress endpoint in the network. It uses that endpoint to connect to backends on behalf of
 * clients. Thread-safe.
 */
public final class NetworkPorts {
    private final PublishedPorts ports;

    NetworkPorts(PublishedPorts ports) {
        this.ports = ports;
    }

    /**
     * Publishes a service on a port of this host. The service need not exist yet. If the port is restricted to an
     * address that this host does not have, no socket is opened.
     *
     * @param service the service's name
     * @throws IOException if another process has bound the port, or the node cannot currently allocate an
     *     address for the ingress endpoint
     * @throws IllegalStateException if the network has no free address
     */
    public OpenPort open(String service, PublishedPort port) throws IOException {
        return ports.open(service, port);
    }

    /** Returns the ports that are currently open. */
    public List<OpenPort> all() {
        return ports.all();
    }
}
