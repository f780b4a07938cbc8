package io.dunlin.node.syntax.files;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.text.Utf8Text;
import io.dunlin.gossip.wire.KeyRing;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Reads a gossip key file: one base64-encoded key of 16, 24 or 32 bytes per line, with the primary key first. Blank
 * lines and lines that start with {@code #} are ignored. {@link SecretAccess} says who may have access. Its contents are
 * never printed.
 */
public final class KeyFileReader {
    private static final int MAX_BYTES = 4096;

    /** A complete key of 16, 32 or 24 bytes, and anything after it. The last kind has no padding that would mark its end. */
    private static final Pattern KEY_AND_MORE =
            Pattern.compile("([A-Za-z0-9+/]{22}==|[A-Za-z0-9+/]{43}=|[A-Za-z0-9+/]{32}(?![A-Za-z0-9+/=])).+");

    private KeyFileReader() {}

    /** Returns the keys in the file, and warns if the file is exposed to other users. */
    public static KeyRing read(Path file, Consumer<String> log) {
        KeyRing keys = read(file);
        SecretFileReader.warning(file)
                .ifPresent(line -> PrintableLog.of(KeyFileReader.class).warn(log, line));
        return keys;
    }

    /**
     * Returns the keys in the file. A node that runs with them follows the file.
     *
     * @throws IllegalArgumentException if the file cannot be read, is accessible to other users, or is malformed
     */
    public static KeyRing read(Path file) {
        byte[] bytes = SecretFileReader.read(
                file,
                MAX_BYTES,
                "copy it from a member, or for a new cluster, create it with \"overlay-node keys create FILE\"");
        if (bytes.length > MAX_BYTES) {
            throw new IllegalArgumentException("key file " + file + " is too long: the limit is " + MAX_BYTES
                    + " bytes, and one key needs at most 44");
        }
        List<String> lines = Utf8Text.decode(bytes, line -> "key file " + file + ", line " + line + ": ")
                .toString()
                .lines()
                .toList();
        var keys = new ArrayList<byte[]>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (!line.isEmpty() && !line.startsWith("#")) {
                keys.add(onlyKey("key file " + file + ", line " + (i + 1), line));
            }
        }
        if (keys.isEmpty()) {
            throw new IllegalArgumentException("key file " + file
                    + " contains no key: add base64-encoded keys of 16, 24 or 32 bytes, one per line");
        }
        SecretFileReader.checkPermissions(file);
        try {
            KeyRing ring =
                    KeyRing.of(keys.getFirst(), keys.subList(1, keys.size()).toArray(byte[][]::new));
            if (Files.isRegularFile(file)) { // A pipe can be read only once.
                ring.setFile(file);
            }
            return ring;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("key file " + file + ": " + e.getMessage(), e);
        }
    }

    private static byte[] onlyKey(String what, String line) {
        if (KEY_AND_MORE.matcher(line).matches()) {
            throw new IllegalArgumentException(
                    what + ": a second key or other text follows the key: put each key on a line of its own,"
                            + " and end each file with a newline before you concatenate it");
        }
        return key(what, line);
    }

    /**
     * Decodes a base64-encoded key.
     *
     * @param what the origin of the key, which error messages show instead of the key itself
     */
    public static byte[] key(String what, String base64) {
        byte[] key;
        try {
            key = Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            // The cause is omitted because it would reveal part of the key.
            throw new IllegalArgumentException(
                    what + ": invalid base64: expected a base64-encoded key of 16, 24 or 32 bytes");
        }
        if (!KeyRing.isKeyLength(key.length)) {
            throw new IllegalArgumentException(
                    what + ": invalid key length of " + key.length + " bytes: expected 16, 24 or 32");
        }
        return key;
    }
}
