package io.dunlin.agent.pod;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds out which of a pod's sockets belong to its JVMs. It looks at the processes only for sockets that are new. Not thread-safe. */
final class SocketOwners {
    /**
     * Who has a socket.
     *
     * @param cause why that JVM has stepped aside, or else an empty string
     */
    record Owner(Kind kind, String cause) {
        static final Owner SELF = new Owner(Kind.SELF, "");
        static final Owner OTHER = new Owner(Kind.OTHER, "");
    }

    enum Kind {
        SELF,
        ASIDE,
        OTHER
    }

    private static final Owner UNLISTED = new Owner(Kind.ASIDE, "only the first JVM can be the member");

    private final Path self;
    private final Map<Long, Owner> known = new HashMap<>();

    /** Creates an instance, given this process's directory in {@code /proc}. */
    SocketOwners(Path self) {
        this.self = self;
    }

    /** Returns the owners of these sockets, and forgets all others. */
    Map<Long, Owner> of(Collection<Long> inodes, List<JvmRoster.Entry> jvms) throws IOException {
        Set<Long> unknown = new HashSet<>(inodes);
        known.keySet().retainAll(unknown);
        unknown.removeAll(known.keySet());
        if (unknown.isEmpty()) {
            return known;
        }
        assign(unknown, self, Owner.SELF);
        Owner rest = Owner.OTHER;
        for (JvmRoster.Entry jvm : jvms) {
            if (jvm.role() == JvmRoster.Role.ASIDE) {
                var owner = new Owner(Kind.ASIDE, jvm.detail());
                // The descriptors of another container or user are hidden, so any remaining socket may be that JVM's.
                if (jvm.process() == null || !assign(unknown, jvm.process(), owner)) {
                    rest = owner;
                }
            }
        }
        if (!unknown.isEmpty()) {
            assignToUnlistedJvms(unknown, jvms);
        }
        for (Long inode : unknown) {
            known.put(inode, rest);
        }
        return known;
    }

    /** A probe has no time to enter the roster, and an old Java cannot. */
    private void assignToUnlistedJvms(Set<Long> unknown, List<JvmRoster.Entry> listed) throws IOException {
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(self.resolveSibling(""), "[0-9]*")) {
            for (Path process : processes) {
                if (isJvm(process) && listed.stream().noneMatch(jvm -> process.equals(jvm.process()))) {
                    var _ = assign(unknown, process, UNLISTED);
                }
            }
        }
    }

    private static boolean isJvm(Path process) {
        try {
            return Files.readSymbolicLink(process.resolve("exe")).endsWith("java");
        } catch (IOException _) {
            return false; // It has exited, or belongs to another user.
        }
    }

    private boolean assign(Set<Long> unknown, Path process, Owner owner) throws IOException {
        try {
            for (Long inode : SocketTable.inodesOf(process)) {
                if (unknown.remove(inode)) {
                    known.put(inode, owner);
                }
            }
            return true;
        } catch (AccessDeniedException _) {
            return false;
        }
    }
}
