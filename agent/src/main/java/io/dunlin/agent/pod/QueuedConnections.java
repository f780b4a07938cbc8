package io.dunlin.agent.pod;

import io.dunlin.kubernetes.pairs.KernelSockets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/**
 * Finds the connections that wait for the program. One that the program already has does not count, because a firewall lets it
 * continue after the caller has lost its access.
 */
record QueuedConnections(HostConnections accepted) implements KernelSockets {
    @Override
    public Set<Inbound> findQueued(Set<Inbound> wanted) throws IOException {
        var found = new HashSet<Inbound>();
        SocketTable.forEachOpen(Path.of("/proc/self/net"), row -> {
            var connection = new Inbound(row.remote(), row.local().getPort());
            if (wanted.contains(connection)
                    && (row.inode() == 0 || !accepted.contains(connection.port(), connection.client()))) {
                found.add(connection);
            }
        });
        return found;
    }
}
