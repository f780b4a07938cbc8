package io.dunlin.agent.pod;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.agent.log.Console;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The file in which the running JVMs of a pod, in any container, tell each other what their agents do. Thread-safe.
 *
 * <p>Each JVM locks one slot for as long as it lives, so the kernel removes its entry however it ends. A process loses its locks
 * when it closes any descriptor of the file, so it must open the roster only once. The pod works without the file, and then
 * knows less about its other JVMs.
 */
public final class JvmRoster {
    private static final int SLOTS = 128;
    private static final int SLOT_BYTES = 512;
    private static final int FIELDS = 4;

    /** What a JVM's agent does. */
    public enum Role {
        /** It has not yet needed the network. */
        CANDIDATE,
        /** It has the pairing port. */
        MEMBER,
        /** It has the pairing port, but came from {@code exec}, and gives way to a claimant. */
        VISITOR,
        /** It is waiting for a visitor to release the pairing port. */
        CLAIMANT,
        /** It is a further JVM of a strict pod. The detail lists the ports that it guards. */
        GUARD,
        /** It has stepped aside. The detail is the cause. */
        ASIDE
    }

    /**
     * Another running JVM.
     *
     * @param process its directory in {@code /proc}, or null if it is in another container
     */
    public record Entry(Role role, @Nullable Path process, String detail) {}

    private final @Nullable RandomAccessFile file;
    private final String namespace;
    private final String pid;

    /** Guarded by this. */
    private @Nullable FileLock slot;

    private JvmRoster(@Nullable RandomAccessFile file, String namespace, String pid) {
        this.file = file;
        this.namespace = namespace;
        this.pid = pid;
    }

    /** Returns the file's path, given the pod's writable directory. */
    public static Path in(Path directory) {
        return directory.resolve("jvms");
    }

    /** Opens the roster in the pod's writable directory, without entering this JVM. */
    public static JvmRoster open(Path directory) {
        File path = in(directory).toFile();
        try {
            if (path.createNewFile() && !(path.setWritable(true, false) && path.setReadable(true, false))) {
                throw new IOException("cannot share it with the pod's other users");
            }
            String namespace =
                    Files.readSymbolicLink(Path.of("/proc/self/ns/pid")).toString();
            String pid = Files.readSymbolicLink(Path.of("/proc/self")).toString();
            return new JvmRoster(new RandomAccessFile(path, "rw"), namespace, pid);
        } catch (IOException e) {
            Console.log(Console.Level.INFO, "cannot open " + path, e);
            return new JvmRoster(null, "", "");
        }
    }

    /** Enters this JVM, or replaces its entry. */
    public synchronized void enter(Role role, String detail) {
        if (file == null) {
            return;
        }
        try {
            FileLock own = slot;
            for (int i = 0; own == null && i < SLOTS; i++) {
                own = file.getChannel().tryLock((long) i * SLOT_BYTES, SLOT_BYTES, false);
            }
            slot = own;
            if (own != null) {
                file.seek(own.position());
                file.write(Arrays.copyOf(
                        String.join("\t", role.name(), namespace, pid, detail).getBytes(UTF_8), SLOT_BYTES));
            }
        } catch (IOException e) {
            Console.log(Console.Level.WARN, "cannot tell the pod's other JVMs what this agent does", e);
        }
    }

    /** Returns whether another running JVM has a role. */
    public boolean has(Role role) {
        return others().stream().anyMatch(other -> other.role() == role);
    }

    /** Returns the other JVMs that are running. */
    public synchronized List<Entry> others() {
        var entries = new ArrayList<Entry>();
        if (file == null) {
            return entries;
        }
        try {
            long end = Math.min(file.length(), (long) SLOTS * SLOT_BYTES);
            for (long at = 0; at + SLOT_BYTES <= end; at += SLOT_BYTES) {
                if ((slot == null || slot.position() != at) && isLocked(file, at)) {
                    var bytes = new byte[SLOT_BYTES];
                    file.seek(at);
                    file.readFully(bytes);
                    parse(new String(bytes, UTF_8).replace("\0", "").split("\t", FIELDS), entries);
                }
            }
        } catch (IOException e) {
            Console.log(Console.Level.WARN, "cannot read what the pod's other JVMs do", e);
        }
        return entries;
    }

    private static boolean isLocked(RandomAccessFile file, long at) throws IOException {
        try (FileLock probe = file.getChannel().tryLock(at, SLOT_BYTES, true)) {
            return probe == null;
        }
    }

    private void parse(String[] fields, List<Entry> entries) {
        for (Role role : Role.values()) {
            if (fields.length == FIELDS && role.name().equals(fields[0]) && isNumber(fields[2])) {
                entries.add(
                        new Entry(role, fields[1].equals(namespace) ? Path.of("/proc", fields[2]) : null, fields[3]));
            }
        }
    }

    private static boolean isNumber(String text) {
        return !text.isEmpty() && text.chars().allMatch(Character::isDigit);
    }
}
