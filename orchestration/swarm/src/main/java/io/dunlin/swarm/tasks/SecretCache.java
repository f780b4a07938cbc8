package io.dunlin.swarm.tasks;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.swarm.RegistryCredentials;
import io.dunlin.swarm.service.stored.CredentialsCodec;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Caches the secrets, configs and registry credentials of one task. Each is fetched once, so that the task can restart
 * while no manager is reachable. Thread-safe.
 */
public final class SecretCache {
    private final ClusterMember member;
    private final Map<String, byte[]> byName = new HashMap<>();

    public SecretCache(ClusterMember member) {
        this.member = member;
    }

    /**
     * Returns the content of an entry.
     *
     * @param description how an error message refers to the entry
     */
    public synchronized byte[] get(String name, String description) throws IOException {
        byte[] content = byName.get(name);
        if (content == null) {
            try {
                content = member.secret(name);
            } catch (IOException e) {
                throw new IOException("cannot fetch " + description + " from a manager: " + e.getMessage(), e);
            }
            byName.put(name, content);
        }
        return content.clone();
    }

    /**
     * Returns the latest registry credentials for a task, so that one that cannot pull its image recovers when they
     * are corrected.
     */
    public Optional<RegistryCredentials> credentials(String taskId) throws IOException {
        Optional<String> name = member.assignments().flatMap(latest -> credentialsName(latest.view(), taskId));
        return name.isEmpty()
                ? Optional.empty()
                : Optional.of(CredentialsCodec.read(get(name.get(), "the registry credentials")));
    }

    private static Optional<String> credentialsName(NodeView view, String taskId) {
        return view.tasks().orElse(List.of()).stream()
                .filter(task -> task.id().equals(taskId))
                .flatMap(task -> view.services().stream()
                        .filter(service -> service.id().equals(task.service()))
                        .flatMap(service -> service.credentialsFor(task.run()).stream()))
                .findFirst();
    }
}
