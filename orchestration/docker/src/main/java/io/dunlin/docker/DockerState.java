package io.dunlin.docker;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.common.host.PrivateFiles;
import io.dunlin.node.local.PrivateFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The Docker networks on this host and their container attachments, held in memory and persisted to a file. After a
 * restart, the node uses it to reattach containers that kept running. Thread-safe.
 */
final class DockerState {
    /**
     * The version of the state file format. Newer releases can also read older versions. In version 1, a network without
     * {@code encrypted} sent clear text. It is now encrypted, like any network that lacks {@code plaintext}.
     */
    private static final int VERSION = 2;

    private static final int MAX_FILE_SIZE = 1 << 24;
    private static final String REMEDY = "delete it and recreate the Docker networks";

    private static final JsonMapper JSON = new JsonMapper();

    private final PrivateFile file;

    /** The number of calls to {@link #save}. */
    private final AtomicLong requests = new AtomicLong();

    /** Guards the file and the next two fields. It is acquired before this object's lock. */
    private final Object fileLock = new Object();

    private long savedRequests;
    private boolean isClosed;

    // guarded by this
    private final Map<String, DockerNetwork> networks = new LinkedHashMap<>();
    private final Map<String, Attachment> attachments = new LinkedHashMap<>(); // keyed by address reservation name

    /**
     * Loads the state from {@code path}, if the file exists.
     *
     * @throws IOException if the file cannot be read or is corrupt
     */
    DockerState(Path path) throws IOException {
        Path directory = path.toAbsolutePath().getParent();
        if (directory != null) {
            PrivateFiles.createDirectories(directory);
        }
        this.file = new PrivateFile(path, MAX_FILE_SIZE);
        try {
            Optional<byte[]> stored = file.read();
            if (stored.isPresent()) {
                read(JSON.readTree(stored.get()));
            }
        } catch (JacksonException | IllegalArgumentException e) {
            throw new IOException(path + " is corrupt: " + REMEDY + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw new IOException(path + ": " + e.getMessage(), e);
        }
    }

    private void read(JsonNode json) throws IOException {
        int version = json.path("version").asInt();
        if (version < 1 || version > VERSION) {
            throw new IOException("unsupported format version " + version + " (this release reads up to " + VERSION
                    + "): run a newer release, or " + REMEDY);
        }
        json.path("networks").forEach(each -> put(DockerNetwork.of(each)));
        json.path("attachments").forEach(each -> put(Attachment.of(each)));
    }

    synchronized void put(DockerNetwork network) {
        networks.put(network.id(), network);
    }

    /** Replaces a network, and returns false if it has been removed in the meantime. */
    synchronized boolean replace(DockerNetwork network) {
        return networks.replace(network.id(), network) != null;
    }

    synchronized void put(Attachment attachment) {
        attachments.put(attachment.reservation(), attachment);
    }

    /** Updates an attachment, if it still exists. */
    synchronized void change(String reservation, UnaryOperator<Attachment> step) {
        attachments.computeIfPresent(reservation, (_, existing) -> step.apply(existing));
    }

    synchronized void removeNetwork(String id) {
        networks.remove(id);
    }

    synchronized void remove(Attachment attachment) {
        attachments.remove(attachment.reservation());
    }

    synchronized Optional<DockerNetwork> network(String id) {
        return Optional.ofNullable(networks.get(id));
    }

    synchronized List<DockerNetwork> networks() {
        return List.copyOf(networks.values());
    }

    synchronized List<Attachment> attachments() {
        return List.copyOf(attachments.values());
    }

    synchronized Optional<Attachment> find(Predicate<Attachment> filter) {
        return attachments.values().stream().filter(filter).findFirst();
    }

    /** Disables further writes to the state file, so that its contents are preserved for the node's next start. */
    void close() {
        synchronized (fileLock) {
            isClosed = true;
        }
    }

    /**
     * Writes the state file. Attachments that are not yet connected to a container are omitted: if the node stops at
     * that stage, Docker restarts their setup from the beginning. Callers that wait for the file share one write, and do not
     * block access to the state in memory.
     */
    void save() throws IOException {
        long own = requests.incrementAndGet();
        synchronized (fileLock) {
            if (!isClosed && savedRequests < own) {
                long covered = requests.get();
                file.write(JSON.writeValueAsBytes(toJson()));
                savedRequests = covered;
            }
        }
    }

    private synchronized ObjectNode toJson() {
        ObjectNode json = JSON.createObjectNode().put("version", VERSION);
        ArrayNode all = json.putArray("networks");
        networks.values().forEach(each -> all.add(each.toJson()));
        ArrayNode joined = json.putArray("attachments");
        Collection<Attachment> values = attachments.values();
        values.stream().filter(Attachment::isJoined).forEach(each -> joined.add(each.toJson()));
        return json;
    }
}
