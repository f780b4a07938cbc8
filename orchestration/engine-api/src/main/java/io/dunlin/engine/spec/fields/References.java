package io.dunlin.engine.spec.fields;

import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmNetwork;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** A snapshot of the networks, secrets and configs. Services refer to them by name, and Docker's clients by ID. */
public final class References {
    private final Map<String, SwarmNetwork> networks = new HashMap<>();
    private final Map<String, String> secrets = new HashMap<>();
    private final Map<String, String> configs = new HashMap<>();

    private References() {}

    /** Takes a snapshot. Requires a manager. */
    public static References read(Swarm swarm) throws IOException {
        var all = new References();
        swarm.networks().forEach(network -> all.networks.put(network.name().toLowerCase(Locale.ROOT), network));
        swarm.secrets().forEach(secret -> all.secrets.put(secret.name(), secret.id()));
        swarm.configs().forEach(config -> all.configs.put(config.name(), config.id()));
        return all;
    }

    /** Returns the network with the given name. */
    public Optional<SwarmNetwork> network(String name) {
        return Optional.ofNullable(networks.get(name.toLowerCase(Locale.ROOT)));
    }

    /** Returns the network with the given ID, name or unique ID prefix. */
    Optional<SwarmNetwork> findNetwork(String text) {
        List<SwarmNetwork> byPrefix = networks.values().stream()
                .filter(network -> !text.isEmpty() && network.id().startsWith(text))
                .toList();
        Optional<SwarmNetwork> unique = byPrefix.stream().findFirst().filter(_ -> byPrefix.size() == 1);
        return unique.filter(network -> network.id().equals(text))
                .or(() -> network(text))
                .or(() -> unique);
    }

    Optional<SwarmNetwork> ingress() {
        return networks.values().stream().filter(SwarmNetwork::isIngress).findFirst();
    }

    boolean isIngress(String network) {
        return network(network).filter(SwarmNetwork::isIngress).isPresent();
    }

    /** Returns the IDs of the secrets, by name. */
    Map<String, String> secrets() {
        return secrets;
    }

    /** Returns the IDs of the configs, by name. */
    Map<String, String> configs() {
        return configs;
    }
}
