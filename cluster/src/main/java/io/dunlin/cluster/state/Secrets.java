package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.state.Command.SealSecretsKey;
import io.dunlin.cluster.state.Outcome.Reason;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The secrets of a swarm, all encrypted by one key. That key is here too, encrypted for each of the swarm's roots. For one thread. */
public final class Secrets {
    /** Characters of all sealed secrets together. Each manager has them in its heap, and in each snapshot. */
    static final int MOST_TEXT = 8 << 20;

    private final SortedMap<String, SecretEntry> byName = new TreeMap<>();
    private SealSecretsKey key = new SealSecretsKey("", new TreeMap<>());

    Secrets() {}

    /** Returns all secrets, in the order of their names. */
    public List<SecretEntry> all() {
        return List.copyOf(byName.values());
    }

    /** Finds a secret by its name. */
    public Optional<SecretEntry> named(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /** Returns the key as it was sealed last; empty before the first secret. */
    public Optional<SealSecretsKey> key() {
        return key.id().isEmpty() ? Optional.empty() : Optional.of(key);
    }

    /** Whether secrets can still be opened when this root is the only one. */
    boolean opensWith(String root) {
        return key().isEmpty() || key.byRoot().containsKey(root);
    }

    /** Two managers may make the first key at the same time, or one may while another replaces the root. */
    Outcome keep(SealSecretsKey sealed, List<String> roots) {
        boolean isAnother = key().isPresent() && !key.id().equals(sealed.id());
        if (isAnother || !sealed.byRoot().keySet().containsAll(roots)) {
            return changedMeanwhile();
        }
        key = sealed;
        return Outcome.DONE;
    }

    /** Whether the key is still the one with this id; an empty id stands for no key. */
    boolean hasKey(String id) {
        return key.id().equals(id);
    }

    void replaceKey(SealSecretsKey next) {
        key = next;
    }

    static Outcome changedMeanwhile() {
        return Outcome.refused(Reason.STALE, "another manager has just changed the swarm's keys: try again");
    }

    Outcome create(SecretEntry secret) {
        if (byName.containsKey(secret.name())) {
            return Outcome.refused(
                    Reason.EXISTS,
                    "there is a secret " + secret.name()
                            + " already, and secrets never change: give the new one another name");
        }
        long used = byName.values().stream()
                .mapToLong(each -> each.sealed().length())
                .sum();
        if (used + secret.sealed().length() > MOST_TEXT) {
            return Outcome.refused(
                    Reason.EXHAUSTED,
                    "the swarm's secrets take " + used + " of " + MOST_TEXT + " bytes, and " + secret.name()
                            + " does not fit: remove some");
        }
        byName.put(secret.name(), secret);
        return Outcome.DONE;
    }

    /** Tasks that an update has not replaced yet count as users, too: they may have to start again. */
    Outcome remove(String name, Services services, Tasks tasks) {
        Set<String> byTasks = tasks.all().stream()
                .filter(task -> task.isWanted() && task.secrets().contains(name))
                .map(TaskEntry::service)
                .collect(Collectors.toSet());
        for (ServiceEntry service : services.all()) {
            if (byTasks.contains(service.id())
                    || ServiceEntry.secrets(service.settings()).contains(name)) {
                return Outcome.refused(Reason.IN_USE, "secret " + name + " is in use by service " + service.name());
            }
        }
        if (byName.remove(name) == null) {
            return notFound(name);
        }
        services.forgetSecret(name);
        return Outcome.DONE;
    }

    /** Refuses a service's settings that name a secret which is not there. */
    Optional<Outcome> missing(Map<String, String> settings) {
        return ServiceEntry.secrets(settings).stream()
                .filter(name -> !byName.containsKey(name))
                .findFirst()
                .map(Secrets::notFound);
    }

    private static Outcome notFound(String name) {
        return Outcome.refused(
                Reason.NOT_FOUND, "secret " + name + " not found: \"overlay-node secret ls\" shows those there are");
    }

    void write(ByteWriter out) {
        out.text(key.id()).texts(key.byRoot()).all(byName.values(), (each, secret) -> secret.write(each));
    }

    static Secrets read(ByteReader in) {
        var secrets = new Secrets();
        secrets.key = new SealSecretsKey(in.text(), in.texts());
        in.all(SecretEntry::read).forEach(secret -> secrets.byName.put(secret.name(), secret));
        return secrets;
    }
}
