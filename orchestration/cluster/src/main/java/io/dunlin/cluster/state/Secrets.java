package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.state.Command.SealSecretsKey;
import io.dunlin.cluster.state.Outcome.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The encrypted secrets in the cluster state, together with their data encryption key. The key is stored in wrapped
 * form, with one copy per root CA. Not thread-safe.
 */
public final class Secrets {
    /**
     * The maximum total length of all encrypted secrets, in characters. Every manager holds them in its heap and in
     * each snapshot. The same limit applies to the configs separately, so that large configs cannot crowd out secrets.
     */
    static final int MAX_TOTAL_LENGTH = 8 << 20;

    /**
     * How long registry credentials are kept if nothing has ever referred to them. They are stored before the service
     * that uses them is created, and that second command may fail or never arrive.
     */
    static final Duration UNUSED_CREDENTIALS_LIFETIME = Duration.ofMinutes(10);

    private final SortedMap<String, SecretEntry> byName = new TreeMap<>();
    private SealSecretsKey key = new SealSecretsKey("", new TreeMap<>());

    Secrets() {}

    /** Returns all secrets, configs and registry credentials, sorted by name. */
    public List<SecretEntry> all() {
        return List.copyOf(byName.values());
    }

    public Optional<SecretEntry> named(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /** Returns the wrapped data encryption key, or empty before the first secret is created. */
    public Optional<SealSecretsKey> key() {
        return key.id().isEmpty() ? Optional.empty() : Optional.of(key);
    }

    /** Returns whether the secrets could still be decrypted if only the given root CA remained. */
    boolean isDecryptableWith(String root) {
        return key().isEmpty() || key.byRoot().containsKey(root);
    }

    /**
     * Stores the data encryption key, unless another manager has concurrently created a different key or started a root
     * CA rotation.
     */
    Outcome storeKey(SealSecretsKey sealed, List<String> roots) {
        boolean isAnother = key().isPresent() && !key.id().equals(sealed.id());
        if (isAnother || !sealed.byRoot().keySet().containsAll(roots)) {
            return concurrentChange();
        }
        key = sealed;
        return Outcome.DONE;
    }

    /** Returns whether the current data encryption key has the given ID. An empty ID means that there is no key. */
    boolean hasKey(String id) {
        return key.id().equals(id);
    }

    void replaceKey(SealSecretsKey next) {
        key = next;
    }

    static Outcome concurrentChange() {
        return Outcome.rejected(Reason.STALE, "another manager has just changed the swarm's keys: try again");
    }

    Outcome create(SecretEntry secret, long nowMillis) {
        String kind = secret.isConfig() ? "configs" : "secrets";
        if (byName.containsKey(secret.name())) {
            return Outcome.rejected(
                    Reason.EXISTS,
                    SecretEntry.describe(secret.name()) + " already exists, and " + kind
                            + " are immutable: choose another name");
        }
        return store(secret, nowMillis);
    }

    /** Stores a new or changed secret if it fits. */
    Outcome store(SecretEntry secret, long nowMillis) {
        String kind = secret.isConfig() ? "configs" : "secrets";
        long used = byName.values().stream()
                .filter(each ->
                        each.isConfig() == secret.isConfig() && !each.name().equals(secret.name()))
                .mapToLong(SecretEntry::length)
                .sum();
        if (used + secret.length() > MAX_TOTAL_LENGTH) {
            String name = secret.isSecret() ? secret.name() : SecretEntry.describe(secret.name());
            return Outcome.rejected(
                    Reason.EXHAUSTED,
                    "the swarm's " + kind + " use " + used + " of " + MAX_TOTAL_LENGTH + " bytes, and " + name
                            + " does not fit: remove some " + kind + " first");
        }
        // The age of registry credentials is measured on the state's clock, which may be ahead of the sender's.
        byName.put(
                secret.name(),
                SecretEntry.isRegistryName(secret.name())
                        ? new SecretEntry(secret.id(), secret.name(), secret.sealed(), nowMillis, secret.labels())
                        : secret);
        return Outcome.DONE;
    }

    /**
     * Returns the names of the registry credentials that are to be removed unless something refers to them.
     *
     * @param released the names of the secrets that have just lost a reference
     */
    Set<String> removableCredentials(Set<String> released, long nowMillis) {
        return byName.values().stream()
                .filter(each -> SecretEntry.isRegistryName(each.name()))
                .filter(each -> released.contains(each.name())
                        || nowMillis - each.sinceMillis() > UNUSED_CREDENTIALS_LIFETIME.toMillis())
                .map(SecretEntry::name)
                .collect(Collectors.toSet());
    }

    void discard(String name) {
        byName.remove(name);
    }

    /**
     * Removes an unused secret. During a rolling update, a secret is still in use if an old task references it, because
     * that task may restart.
     */
    Outcome remove(String name, Services services, Tasks tasks) {
        Set<String> byTasks = tasks.all().stream()
                .filter(task -> task.isWanted() && task.secrets().contains(name))
                .map(TaskEntry::service)
                .collect(Collectors.toSet());
        for (ServiceEntry service : services.all()) {
            if (byTasks.contains(service.id())
                    || ServiceEntry.secrets(service.settings()).contains(name)) {
                return Outcome.rejected(
                        Reason.IN_USE, SecretEntry.describe(name) + " is in use by service " + service.name());
            }
        }
        if (byName.remove(name) == null) {
            return notFound(name);
        }
        services.onSecretRemoved(name);
        return Outcome.DONE;
    }

    /** Returns a rejection if a service's settings reference a secret that does not exist. */
    Optional<Outcome> missing(Map<String, String> settings) {
        return ServiceEntry.secrets(settings).stream()
                .filter(name -> !byName.containsKey(name))
                .findFirst()
                .map(Secrets::notFound);
    }

    private static Outcome notFound(String name) {
        String kind = name.startsWith(SecretEntry.CONFIG_PREFIX) ? "config" : "secret";
        String remedy = SecretEntry.isRegistryName(name)
                ? "pass the credentials again"
                : "run \"overlay-node " + kind + " ls\" to list the " + kind + "s";
        return Outcome.rejected(Reason.NOT_FOUND, SecretEntry.describe(name) + " not found: " + remedy);
    }

    void write(ByteWriter out) {
        out.string(key.id()).stringMap(key.byRoot()).list(byName.values(), (each, secret) -> secret.write(each));
    }

    static Secrets read(ByteReader in) {
        var secrets = new Secrets();
        secrets.key = new SealSecretsKey(in.string(), in.stringMap());
        in.list(SecretEntry::read).forEach(secret -> secrets.byName.put(secret.name(), secret));
        return secrets;
    }

    void writeExtension(ByteWriter out) {
        byName.values().forEach(secret -> out.stringMap(secret.labels()));
    }

    void readExtension(ByteReader in) {
        byName.replaceAll((_, secret) -> secret.labels(in.stringMap()));
    }
}
