package io.dunlin.daemon.engine;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The group whose members may use the Engine API socket. */
record SocketGroup(GroupPrincipal group) {
    /** Finds a group by its name or ID. */
    static SocketGroup named(String name) throws IOException {
        try {
            return new SocketGroup(
                    FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByGroupName(name));
        } catch (UserPrincipalNotFoundException e) {
            throw new IOException(
                    "the Engine API socket's group \"" + name + "\" does not exist: create it, or name another", e);
        }
    }

    /** Lets the group connect to a socket. */
    void share(Path socket) throws IOException {
        give(socket, "rw-rw----");
    }

    /** Lets the group enter, but not list or change, a directory that the node has created. */
    void shareDirectory(Path directory) throws IOException {
        give(directory, "rwx--x---");
    }

    /**
     * Lets everyone pass through the directory of the control sockets, which are private themselves. It keeps its group,
     * because systemd would otherwise reset the owners of all files in it at the next start.
     */
    static void allowPassage(Path directory) throws IOException {
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(directory);
        permissions.add(PosixFilePermission.GROUP_EXECUTE);
        permissions.add(PosixFilePermission.OTHERS_EXECUTE);
        Files.setPosixFilePermissions(directory, permissions);
    }

    /** Returns the directory, or its nearest parent, that the group cannot enter. */
    Optional<Path> obstacle(Path directory) throws IOException {
        for (Path each = directory.toRealPath(); each != null; each = each.getParent()) {
            PosixFileAttributes attributes = Files.readAttributes(each, PosixFileAttributes.class);
            PosixFilePermission needed = attributes.group().equals(group)
                    ? PosixFilePermission.GROUP_EXECUTE
                    : PosixFilePermission.OTHERS_EXECUTE;
            if (!attributes.permissions().contains(needed)) {
                return Optional.of(each);
            }
        }
        return Optional.empty();
    }

    private void give(Path file, String permissions) throws IOException {
        try {
            Objects.requireNonNull(
                            Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS))
                    .setGroup(group);
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
        } catch (IOException e) {
            throw new IOException(
                    "cannot give " + file + " to the group " + group + ": run the node as root, or as a member", e);
        }
    }
}
