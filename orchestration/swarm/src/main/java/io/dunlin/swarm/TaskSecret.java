package io.dunlin.swarm;

import io.dunlin.common.text.Excerpt;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A reference to a swarm secret. The secret is exposed to the task as a file.
 *
 * @param source the name of the secret
 * @param target the file name in {@value #DIRECTORY}; a container may also use an absolute path
 * @param uid the user ID of the file's owner
 * @param gid the ID of the file's group
 * @param mode the file's permission bits, as in chmod(2)
 */
public record TaskSecret(String source, String target, int uid, int gid, int mode) {
    /** The directory that contains the secret files inside a task. */
    public static final String DIRECTORY = "/run/secrets";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.-]{0,63}");
    private static final String FILE = "\\.?[A-Za-z0-9_][A-Za-z0-9_.-]*";
    private static final Pattern TARGET = Pattern.compile(FILE + "|(/" + FILE + ")+");
    private static final int MAX_TARGET_LENGTH = 255;
    private static final int WORLD_READABLE = 0444;
    private static final int ALL_PERMISSIONS = 0777;
    private static final int OCTAL = 8;
    private static final List<String> KEYS = List.of("source", "target", "uid", "gid", "mode");

    public TaskSecret {
        if (!NAME.matcher(source).matches()) {
            throw new IllegalArgumentException(
                    "secret \"" + Excerpt.of(source)
                            + "\": the name must have up to 64 letters, digits, dots, underscores and hyphens, starting with a letter or digit");
        }
        if (target.length() > MAX_TARGET_LENGTH || !TARGET.matcher(target).matches()) {
            throw new IllegalArgumentException(
                    "secret " + Excerpt.of(source) + ", target \"" + Excerpt.of(target)
                            + "\": expected a file name or an absolute path consisting of letters, digits, dots, underscores and hyphens");
        }
        if (uid < 0 || gid < 0 || (mode & ~ALL_PERMISSIONS) != 0) {
            throw new IllegalArgumentException(String.format(
                    Locale.ROOT,
                    "secret %s, uid %d, gid %d, mode %04o: IDs must not be negative, and the mode must be at most 0777",
                    source,
                    uid,
                    gid,
                    mode));
        }
        target = target.replaceFirst("^" + DIRECTORY + "/(?=[^/]+$)", "");
    }

    /**
     * Returns a reference to the named secret with default settings. The file has the same name as the secret and is
     * readable by all users in the task.
     */
    public static TaskSecret named(String source) {
        return new TaskSecret(source, source, 0, 0, WORLD_READABLE);
    }

    /**
     * Parses a secret reference: either a secret name, or {@code source=NAME,target=FILE,uid=0,gid=0,mode=0400}, in
     * which only the source is required.
     *
     * @throws IllegalArgumentException if the string is invalid
     */
    public static TaskSecret parse(String text) {
        if (!text.contains("=")) {
            return named(text.strip());
        }
        var parts = new HashMap<String, String>();
        for (String part : text.split(",", -1)) {
            String[] pair = part.split("=", 2);
            String key = pair[0].strip().toLowerCase(Locale.ROOT).replaceFirst("^src$", "source");
            if (pair.length < 2 || !KEYS.contains(key) || parts.put(key, pair[1].strip()) != null) {
                throw syntaxError(text, null);
            }
        }
        String source = parts.get("source");
        if (source == null) {
            throw syntaxError(text, null);
        }
        try {
            return new TaskSecret(
                    source,
                    parts.getOrDefault("target", source),
                    Integer.parseInt(parts.getOrDefault("uid", "0")),
                    Integer.parseInt(parts.getOrDefault("gid", "0")),
                    Integer.parseInt(parts.getOrDefault("mode", Integer.toOctalString(WORLD_READABLE)), OCTAL));
        } catch (NumberFormatException e) {
            throw syntaxError(text, e);
        }
    }

    private static IllegalArgumentException syntaxError(String text, @Nullable Exception cause) {
        return new IllegalArgumentException(
                "secret \"" + Excerpt.of(text)
                        + "\": expected NAME or source=NAME[,target=FILE][,uid=NUMBER][,gid=NUMBER][,mode=0400]",
                cause);
    }

    /** Returns the absolute path of the secret file inside the task. */
    public String path() {
        return target.startsWith("/") ? target : DIRECTORY + "/" + target;
    }

    /** Returns the string representation of this secret reference, which can be passed to {@link #parse}. */
    @Override
    public String toString() {
        return "source=" + source + ",target=" + target + ",uid=" + uid + ",gid=" + gid + ",mode=0"
                + Integer.toOctalString(mode);
    }
}
