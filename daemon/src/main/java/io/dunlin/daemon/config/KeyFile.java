package io.dunlin.daemon.config;

import io.dunlin.daemon.errors.BadInput;
import io.dunlin.gossip.wire.KeyRing;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * A file of keys: base64 of 16, 24 or 32 bytes, one a line, the primary first; empty lines and those that begin with {@code #} are passed
 * over. Nobody but its owner may have any right to it. What is in it is never printed.
 */
public final class KeyFile {
    private static final int MOST_BYTES = 4096;

    private KeyFile() {}

    /**
     * The keys in it.
     *
     * @throws BadInput if it cannot be read, others may read it, or it is not as it should be
     */
    public static KeyRing read(Path file) {
        byte[] bytes = SecretFile.read(file, MOST_BYTES, "head -c 32 /dev/urandom | base64 makes a key");
        if (bytes.length > MOST_BYTES) {
            throw new BadInput(
                    "key file " + file + " is too long: allowed are " + MOST_BYTES + " bytes, and a key takes 44");
        }
        List<String> lines = PlainText.decode(bytes, line -> "key file " + file + ", line " + line + ": ")
                .toString()
                .lines()
                .toList();
        var keys = new ArrayList<byte[]>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (!line.isEmpty() && !line.startsWith("#")) {
                keys.add(key("key file " + file + ", line " + (i + 1), line));
            }
        }
        if (keys.isEmpty()) {
            throw new BadInput(
                    "key file " + file + " has no key: write base64 of 16, 24 or 32 bytes into it, one key a line");
        }
        SecretFile.checkRights(file);
        try {
            return KeyRing.of(keys.getFirst(), keys.subList(1, keys.size()).toArray(byte[][]::new));
        } catch (IllegalArgumentException e) {
            throw new BadInput("key file " + file + ": " + e.getMessage(), e);
        }
    }

    /**
     * A key as people write it.
     *
     * @param what where it stands; in the message, as the key itself is not
     */
    public static byte[] key(String what, String base64) {
        byte[] key;
        try {
            key = Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            throw new BadInput(
                    what + ": not base64: a key is base64 of 16, 24 or 32 bytes"); // the cause would show some of it
        }
        if (!KeyRing.isKeyLength(key.length)) {
            throw new BadInput(what + ": base64 of " + key.length + " bytes: a key has 16, 24 or 32");
        }
        return key;
    }
}
