package io.dunlin.engine.system;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.host.EngineHost;
import io.dunlin.engine.host.LocalNode;
import io.dunlin.engine.json.Json;
import io.dunlin.engine.nodes.SwarmJson;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmRole;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/** Renders the section {@code Swarm} of {@code /info}. */
final class SwarmInfo {
    private SwarmInfo() {}

    /** A manager without a quorum still answers, with the reason in {@code Error}. */
    static ObjectNode of(EngineHost host) {
        LocalNode local = host.local();
        ObjectNode info = Json.object()
                .put("NodeID", local.id())
                .put("NodeAddr", local.address())
                .put("LocalNodeState", state(local))
                .put("ControlAvailable", local.isManager())
                .put("Error", local.error());
        if (local.managers().isEmpty()) {
            info.putNull("RemoteManagers");
        } else {
            ArrayNode managers = info.putArray("RemoteManagers");
            local.managers()
                    .forEach((id, address) ->
                            managers.addObject().put("NodeID", id).put("Addr", address));
        }
        if (local.isManager()) {
            try {
                addCluster(info, host);
            } catch (IOException e) {
                info.put("Error", e.getMessage());
            }
        }
        return info;
    }

    private static void addCluster(ObjectNode info, EngineHost host) throws IOException {
        Swarm swarm = host.manager();
        List<SwarmMember> members = swarm.members();
        info.put("Nodes", members.size())
                .put(
                        "Managers",
                        members.stream()
                                .filter(each -> each.role() == SwarmRole.MANAGER)
                                .count())
                .set("Cluster", SwarmJson.of(swarm, host.administration()));
    }

    static String state(LocalNode local) {
        return local.state().name().toLowerCase(Locale.ROOT);
    }
}
