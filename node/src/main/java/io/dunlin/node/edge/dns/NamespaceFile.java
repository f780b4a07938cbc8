package io.dunlin.node.edge.dns;

import io.dunlin.node.edge.dns.NamespaceResolvConf.Outcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Manages one per-namespace configuration file, such as {@code /etc/netns/NAME/resolv.conf}, for all of a node's
 * network namespaces. The file starts with a three-line ownership header. The header records the node's name, whether
 * the node created the parent directory, and the {@linkplain WritingProcess process} that wrote the file. Files that
 * were written or modified externally are left untouched.
 *
 * <p>Running programs have the file bind-mounted, so updates are made {@linkplain InPlaceWriter in place} to preserve
 * its inode. A file left behind by a killed node is {@linkplain #hide renamed} to a hidden name, and is reused when the
 * namespace next needs the file.
 */
final class NamespaceFile {
    static final String NODE_MARKER_PREFIX = "# dunlin node ";
    static final String IN_OWN_DIRECTORY =
            "# removed with its directory when the endpoint leaves; a file of your own in its place stays\n";
    static final String IN_EXISTING_DIRECTORY =
            "# removed when the endpoint leaves; a file of your own in its place stays\n";

    /** The prefix of hidden file names. */
    private static final String HIDDEN = ".dunlin-";

    private static final int MARKER_LINES = 3;
    /** An upper bound on the size of any file that this class writes. */
    private static final int MAX_BYTES = 65_536;

    private final Path root;
    private final String file;
    private final String marker;
    private final WritingProcess process;
    private final Map<String, byte[]> written = new HashMap<>();

    /** The owners of the files that outlive this process, by namespace. */
    private final Map<String, String> owners = new HashMap<>();

    /**
     * Creates a manager for one configuration file, such as resolv.conf, across all network namespaces.
     *
     * @param root the directory that contains one subdirectory per namespace
     * @param file the name of the file within each subdirectory
     * @param node the name of the node that owns the files
     */
    NamespaceFile(Path root, String file, String node, WritingProcess process) {
        this.root = root;
        this.file = file;
        this.marker = NODE_MARKER_PREFIX + node + "\n";
        this.process = process;
    }

    Path target(String namespace) {
        return root.resolve(namespace).resolve(file);
    }

    boolean isWritten(String namespace) {
        return written.containsKey(namespace);
    }

    /**
     * Returns whether this node created both the namespace's configuration file and its parent directory, according to
     * the file's ownership header.
     */
    boolean hasOwnDirectory(String namespace) throws IOException {
        return beginsWith(target(namespace), marker + IN_OWN_DIRECTORY);
    }

    /**
     * Writes the namespace's configuration file. An existing file is left unchanged unless this node wrote it. The
     * parent directory must exist.
     */
    Outcome write(String namespace, boolean isOwnDirectory, String text) throws IOException {
        byte[] content = content(namespace, isOwnDirectory, text);
        Path target = target(namespace);
        if (owners.containsKey(namespace) && adopt(namespace, target, content)) {
            return Outcome.TAKEN_OVER;
        }
        // Create the temporary file outside the namespace's directory, because ip netns exec bind-mounts every file in
        // that directory.
        Path staged = hidden(target);
        try {
            InPlaceWriter.write(staged, content);
            Files.setPosixFilePermissions(staged, PosixFilePermissions.fromString("rw-r--r--"));
            Outcome outcome = put(staged, target, content);
            if (outcome != Outcome.KEPT) {
                written.put(namespace, content);
            }
            return outcome;
        } finally {
            Files.deleteIfExists(staged);
        }
    }

    /** Takes over a persistent file without writing it, if only its PID would change. That also works on a full disk. */
    private boolean adopt(String namespace, Path target, byte[] content) throws IOException {
        byte[] existing = read(target);
        boolean isSame = WritingProcess.withoutPid(new String(existing, StandardCharsets.ISO_8859_1))
                .equals(WritingProcess.withoutPid(new String(content, StandardCharsets.ISO_8859_1)));
        if (isSame) {
            written.put(namespace, existing);
        }
        return isSame;
    }

    /** Makes the file outlive this process once it has next been written or changed. */
    void persist(String namespace, String owner) {
        owners.put(namespace, owner);
    }

    /** Returns whether an earlier process has left the file for this owner, and this instance has no use for it. */
    boolean isLeftover(String namespace, String owner) throws IOException {
        List<String> lines = markerOf(target(namespace));
        // A full disk may have kept this instance from taking over a file that it needs.
        return !isWritten(namespace)
                && !owners.containsKey(namespace)
                && lines.size() == MARKER_LINES
                && WritingProcess.isFor(lines.getLast(), owner);
    }

    private byte[] content(String namespace, boolean isOwnDirectory, String text) {
        String directory = isOwnDirectory ? IN_OWN_DIRECTORY : IN_EXISTING_DIRECTORY;
        String owner = owners.get(namespace);
        String writer = owner == null ? process.line() : process.lineFor(owner);
        return (marker + directory + writer + text).getBytes(StandardCharsets.ISO_8859_1);
    }

    /**
     * Installs the temporary file by hard-linking it to the target path. Linking fails if the target exists, so a file
     * that another process creates concurrently is never overwritten.
     */
    private Outcome put(Path staged, Path target, byte[] content) throws IOException {
        try {
            Files.createLink(target, staged);
            return Outcome.WRITTEN;
        } catch (FileAlreadyExistsException e) {
            if (!beginsWith(target, marker)) {
                return Outcome.KEPT;
            }
            InPlaceWriter.write(target, content);
            return Outcome.TAKEN_OVER;
        }
    }

    /**
     * Updates the namespace's file. Returns false if this instance did not write the file, or if the file has been
     * modified externally.
     */
    boolean change(String namespace, boolean isOwnDirectory, String text) throws IOException {
        if (!isUnchanged(namespace)) {
            return false;
        }
        byte[] content = content(namespace, isOwnDirectory, text);
        InPlaceWriter.write(target(namespace), content);
        written.put(namespace, content);
        return true;
    }

    private boolean isUnchanged(String namespace) throws IOException {
        byte[] own = written.get(namespace);
        return own != null && Arrays.equals(read(target(namespace)), own);
    }

    /** Removes the file that this instance wrote for the namespace, unless the file has been modified externally. */
    void remove(String namespace) throws IOException {
        boolean isOurs = isUnchanged(namespace);
        written.remove(namespace);
        owners.remove(namespace);
        if (isOurs) {
            Files.deleteIfExists(target(namespace));
        }
    }

    private static boolean beginsWith(Path target, String lines) throws IOException {
        byte[] first = lines.getBytes(StandardCharsets.US_ASCII);
        byte[] content = read(target);
        return content.length >= first.length && Arrays.equals(content, 0, first.length, first, 0, first.length);
    }

    /** Returns the contents of a file, or an empty array if it is not a regular file or is too large. */
    private static byte[] read(Path target) throws IOException {
        if (!Files.isRegularFile(target, LinkOption.NOFOLLOW_LINKS) || Files.size(target) > MAX_BYTES) {
            return new byte[0];
        }
        return Files.readAllBytes(target);
    }

    /**
     * Returns whether the file was left behind by a node process that has exited.
     *
     * @param process the process of the calling node
     */
    static boolean isAbandoned(Path target, WritingProcess process) throws IOException {
        List<String> lines = markerOf(target);
        return lines.size() == MARKER_LINES
                && lines.getFirst().startsWith(NODE_MARKER_PREFIX)
                && process.hasExited(lines.getLast());
    }

    /** Returns whether the file's header comment states that the node created the parent directory. */
    static boolean isInOwnDirectory(Path target) throws IOException {
        List<String> lines = markerOf(target);
        return lines.size() == MARKER_LINES && lines.get(1).equals(IN_OWN_DIRECTORY.strip());
    }

    private static List<String> markerOf(Path target) throws IOException {
        return new String(read(target), StandardCharsets.ISO_8859_1)
                .lines()
                .limit(MARKER_LINES)
                .toList();
    }

    /**
     * Renames a stale file to a hidden name, so that new programs do not see it. Running programs keep their bind mount
     * of the inode.
     */
    static void hide(Path target) throws IOException {
        Files.move(target, hidden(target), StandardCopyOption.ATOMIC_MOVE);
    }

    /**
     * Returns whether the path is a hidden file created by this class: a renamed stale file, or a temporary file left
     * by a killed node.
     */
    static boolean isHidden(Path path) {
        return String.valueOf(path.getFileName()).startsWith(HIDDEN);
    }

    /**
     * Returns the hidden path for temporary and stale copies of a namespace's configuration file. The hidden file is a
     * sibling of the per-namespace directories, and has a fixed-length name.
     */
    private static Path hidden(Path target) throws NoSuchFileException {
        Path directory = target.getParent();
        Path root = directory == null ? null : directory.getParent();
        if (directory == null || root == null) {
            throw new NoSuchFileException(target.toString());
        }
        String name = directory.getFileName() + "/" + target.getFileName();
        return root.resolve(HIDDEN + UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
    }
}
