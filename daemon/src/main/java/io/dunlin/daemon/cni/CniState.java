package io.dunlin.daemon.cni;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.node.local.PrivateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The containers' interfaces, in memory and in a file: a node that starts anew gives them back to containers that run on. One thread at a time. */
final class CniState {
    /** This number says how the file is written. A later program reads earlier ones too. */
    private static final int VERSION = 1;

    private static final int LONGEST = 1 << 24;

    /** Holds the mapper, which a node without containers then never loads. */
    private static final class Json {
        static final JsonMapper MAPPER = new JsonMapper();
    }

    private final Path path;
    private final List<CniAttachment> attachments = new ArrayList<>();

    /** @throws IOException the file cannot be read, and why */
    CniState(Path path) throws IOException {
        this.path = path;
        if (Files.notExists(path)) {
            return;
        }
        Optional<byte[]> kept = new PrivateFile(path, LONGEST).read();
        JsonNode json = Json.MAPPER.readTree(kept.orElseThrow(() -> new IOException("it went while it was read")));
        int version = json.path("version").asInt();
        if (version < 1 || version > VERSION) {
            throw new IOException("it is of version " + version + ", and this program reads up to " + VERSION
                    + ": run the later program, or remove the file and start the containers again");
        }
        json.path("attachments").forEach(each -> attachments.add(CniAttachment.of(each)));
    }

    List<CniAttachment> all() {
        return List.copyOf(attachments);
    }

    /** @throws IOException the file cannot be written. The attachment is not kept then */
    void add(CniAttachment attachment) throws IOException {
        attachments.add(attachment);
        try {
            save();
        } catch (IOException e) {
            attachments.remove(attachment);
            throw e;
        }
    }

    /** @throws IOException the file cannot be written. The attachment is gone from it with the next change */
    void remove(CniAttachment attachment) throws IOException {
        if (attachments.remove(attachment)) {
            save();
        }
    }

    /** The directory is made with the first container: most nodes have none. */
    private void save() throws IOException {
        ObjectNode json = Json.MAPPER.createObjectNode().put("version", VERSION);
        ArrayNode all = json.putArray("attachments");
        attachments.forEach(each -> all.add(each.toJson()));
        Path directory = path.toAbsolutePath().getParent();
        if (directory != null) {
            Files.createDirectories(directory);
        }
        new PrivateFile(path, LONGEST).write(Json.MAPPER.writeValueAsBytes(json));
    }
}
