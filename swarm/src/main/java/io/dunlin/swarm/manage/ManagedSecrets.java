package io.dunlin.swarm.manage;

import io.dunlin.cluster.identity.Identifiers;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.SecretEntry;
import io.dunlin.swarm.SwarmSecret;
import io.dunlin.swarm.TaskSecret;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/** Lists, creates and removes the secrets of a swarm. */
record ManagedSecrets(ClusterMember member, Host host) {
    private record SecretSnapshot(String id, String name, Instant created) implements SwarmSecret {}

    private static SwarmSecret describe(SecretEntry secret) {
        return new SecretSnapshot(secret.id(), secret.name(), Instant.ofEpochMilli(secret.sinceMillis()));
    }

    List<SwarmSecret> all() throws IOException {
        return member.requireManager().read(state -> state.secrets().all()).stream()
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
        ClusterStore manager = member.requireManager();
        var entry = new SecretEntry(
                Identifiers.next(host.random()),
                name,
                manager.encryptSecret(name, content),
                host.clock().millis());
        Commits.commit(manager, new Command.CreateSecret(entry));
        return describe(manager.find(state -> state.secrets().named(name)));
    }

    SwarmSecret remove(String secret) throws IOException {
        SwarmSecret before = find(secret);
        Commits.commit(member.requireManager(), new Command.RemoveSecret(before.name()));
        return before;
    }
}
