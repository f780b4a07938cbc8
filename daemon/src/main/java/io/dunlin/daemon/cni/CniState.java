package io.dunlin.daemon.cni;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.common.host.PrivateFiles;
import io.dunlin.node.local.PrivateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Stores the CNI attachments in memory and in a file, so that a restarted node can restore the interfaces of running
 * containers. Not thread-safe.
 */
final class CniState {
    /**
     * The version of the state file format. Newer releases can also read older versions. Version 2 added {@code
     * plaintext}, {@code ports}, {@code persistent}, {@code egress} and the rates.
     */
    private static final int VERSION = 2;

    private static final int MAX_FILE_BYTES = 1 << 24;

    /** A lazy holder for the JSON mapper, so that a node without containers never loads it. */
    private static final class Json {
        static final JsonMapper MAPPER = new JsonMapper();
    }

    private final Path path;
    private final List<CniAttachment> attachments = new ArrayList<>();

    /**
     * Loads the state file, if it exists.
     *
     * @throws IOException if the file cannot be read or has an unsupported version
     */
    CniState(Path path) throws IOException {
        this.path = path;
        if (Files.notExists(path)) {
            return;
        }
        Optional<byte[]> stored = new PrivateFile(path, MAX_FILE_BYTES).read();
        JsonNode json = Json.MAPPER.readTree(
                stored.orElseThrow(() -> new IOException("the file was deleted while being read")));
        int version = json.path("version").asInt();
        if (version < 1 || version > VERSION) {
            throw new IOException("unsupported format version " + version + ": this release reads up to version "
                    + VERSION + ": upgrade, or remove the file and restart the containers");
        }
        try {
            json.path("attachments").forEach(each -> attachments.add(CniAttachment.of(each)));
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    List<CniAttachment> all() {
        return List.copyOf(attachments);
    }

    /**
     * Adds an attachment and saves the file.
     *
     * @throws IOException if the file cannot be written, in which case the attachment is not added
     */
    void add(CniAttachment attachment) throws IOException {
        attachments.add(attachment);
        try {
            save();
        } catch (IOException e) {
            attachments.remove(attachment);
            throw e;
        }
    }

    /**
     * Removes an attachment and saves the file.
     *
     * @throws IOException if the file cannot be written, in which case the next successful save removes the attachment
     *     from it
     */
    void remove(CniAttachment attachment) throws IOException {
        if (attachments.remove(attachment)) {
            save();
        }
    }

    /** Writes the state file. Its parent directory is created on demand, because most nodes have no containers. */
    private void save() throws IOException {
        ObjectNode json = Json.MAPPER.createObjectNode().put("version", VERSION);
        ArrayNode all = json.putArray("attachments");
        attachments.forEach(each -> all.add(each.toJson()));
        Path directory = path.toAbsolutePath().getParent();
        if (directory != null) {
            PrivateFiles.createDirectories(directory);
        }
        new PrivateFile(path, MAX_FILE_BYTES).write(Json.MAPPER.writeValueAsBytes(json));
    }
}
