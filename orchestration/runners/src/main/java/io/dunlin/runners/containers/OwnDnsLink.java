package io.dunlin.runners.containers;

import io.dunlin.node.OverlayNetwork;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskOrder;
import java.io.IOException;

/**
 * The link of a Podman container with its own name servers. While it is open, the node answers the container's queries for
 * overlay names, and lets the others reach those servers.
 */
record OwnDnsLink(TaskOrder task, Wiring.Link link) implements Wiring.Link {
    /** Returns the given link, extended if the task has its own name servers. */
    static Wiring.Link around(Wiring.Link link, TaskOrder task) {
        if (task.spec().all(TaskOption.DNS).isEmpty()) {
            return link;
        }
        task.networks().forEach(network -> network.useOwnDnsServers(task.name(), true));
        return new OwnDnsLink(task, link);
    }

    @Override
    public void returnTo(OverlayNetwork network) throws IOException {
        link.returnTo(network);
    }

    @Override
    public void close() throws IOException {
        task.networks().forEach(network -> network.useOwnDnsServers(task.name(), false));
        link.close();
    }
}
