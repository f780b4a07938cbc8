package io.dunlin.swarm.service.stored;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.swarm.RegistryCredentials;

/** Converts registry credentials to and from the content of the secret that stores them. */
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
}
