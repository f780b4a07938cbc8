package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A secret in the cluster state. Secrets are immutable. Configs and registry credentials are stored as secrets too,
 * under names with a prefix that the name of an ordinary secret cannot have.
 *
 * @param name the secret's unique name
 * @param sealed the secret's value, encrypted with the swarm's data encryption key
 * @param sinceMillis when the secret was created, in milliseconds since the epoch
 */
public record SecretEntry(String id, String name, String sealed, long sinceMillis, SortedMap<String, String> labels) {
    public static final String CONFIG_PREFIX = "config:";

    /** The prefix of the name of registry credentials, which are removed automatically once nothing refers to them. */
    public static final String REGISTRY_PREFIX = "registry:";

    public SecretEntry {
        labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    }

    public SecretEntry(String id, String name, String sealed, long sinceMillis) {
        this(id, name, sealed, sinceMillis, new TreeMap<>());
    }

    /** Returns whether this is an ordinary secret, as opposed to a config or registry credentials. */
    public boolean isSecret() {
        return !isExtendedName(name);
    }

    public boolean isConfig() {
        return name.startsWith(CONFIG_PREFIX);
    }

    static boolean isRegistryName(String name) {
        return name.startsWith(REGISTRY_PREFIX);
    }

    static boolean isExtendedName(String name) {
        return name.startsWith(CONFIG_PREFIX) || isRegistryName(name);
    }

    /** Returns the kind and the name without its prefix, for use in messages. */
    public static String describe(String name) {
        if (name.startsWith(CONFIG_PREFIX)) {
            return "config " + name.substring(CONFIG_PREFIX.length());
        }
        return isRegistryName(name) ? "registry login " + name.substring(REGISTRY_PREFIX.length()) : "secret " + name;
    }

    SecretEntry labels(SortedMap<String, String> others) {
        return new SecretEntry(id, name, sealed, sinceMillis, others);
    }

    /** Returns the length of the encrypted value and the labels, in characters. */
    long length() {
        return sealed.length()
                + labels.entrySet().stream()
                        .mapToLong(label -> (long) label.getKey().length()
                                + label.getValue().length())
                        .sum();
    }

    void write(ByteWriter out) {
        out.string(id).string(name).string(sealed).int64(sinceMillis);
    }

    static SecretEntry read(ByteReader in) {
        return new SecretEntry(in.string(), in.string(), in.string(), in.int64());
    }
}
