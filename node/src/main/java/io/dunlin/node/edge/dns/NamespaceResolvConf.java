package io.dunlin.node.edge.dns;

import io.dunlin.common.host.PrivateFiles;
import io.dunlin.node.NamesConfig;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Manages {@code /etc/netns/NAME/resolv.conf}, which {@code ip netns exec} bind-mounts over {@code /etc/resolv.conf}
 * for the programs that it starts. The file is created only if none exists. It is updated in place, and removed when it
 * is no longer needed. A file that was written or modified externally is never touched.
 *
 * <p>If the host's nsswitch.conf resolves names through a host daemon, the namespace also gets its own nsswitch.conf,
 * which uses the servers in resolv.conf.
 *
 * <p>Thread-safe. A file is checked for modifications immediately before its removal, but the two steps are not
 * atomic.
 */
public final class NamespaceResolvConf {
    /** The directory in which ip-netns(8) looks for per-namespace files. */
    public static final Path ROOT = Objects.requireNonNull(NamesConfig.DEFAULT.namespaceFiles());

    private static final Path HOSTS_LOOKUP = Path.of("/etc/nsswitch.conf");
    private static final Pattern NODE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,254}");

    /** One path component. Names that start with a dot are reserved for {@linkplain NamespaceFile#hide hidden files}. */
    private static final Pattern NAMESPACE = Pattern.compile("[^./\\p{Cntrl}][^/\\p{Cntrl}]{0,254}");

    /** The result of writing a file. */
    public enum Outcome {
        WRITTEN,
        /** A stale file from an earlier run of this node was overwritten. */
        TAKEN_OVER,
        /**
         * An existing file was left unchanged, because it was written externally or for another endpoint in the same
         * network namespace.
         */
        KEPT
    }

    private final Path root;
    private final Path hostsLookup;
    private final WritingProcess process;
    private final NamespaceFile servers;
    private final NamespaceFile lookup;
    /**
     * The network namespaces whose {@code /etc/netns} subdirectory was created by this node, in this run or an earlier
     * one.
     */
    private final Set<String> ownDirectories = new HashSet<>();

    // The host's nsswitch.conf as it was last read, and the namespaces' file that follows from it.
    private @Nullable String lastHostFile;
    private @Nullable String lastLookup;

    /**
     * Creates a manager for one node's per-namespace resolv.conf files.
     *
     * @param root {@link #ROOT}, except in tests
     * @param node the node's name, which is written to each file as an ownership marker
     */
    public NamespaceResolvConf(Path root, String node) {
        this(root, node, new WritingProcess(Path.of("/proc")), HOSTS_LOOKUP);
    }

    /**
     * Creates a manager with explicit dependencies.
     *
     * @param hostsLookup the path of the host's nsswitch.conf
     */
    NamespaceResolvConf(Path root, String node, WritingProcess process, Path hostsLookup) {
        checkNode(node);
        this.root = Objects.requireNonNull(root, "root");
        this.hostsLookup = hostsLookup;
        this.process = process;
        this.servers = new NamespaceFile(root, "resolv.conf", node, process);
        this.lookup = new NamespaceFile(root, "nsswitch.conf", node, process);
    }

    private static void checkNode(String name) {
        if (!NODE.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "invalid node name \"" + name
                            + "\": expected 1 to 255 letters, digits, dots, underscores or hyphens, starting with a letter or digit");
        }
    }

    private static void checkNamespace(String name) {
        if (!NAMESPACE.matcher(name).matches()) {
            throw new IllegalArgumentException("invalid namespace name \"" + name
                    + "\": expected a file name without control characters that does not start with a dot");
        }
    }

    /**
     * Writes a namespace's resolv.conf, unless one exists.
     *
     * @param nameservers the gateway addresses of the endpoint's network
     * @param search the search domains, usually the host's; may be empty
     */
    public synchronized Outcome write(String namespace, List<IpAddress> nameservers, List<String> search)
            throws IOException {
        checkNamespace(namespace);
        if (servers.isWritten(namespace)) {
            return Outcome.KEPT;
        }
        String contents = format(nameservers, search);
        Path directory = root.resolve(namespace);
        boolean isOwnDirectory = Files.notExists(directory) || servers.hasOwnDirectory(namespace);
        if (!Files.isDirectory(directory)) {
            PrivateFiles.createReadableDirectories(directory);
        }
        Outcome outcome;
        try {
            outcome = servers.write(namespace, isOwnDirectory, contents);
        } catch (IOException e) {
            // Without the file, nothing would show that this node has created the directory.
            if (isOwnDirectory) {
                removeDirectory(directory);
            }
            throw e;
        }
        if (outcome != Outcome.KEPT) {
            if (isOwnDirectory) {
                ownDirectories.add(namespace);
            }
            writeLookup(namespace, isOwnDirectory);
        }
        return outcome;
    }

    /**
     * Makes a namespace's files outlive this process, from the next {@link #write} or {@link #change} until {@link
     * #remove}. They do not count as abandoned before the host reboots.
     *
     * @param owner any text by which {@link #removeLeftovers} can find the files
     * @since 0.7.0
     */
    public synchronized void persist(String namespace, String owner) {
        servers.persist(Objects.requireNonNull(namespace, "namespace"), Objects.requireNonNull(owner, "owner"));
        lookup.persist(namespace, owner);
    }

    /**
     * Removes the files that earlier processes have made {@linkplain #persist persistent} for this owner, except those
     * that this instance has written or made persistent.
     *
     * @throws IOException if a file cannot be removed; the other files are still removed
     * @since 0.7.0
     */
    public synchronized void removeLeftovers(String owner) throws IOException {
        Objects.requireNonNull(owner, "owner");
        forEachEntry(entry -> {
            String namespace = String.valueOf(entry.getFileName());
            boolean isOwnDirectory = false;
            for (NamespaceFile file : List.of(lookup, servers)) {
                if (file.isLeftover(namespace, owner)) {
                    isOwnDirectory |= NamespaceFile.isInOwnDirectory(file.target(namespace));
                    Files.deleteIfExists(file.target(namespace));
                }
            }
            if (isOwnDirectory) {
                removeDirectory(entry);
            }
        });
    }

    private void writeLookup(String namespace, boolean isOwnDirectory) throws IOException {
        String hostFile;
        try {
            hostFile = Files.readString(hostsLookup, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            // musl-based hosts have no nsswitch.conf. If the file is missing, glibc also defaults to the servers in
            // resolv.conf.
            return;
        }
        if (!hostFile.equals(lastHostFile)) {
            lastLookup = HostsLookup.withoutDaemons(hostFile);
            lastHostFile = hostFile;
        }
        if (lastLookup != null) {
            lookup.write(namespace, isOwnDirectory, lastLookup);
        }
    }

    /**
     * Updates a file that was {@linkplain #write written} earlier. Running programs see the change. A file that someone
     * else has modified is left untouched.
     *
     * @param nameservers the new name servers, as for {@link #write}
     * @param search the new search domains, as for {@link #write}
     * @return whether the file was updated
     */
    public synchronized boolean change(String namespace, List<IpAddress> nameservers, List<String> search)
            throws IOException {
        return servers.change(namespace, ownDirectories.contains(namespace), format(nameservers, search));
    }

    /**
     * Removes the files that were written for a namespace, unless someone else has modified them. Does nothing if none
     * were written.
     */
    public synchronized void remove(String namespace) throws IOException {
        lookup.remove(namespace);
        servers.remove(namespace);
        if (ownDirectories.remove(namespace)) {
            removeDirectory(root.resolve(namespace));
        }
    }

    private static void removeDirectory(Path directory) throws IOException {
        try {
            Files.delete(directory);
        } catch (NoSuchFileException | DirectoryNotEmptyException e) {
            // Someone else has already removed the directory, or has added a file to it.
        }
    }

    /**
     * Removes the stale files left behind by any killed node, because they list name servers that no longer respond.
     *
     * @throws IOException if a file cannot be removed; the other files are still removed
     */
    public synchronized void removeAbandoned() throws IOException {
        forEachAbandoned(Files::deleteIfExists);
    }

    /**
     * Renames the stale files left behind by killed nodes, so that new programs do not see them. Running programs keep
     * their bind mounts, and see the new contents when their namespace's file is next {@linkplain #write written}.
     * {@link #removeAbandoned} removes the files that were not reused.
     *
     * @throws IOException if a file cannot be renamed; the other files are still renamed
     */
    public synchronized void setAsideAbandoned() throws IOException {
        forEachAbandoned(file -> {
            if (!NamespaceFile.isHidden(file)) {
                NamespaceFile.hide(file);
            }
        });
    }

    private interface FileAction {
        void apply(Path file) throws IOException;
    }

    private void forEachAbandoned(FileAction action) throws IOException {
        if (!Files.isWritable(root)) {
            return; // The files belong to a privileged node, and are no concern of an ordinary user's JVM on its host.
        }
        forEachEntry(entry -> {
            if (NamespaceFile.isHidden(entry)) {
                applyIfAbandoned(entry, action);
            } else {
                applyToAbandonedIn(entry, action);
            }
        });
    }

    private void forEachEntry(FileAction action) throws IOException {
        IOException failure = null;
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(root)) {
            for (Path entry : entries) {
                try {
                    action.apply(entry);
                } catch (IOException e) {
                    failure = e;
                }
            }
        } catch (NoSuchFileException e) {
            return; // The root directory does not exist, so there is nothing to clean up.
        } catch (DirectoryIteratorException e) {
            failure = e.getCause();
        }
        if (failure != null) {
            throw failure;
        }
    }

    private void applyToAbandonedIn(Path directory, FileAction action) throws IOException {
        boolean isOwn = applyIfAbandoned(directory.resolve("nsswitch.conf"), action);
        isOwn |= applyIfAbandoned(directory.resolve("resolv.conf"), action);
        if (isOwn) {
            removeDirectory(directory);
        }
    }

    /**
     * Applies the action to a file if it was left behind by a killed node. Returns true if the action was applied and
     * that node had created the parent directory. The caller should then remove the directory too.
     */
    private boolean applyIfAbandoned(Path file, FileAction action) throws IOException {
        if (!NamespaceFile.isAbandoned(file, process)) {
            return false;
        }
        boolean isInOwnDirectory = NamespaceFile.isInOwnDirectory(file);
        try {
            action.apply(file);
        } catch (NoSuchFileException e) {
            // Another process has already moved or removed the file.
        }
        return isInOwnDirectory;
    }

    private static String format(List<IpAddress> nameservers, List<String> search) {
        var format = new StringBuilder();
        List.copyOf(nameservers)
                .forEach(address -> format.append("nameserver ").append(address).append('\n'));
        if (!search.isEmpty()) {
            format.append("search ")
                    .append(String.join(" ", List.copyOf(search)))
                    .append('\n');
        }
        // With ndots:0, the resolver tries a single-label name as is before appending the search domains. Such a name
        // may be a service name.
        return format.append("options ndots:0\n").toString();
    }
}
