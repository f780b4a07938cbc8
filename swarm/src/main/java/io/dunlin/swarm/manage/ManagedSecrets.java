package io.dunlin.swarm.manage;

import io.dunlin.cluster.identity.Identifiers;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.SecretEntry;
import io.dunlin.swarm.RegistryCredentials;
import io.dunlin.swarm.SwarmSecret;
import io.dunlin.swarm.TaskSecret;
import io.dunlin.swarm.overlay.StoredCredentials;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Lists, creates and removes the secrets of a swarm. */
record ManagedSecrets(ClusterMember member, Host host) {
    private record SecretSnapshot(String id, String name, Instant created) implements SwarmSecret {}

    private static SwarmSecret describe(SecretEntry secret) {
        return new SecretSnapshot(secret.id(), secret.name(), Instant.ofEpochMilli(secret.sinceMillis()));
    }

    List<SwarmSecret> all() throws IOException {
        return member.requireManager().read(state -> state.secrets().all()).stream()
                .filter(SecretEntry::isSecret)
                .map(ManagedSecrets::describe)
                .toList();
    }

    SwarmSecret find(String secret) throws IOException {
        return all().stream()
                .filter(each -> each.name().equals(secret) || each.id().equals(secret))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "secret " + secret + " not found: run \"overlay-node secret ls\" to list the secrets"));
    }

    SwarmSecret create(String name, byte[] content) throws IOException {
        var _ = TaskSecret.named(name); // Rejects a name that no task could reference.
        if (content.length == 0 || content.length > SwarmSecret.MOST_BYTES) {
            throw new IllegalArgumentException(
                    "secret " + name + " has " + content.length + " bytes: expected 1 to " + SwarmSecret.MOST_BYTES);
        }
        return describe(store(name, content, Map.of()));
    }

    /**
     * Returns the name of a secret that holds registry credentials.
     *
     * @param current the secret that the service uses. It is reused if the credentials are unchanged, because a new name
     *     would start a rolling update
     */
    String store(RegistryCredentials credentials, Optional<String> current) throws IOException {
        ClusterStore manager = member.requireManager();
        byte[] content = StoredCredentials.write(credentials);
        if (content.length > SwarmSecret.MOST_BYTES) {
            throw new IllegalArgumentException("the registry credentials have " + content.length
                    + " bytes: the maximum is " + SwarmSecret.MOST_BYTES);
        }
        Optional<SecretEntry> stored = manager.read(state -> current.flatMap(state.secrets()::named));
        if (stored.isPresent() && Arrays.equals(manager.decrypt(stored.get()), content)) {
            return stored.get().name();
        }
        return store(SecretEntry.REGISTRY_PREFIX + Identifiers.next(host.random()), content, Map.of())
                .name();
    }

    /** Encrypts and commits a secret, a config or registry credentials. */
    SecretEntry store(String name, byte[] content, Map<String, String> labels) throws IOException {
        ClusterStore manager = member.requireManager();
        var entry = new SecretEntry(
                Identifiers.next(host.random()),
                name,
                manager.encryptSecret(name, content),
                host.clock().millis(),
                new TreeMap<>(labels));
        Commits.commit(manager, new Command.CreateSecret(entry));
        return manager.find(state -> state.secrets().named(name));
    }

    SwarmSecret remove(String secret) throws IOException {
        SwarmSecret before = find(secret);
        Commits.commit(member.requireManager(), new Command.RemoveSecret(before.name()));
        return before;
    }
}
