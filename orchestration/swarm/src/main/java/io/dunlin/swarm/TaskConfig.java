package io.dunlin.swarm;

import java.util.function.Supplier;

/**
 * A reference to a {@linkplain StoredConfig config}, which the task sees as a read-only file.
 *
 * @param source the name of the config
 * @param target the file's name, which is placed in {@code /} in a container and in {@value #PROGRAM_DIRECTORY} for a
 *     program. A container may also use an absolute path
 * @param uid the user ID of the file's owner
 * @param gid the ID of the file's group
 * @param mode the file's permission bits, as in chmod(2)
 */
public record TaskConfig(String source, String target, int uid, int gid, int mode) {
    /** The directory that contains the configs of a program task. */
    public static final String PROGRAM_DIRECTORY = "/run/configs";

    public TaskConfig {
        check(source, target, uid, gid, mode);
        target = target.replaceFirst("^/(?=[^/]+$)", "");
    }

    /** Returns a reference to the named config. The file has the config's name, and is readable by all users. */
    public static TaskConfig named(String source) {
        TaskSecret file = asSecret(() -> TaskSecret.named(source));
        return new TaskConfig(source, source, file.uid(), file.gid(), file.mode());
    }

    /**
     * Parses a config name, or {@code source=NAME,target=PATH,uid=0,gid=0,mode=0444}, in which only the source is
     * required.
     *
     * @throws IllegalArgumentException if the text is invalid
     */
    public static TaskConfig parse(String text) {
        TaskSecret file = asSecret(() -> TaskSecret.parse(text));
        // TaskSecret abbreviates a path in its own directory to a file name, which would mean another path here.
        boolean wasAbbreviated = text.contains(TaskSecret.DIRECTORY + "/" + file.target());
        return new TaskConfig(
                file.source(), wasAbbreviated ? file.path() : file.target(), file.uid(), file.gid(), file.mode());
    }

    private static void check(String source, String target, int uid, int gid, int mode) {
        var _ = asSecret(() -> new TaskSecret(source, target, uid, gid, mode));
    }

    /** Applies the rules for a secret reference, which has the same syntax. */
    private static TaskSecret asSecret(Supplier<TaskSecret> reference) {
        try {
            return reference.get();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(String.valueOf(e.getMessage()).replaceFirst("^secret", "config"), e);
        }
    }

    /** Returns the absolute path of the file inside a container. */
    public String containerPath() {
        return target.startsWith("/") ? target : "/" + target;
    }

    /** Returns the text that {@link #parse} reads. */
    @Override
    public String toString() {
        return "source=" + source + ",target=" + target + ",uid=" + uid + ",gid=" + gid + ",mode=0"
                + Integer.toOctalString(mode);
    }
}
