package io.dunlin.engine.nodes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.host.SwarmAdministration;
import io.dunlin.engine.json.Json;
import io.dunlin.ipam.AddressPool;
import io.dunlin.swarm.ClusterSettings;
import io.dunlin.swarm.Swarm;
import java.io.IOException;
import java.util.List;

/** Renders the swarm as Docker's {@code ClusterInfo}. */
public final class SwarmJson {
    private SwarmJson() {}

    /** Returns the description that {@code /info} and {@code /swarm} share. It has no join tokens. */
    public static ObjectNode of(Swarm swarm, SwarmAdministration administration) throws IOException {
        // The version is read first. With a newer version than its settings, a client's update would undo a change.
        ObjectNode cluster = Json.header(swarm.id(), swarm.revision());
        ClusterSettings settings = administration.settings();
        cluster.set("Spec", SwarmSpec.render(settings));
        cluster.set("TLSInfo", new TlsInfo(settings).ofSwarm());
        cluster.put("RootRotationInProgress", settings.isRotatingRoot());
        List<AddressPool> pools = settings.pools().pools();
        if (pools.equals(List.of(AddressPool.DEFAULT))) {
            cluster.putNull("DefaultAddrPool");
        } else {
            cluster.set(
                    "DefaultAddrPool",
                    Json.array(
                            pools.stream().map(pool -> pool.range().toString()).toList()));
        }
        cluster.put("SubnetSize", pools.isEmpty() ? 0 : pools.getFirst().subnetPrefix());
        return cluster.put("DataPathPort", settings.dataPathPort());
    }
}
