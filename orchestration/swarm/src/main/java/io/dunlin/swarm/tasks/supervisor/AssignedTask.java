package io.dunlin.swarm.tasks.supervisor;

import io.dunlin.cluster.state.SecretEntry;
import io.dunlin.common.threads.Supervised;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.swarm.RegistryCredentials;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.tasks.Assignment;
import io.dunlin.swarm.tasks.SecretCache;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Describes an assigned task to the task runner that starts it. */
record AssignedTask(Assignment task, List<OverlayNetwork> networks, SecretCache secrets, Supervisor supervisor)
        implements TaskOrder, Supervised {
    @Override
    public String id() {
        return task.id();
    }

    @Override
    public String name() {
        return task.name();
    }

    @Override
    public String service() {
        return task.service();
    }

    @Override
    public String serviceId() {
        return task.serviceId();
    }

    @Override
    public String nodeId() {
        return task.nodeId();
    }

    @Override
    public int slot() {
        return task.slot();
    }

    @Override
    public TaskSpec spec() {
        return task.spec();
    }

    @Override
    public OverlayNetwork network() {
        return networks.getFirst();
    }

    @Override
    public byte[] secret(String name) throws IOException {
        boolean isOwn =
                spec().secrets().stream().anyMatch(secret -> secret.source().equals(name));
        return isOwn ? secrets.get(name, "secret " + name) : TaskOrder.super.secret(name);
    }

    @Override
    public byte[] config(String name) throws IOException {
        boolean isOwn = spec().all(TaskOption.CONFIG).stream()
                .anyMatch(config -> config.source().equals(name));
        return isOwn ? secrets.get(SecretEntry.CONFIG_PREFIX + name, "config " + name) : TaskOrder.super.config(name);
    }

    @Override
    public Optional<RegistryCredentials> registryCredentials() throws IOException {
        return secrets.credentials(id());
    }
}
