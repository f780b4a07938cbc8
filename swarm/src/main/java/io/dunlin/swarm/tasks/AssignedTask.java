package io.dunlin.swarm.tasks;

import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;

/** Describes an assigned task to the task runner that starts it. */
record AssignedTask(String id, String service, int slot, TaskSpec spec, OverlayNetwork network, SecretCache secrets)
        implements TaskOrder {
    private static final int MAX_NAME_LENGTH = 63;

    @Override
    public String name() {
        String suffix = (slot == 0 ? "." : "." + slot + ".") + TaskEntry.shortId(id);
        return service.substring(0, Math.min(service.length(), MAX_NAME_LENGTH - suffix.length())) + suffix;
    }

    @Override
    public byte[] secret(String name) throws IOException {
        boolean isOwn =
                spec.secrets().stream().anyMatch(secret -> secret.source().equals(name));
        return isOwn ? secrets.get(name) : TaskOrder.super.secret(name);
    }
}
