package io.dunlin.swarm.tasks;

import io.dunlin.cluster.manager.SwarmPart;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** The secrets of one task. Each is fetched once, so that the task can start again while no manager is reached. Any thread. */
final class FetchedSecrets {
    private final SwarmPart part;
    private final Map<String, byte[]> byName = new HashMap<>();

    FetchedSecrets(SwarmPart part) {
        this.part = part;
    }

    synchronized byte[] get(String name) throws IOException {
        byte[] content = byName.get(name);
        if (content == null) {
            try {
                content = part.secret(name);
            } catch (IOException e) {
                throw new IOException("no manager hands out secret " + name + ": " + e.getMessage(), e);
            }
            byName.put(name, content);
        }
        return content.clone();
    }
}
