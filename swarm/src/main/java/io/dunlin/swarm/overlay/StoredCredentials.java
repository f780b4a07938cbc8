package io.dunlin.swarm.overlay;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.swarm.RegistryCredentials;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.spec.OptionKeys;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Converts registry credentials to and from the content of the secret that stores them. */
public final class StoredCredentials {
    private StoredCredentials() {}

    /** Returns the name of the secret that holds the credentials of a task, if it has any. */
    public static Optional<String> secretOf(TaskSpec spec) {
        return spec.toMap().getOrDefault(OptionKeys.REGISTRY, List.of()).stream()
                .findFirst();
    }

    /** Returns a copy of the specification that refers to the credentials in the named secret. */
    public static TaskSpec refer(TaskSpec spec, String secret) {
        var settings = new TreeMap<>(spec.toMap());
        settings.put(OptionKeys.REGISTRY, List.of(secret));
        return TaskSpec.of(settings);
    }

    public static byte[] write(RegistryCredentials credentials) {
        return new ByteWriter()
                .string(credentials.server())
                .string(credentials.username())
                .string(credentials.password())
                .string(credentials.identityToken())
                .toBytes();
    }

    public static RegistryCredentials read(byte[] content) {
        var in = new ByteReader(content);
        return new RegistryCredentials(in.string(), in.string(), in.string(), in.string());
    }
}
