package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.SecretEntry;
import io.dunlin.swarm.StoredConfig;
import io.dunlin.swarm.TaskConfig;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Lists, creates and removes the configs of a swarm. They are stored as secrets whose names have a prefix. */
record ManagedConfigs(ClusterMember member, Host host) {
    private record ConfigSnapshot(String id, String name, Map<String, String> labels, Instant created)
            implements StoredConfig {}

    private static StoredConfig describe(SecretEntry config) {
        return new ConfigSnapshot(
                config.id(),
                config.name().substring(SecretEntry.CONFIG_PREFIX.length()),
                config.labels(),
                Instant.ofEpochMilli(config.sinceMillis()));
    }

    private Stream<SecretEntry> entries() throws IOException {
        return member.requireManager().read(state -> state.secrets().all()).stream()
                .filter(SecretEntry::isConfig);
    }

    private SecretEntry entry(String config) throws IOException {
        return entries()
                .filter(each -> each.name().equals(SecretEntry.CONFIG_PREFIX + config)
                        || each.id().equals(config))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "config " + config + " not found: run \"overlay-node config ls\" to list the configs"));
    }

    List<StoredConfig> all() throws IOException {
        return entries().map(ManagedConfigs::describe).toList();
    }

    StoredConfig find(String config) throws IOException {
        return describe(entry(config));
    }

    byte[] content(String config) throws IOException {
        return member.requireManager().decrypt(entry(config));
    }

    StoredConfig create(String name, byte[] content, Map<String, String> labels) throws IOException {
        var _ = TaskConfig.named(name); // Rejects a name that no task could reference.
        if (content.length == 0 || content.length > StoredConfig.MAX_BYTES) {
            throw new IllegalArgumentException(
                    "config " + name + " has " + content.length + " bytes: expected 1 to " + StoredConfig.MAX_BYTES);
        }
        return describe(new ManagedSecrets(member, host).store(SecretEntry.CONFIG_PREFIX + name, content, labels));
    }

    StoredConfig remove(String config) throws IOException {
        SecretEntry before = entry(config);
        Commits.commit(member.requireManager(), new Command.RemoveSecret(before.name()));
        return describe(before);
    }
}
