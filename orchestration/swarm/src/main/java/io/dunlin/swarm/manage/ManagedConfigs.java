package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.SecretEntry;
import io.dunlin.swarm.Revision;
import io.dunlin.swarm.StoredConfig;
import io.dunlin.swarm.TaskConfig;
import io.dunlin.swarm.manage.ManagedSecrets.Stored;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Lists, creates, labels and removes the configs of a swarm. They are stored as secrets whose names have a prefix. */
record ManagedConfigs(ClusterMember member, Host host) {
    private record ConfigSnapshot(
            String id, String name, Map<String, String> labels, Instant created, Revision revision)
            implements StoredConfig {}

    private static StoredConfig describe(Stored stored) {
        SecretEntry config = stored.entry();
        return new ConfigSnapshot(
                config.id(),
                config.name().substring(SecretEntry.CONFIG_PREFIX.length()),
                config.labels(),
                Instant.ofEpochMilli(config.sinceMillis()),
                stored.revision());
    }

    private ManagedSecrets secrets() {
        return new ManagedSecrets(member, host);
    }

    private Stored stored(String config) throws IOException {
        String name = SecretEntry.CONFIG_PREFIX + config;
        return secrets()
                .matching(each -> each.isConfig()
                        && (each.name().equals(name) || each.id().equals(config)))
                .stream()
                .findFirst()
                .orElseThrow(() -> Rejections.notFound(
                        "config " + config + " not found: run \"overlay-node config ls\" to list the configs"));
    }

    List<StoredConfig> all() throws IOException {
        return secrets().matching(SecretEntry::isConfig).stream()
                .map(ManagedConfigs::describe)
                .toList();
    }

    StoredConfig find(String config) throws IOException {
        return describe(stored(config));
    }

    byte[] content(String config) throws IOException {
        return member.requireManager().decrypt(stored(config).entry());
    }

    StoredConfig create(String name, byte[] content, Map<String, String> labels) throws IOException {
        var _ = TaskConfig.named(name); // Rejects a name that no task could reference.
        if (content.length == 0 || content.length > StoredConfig.MAX_BYTES) {
            throw new IllegalArgumentException(
                    "config " + name + " has " + content.length + " bytes: expected 1 to " + StoredConfig.MAX_BYTES);
        }
        return describe(secrets().store(SecretEntry.CONFIG_PREFIX + name, content, labels));
    }

    StoredConfig update(String config, long expectedIndex, Map<String, String> labels, byte @Nullable [] content)
            throws IOException {
        return describe(secrets().relabel(stored(config).entry(), expectedIndex, labels, content));
    }

    StoredConfig remove(String config) throws IOException {
        Stored before = stored(config);
        Commits.commit(
                member.requireManager(), new Command.RemoveSecret(before.entry().name()));
        return describe(before);
    }
}
