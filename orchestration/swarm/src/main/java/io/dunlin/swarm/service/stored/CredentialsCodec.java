package io.dunlin.swarm.service.stored;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceKeys;
import io.dunlin.swarm.RegistryCredentials;
import java.util.Optional;
import java.util.TreeMap;

/** Stores registry credentials: as the content of a secret, whose name is in the settings of their service. */
public final class CredentialsCodec {
    private CredentialsCodec() {}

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

    /** Returns the name of the secret with a service's credentials. */
    public static Optional<String> current(ServiceEntry service) {
        return Optional.ofNullable(service.settings().get(ServiceKeys.CREDENTIALS));
    }

    /** Returns the name of the secret with the credentials for the previous task specification. */
    public static Optional<String> previous(ServiceEntry service) {
        return Optional.ofNullable(service.settings().get(ServiceKeys.PREVIOUS_CREDENTIALS));
    }

    /**
     * Returns a copy of a service with the credentials in the named secret.
     *
     * @param replacesPrevious whether they also apply to the previous task specification
     */
    public static ServiceEntry with(ServiceEntry service, String secret, boolean replacesPrevious) {
        var settings = new TreeMap<>(service.settings());
        settings.put(ServiceKeys.CREDENTIALS, secret);
        if (replacesPrevious) {
            settings.put(ServiceKeys.PREVIOUS_CREDENTIALS, secret);
        }
        return service.settings(settings);
    }
}
