package io.dunlin.swarm.manage;

import io.dunlin.cluster.identity.Identifiers;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.SecretEntry;
import io.dunlin.swarm.RegistryCredentials;
import io.dunlin.swarm.Revision;
import io.dunlin.swarm.SwarmSecret;
import io.dunlin.swarm.TaskSecret;
import io.dunlin.swarm.service.stored.CredentialsCodec;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Lists, creates, labels and removes the secrets of a swarm. */
record ManagedSecrets(ClusterMember member, Host host) {
    private static final int MAX_CREDENTIALS_BYTES = 32 << 10;

    private record SecretSnapshot(
            String id, String name, Instant created, Map<String, String> labels, Revision revision)
            implements SwarmSecret {}

    /** A secret or config together with its revision. */
    record Stored(SecretEntry entry, Revision revision) {
        static Stored of(ClusterState state, SecretEntry entry) {
            return new Stored(entry, RevisionCheck.describe(state.revisions().of(entry)));
        }
    }

    private static SwarmSecret describe(Stored stored) {
        SecretEntry secret = stored.entry();
        return new SecretSnapshot(
                secret.id(),
                secret.name(),
                Instant.ofEpochMilli(secret.sinceMillis()),
                secret.labels(),
                stored.revision());
    }

    List<Stored> matching(Predicate<SecretEntry> filter) throws IOException {
        return member.requireManager()
                .read(state -> state.secrets().all().stream()
                        .filter(filter)
                        .map(entry -> Stored.of(state, entry))
                        .toList());
    }

    List<SwarmSecret> all() throws IOException {
        return matching(SecretEntry::isSecret).stream()
                .map(ManagedSecrets::describe)
                .toList();
    }

    private Stored stored(String secret) throws IOException {
        return matching(each -> each.isSecret()
                        && (each.name().equals(secret) || each.id().equals(secret)))
                .stream()
                .findFirst()
                .orElseThrow(() -> Rejections.notFound(
                        "secret " + secret + " not found: run \"overlay-node secret ls\" to list the secrets"));
    }

    SwarmSecret find(String secret) throws IOException {
        return describe(stored(secret));
    }

    SwarmSecret create(String name, byte[] content, Map<String, String> labels) throws IOException {
        var _ = TaskSecret.named(name); // Rejects a name that no task could reference.
        if (content.length == 0 || content.length > SwarmSecret.MAX_BYTES) {
            throw new IllegalArgumentException(
                    "secret " + name + " has " + content.length + " bytes: expected 1 to " + SwarmSecret.MAX_BYTES);
        }
        return describe(store(name, content, labels));
    }

    SwarmSecret update(String secret, long expectedIndex, Map<String, String> labels, byte @Nullable [] content)
            throws IOException {
        return describe(relabel(stored(secret).entry(), expectedIndex, labels, content));
    }

    /** Replaces the labels of a secret or config. */
    Stored relabel(SecretEntry entry, long expectedIndex, Map<String, String> labels, byte @Nullable [] content)
            throws IOException {
        ClusterStore manager = member.requireManager();
        String object = SecretEntry.describe(entry.name());
        new RevisionCheck(object, expectedIndex)
                .await(manager, host, state -> state.revisions().of(entry));
        if (content != null && !manager.hasContent(entry, content)) {
            throw Rejections.invalid("only updates to Labels are allowed: " + object
                    + " has other content, which cannot be changed. Create one with another name");
        }
        Function<ClusterState, Optional<Stored>> current =
                state -> state.secrets().named(entry.name()).map(each -> Stored.of(state, each));
        Optional<Stored> unchanged =
                manager.read(current).filter(each -> each.entry().labels().equals(labels));
        if (unchanged.isPresent()) {
            return unchanged.get();
        }
        Commits.commit(manager, new Command.UpdateSecret(entry.id(), expectedIndex, new TreeMap<>(labels)));
        return Commits.readBack(manager, object, current);
    }

    /**
     * Returns the name of a secret that holds registry credentials.
     *
     * @param current the secret that the service uses. It is reused if the credentials are unchanged
     */
    String store(RegistryCredentials credentials, Optional<String> current) throws IOException {
        ClusterStore manager = member.requireManager();
        byte[] content = CredentialsCodec.write(credentials);
        if (content.length > MAX_CREDENTIALS_BYTES) {
            throw new IllegalArgumentException("the registry credentials have " + content.length
                    + " bytes: the maximum is " + MAX_CREDENTIALS_BYTES);
        }
        Optional<SecretEntry> stored = manager.read(state -> current.flatMap(state.secrets()::named));
        if (stored.isPresent() && manager.hasContent(stored.get(), content)) {
            return stored.get().name();
        }
        return store(SecretEntry.REGISTRY_PREFIX + Identifiers.next(host.random()), content, Map.of())
                .entry()
                .name();
    }

    /** Returns whether the named secret holds credentials for the given registry. */
    boolean areFor(String credentials, String server) throws IOException {
        ClusterStore manager = member.requireManager();
        Optional<SecretEntry> stored = manager.read(state -> state.secrets().named(credentials));
        return stored.isPresent()
                && CredentialsCodec.read(manager.decrypt(stored.get())).server().equalsIgnoreCase(server);
    }

    /** Encrypts and commits a secret, a config or registry credentials. */
    Stored store(String name, byte[] content, Map<String, String> labels) throws IOException {
        ClusterStore manager = member.requireManager();
        var entry = new SecretEntry(
                Identifiers.next(host.random()),
                name,
                manager.encryptSecret(name, content),
                host.clock().millis(),
                new TreeMap<>(labels));
        Commits.commit(manager, new Command.CreateSecret(entry));
        return Commits.readBack(
                manager,
                SecretEntry.describe(name),
                state -> state.secrets()
                        .named(name)
                        .filter(each -> each.id().equals(entry.id()))
                        .map(each -> Stored.of(state, each)));
    }

    SwarmSecret remove(String secret) throws IOException {
        SwarmSecret before = find(secret);
        Commits.commit(member.requireManager(), new Command.RemoveSecret(before.name()));
        return before;
    }
}
