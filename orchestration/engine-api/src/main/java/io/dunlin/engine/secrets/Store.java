package io.dunlin.engine.secrets;

import io.dunlin.swarm.Revision;
import io.dunlin.swarm.Swarm;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The swarm's secrets or its configs, which the Engine API treats alike. */
sealed interface Store {
    /** The metadata of a secret or config. */
    record Item(String id, String name, Map<String, String> labels, Revision revision) {}

    /** Returns "secret" or "config". */
    String noun();

    List<Item> all(Swarm swarm) throws IOException;

    /** Returns the data that a client may read. */
    Optional<byte[]> readableData(Swarm swarm, String id) throws IOException;

    /** Returns the ID of the new item. */
    String create(Swarm swarm, String name, byte[] data, Map<String, String> labels) throws IOException;

    /** Replaces an item's labels, if it has the given index and, unless that is null, the given data. */
    void update(Swarm swarm, String id, long index, Map<String, String> labels, byte @Nullable [] data)
            throws IOException;

    void remove(Swarm swarm, String id) throws IOException;

    record Secrets() implements Store {
        @Override
        public String noun() {
            return "secret";
        }

        @Override
        public List<Item> all(Swarm swarm) throws IOException {
            return swarm.secrets().stream()
                    .map(each -> new Item(each.id(), each.name(), each.labels(), each.revision()))
                    .toList();
        }

        @Override
        public Optional<byte[]> readableData(Swarm swarm, String id) {
            return Optional.empty();
        }

        @Override
        public String create(Swarm swarm, String name, byte[] data, Map<String, String> labels) throws IOException {
            return swarm.createSecret(name, data, labels).id();
        }

        @Override
        public void update(Swarm swarm, String id, long index, Map<String, String> labels, byte @Nullable [] data)
                throws IOException {
            var _ = swarm.updateSecret(id, index, labels, data);
        }

        @Override
        public void remove(Swarm swarm, String id) throws IOException {
            var _ = swarm.removeSecret(id);
        }
    }

    record Configs() implements Store {
        @Override
        public String noun() {
            return "config";
        }

        @Override
        public List<Item> all(Swarm swarm) throws IOException {
            return swarm.configs().stream()
                    .map(each -> new Item(each.id(), each.name(), each.labels(), each.revision()))
                    .toList();
        }

        @Override
        public Optional<byte[]> readableData(Swarm swarm, String id) throws IOException {
            return Optional.of(swarm.configContent(id));
        }

        @Override
        public String create(Swarm swarm, String name, byte[] data, Map<String, String> labels) throws IOException {
            return swarm.createConfig(name, data, labels).id();
        }

        @Override
        public void update(Swarm swarm, String id, long index, Map<String, String> labels, byte @Nullable [] data)
                throws IOException {
            var _ = swarm.updateConfig(id, index, labels, data);
        }

        @Override
        public void remove(Swarm swarm, String id) throws IOException {
            var _ = swarm.removeConfig(id);
        }
    }
}
