package io.dunlin.interop.programs;

import io.dunlin.interop.lab.Host;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;

/** The network "backend", with a random key. */
final class EncryptedNetwork {
    private final String key;

    EncryptedNetwork() {
        byte[] bytes = new byte[32];
        new SecureRandom().nextBytes(bytes);
        key = Base64.getEncoder().encodeToString(bytes);
    }

    /** Returns the agent's options for a private JVM on the host. Without seeds, it is the first node. */
    String options(String name, Host host, Host... seeds) {
        var options = new StringBuilder("name=" + name + ",network=backend,key-file=" + keyFile(host) + ",wait=90s");
        for (Host seed : seeds) {
            options.append(",join=").append(seed.address());
        }
        return options.toString();
    }

    /** Returns the host's copy of the key. */
    Path keyFile(Host host) {
        Path file = host.directory().resolve("cluster.keys");
        return file.toFile().exists() ? file : host.write("cluster.keys", key + "\n");
    }
}
