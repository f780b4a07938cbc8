package io.dunlin.docker.engine;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Finds the names under which Docker's resolver knows the containers of a network, besides their aliases. Thread-safe. */
public final class ContainerNames {
    private static final int MAX_CACHED = 4096;

    private final Engine engine;

    /** The host names by container ID. They never change. */
    private final Map<String, String> hostNames = new ConcurrentHashMap<>();

    public ContainerNames(Engine engine) {
        this.engine = engine;
    }

    /** Returns whether a container of a Docker network has this name, short ID or host name. Blocks. */
    public boolean contains(String network, String name) throws IOException {
        for (Engine.Attached each : engine.network(network)
                .map(Engine.Network::attached)
                .orElse(Map.of())
                .values()) {
            Optional<String> id = each.container();
            if (name.equalsIgnoreCase(each.name())
                    || (id.isPresent()
                            && (name.equalsIgnoreCase(Engine.shortId(id.get()))
                                    || name.equalsIgnoreCase(hostName(id.get()))))) {
                return true;
            }
        }
        return false;
    }

    private String hostName(String id) throws IOException {
        String name = hostNames.get(id);
        if (name == null) {
            name = engine.hostName(id).orElse("");
            if (hostNames.size() >= MAX_CACHED) {
                hostNames.clear();
            }
            hostNames.put(id, name);
        }
        return name;
    }
}
