package io.dunlin.node.syntax.files;

import io.dunlin.vxlan.io.internal.FileOwner;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * Who has access to a secret file, and what its user can do about that. A user's own file must be private. A file that an
 * administrator or a platform provides cannot be: Kubernetes, Docker and systemd mount secrets as files of root, which the
 * program reads through the permissions of the group or of all users.
 *
 * @param isProvided whether the file belongs to another user
 */
public record SecretAccess(Path file, Set<PosixFilePermission> permissions, boolean isProvided, Mount mount) {
    private static final Set<PosixFilePermission> OWNER_ONLY =
            EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

    public enum Mount {
        WRITABLE,
        /** Possibly a view of a host's file, whose mode matters there. */
        READ_ONLY,
        /** A read-only file system in memory, such as a platform creates for the secrets of one workload. */
        SECRET_VOLUME
    }

    /** Inspects a file. The owner and the mount of a private file do not matter, so the start does not wait for them. */
    public static SecretAccess of(Path file) throws IOException {
        Set<PosixFilePermission> permissions;
        try {
            permissions = Files.getPosixFilePermissions(file);
        } catch (UnsupportedOperationException _) {
            permissions = Set.of();
        }
        return OWNER_ONLY.containsAll(permissions)
                ? new SecretAccess(file, permissions, false, Mount.WRITABLE)
                : new SecretAccess(file, permissions, FileOwner.isAnotherUser(file), mountOf(file));
    }

    static Mount mountOf(Path file) {
        try {
            FileStore store = Files.getFileStore(file);
            if (!store.isReadOnly()) {
                return Mount.WRITABLE;
            }
            return Set.of("tmpfs", "ramfs").contains(store.type()) ? Mount.SECRET_VOLUME : Mount.READ_ONLY;
        } catch (IOException _) {
            return Mount.WRITABLE; // Without a table of mounts, as in a chroot, the strictest rules apply.
        }
    }

    boolean isOwnerOnly() {
        return OWNER_ONLY.containsAll(permissions);
    }

    /** Returns why the file must not hold a key, with the remedy. */
    Optional<String> refusal() {
        if (isOwnerOnly() || mount != Mount.WRITABLE) {
            return Optional.empty();
        }
        String found = "has permissions " + PosixFilePermissions.toString(permissions);
        if (!isProvided) {
            return Optional.of(found + ": expected at most rw-------: chmod 600 " + file);
        }
        return permissions.contains(PosixFilePermission.GROUP_WRITE)
                        || permissions.contains(PosixFilePermission.OTHERS_WRITE)
                ? Optional.of(found + ", so other users can replace the key: as its owner, run chmod go-w " + file)
                : Optional.empty();
    }

    /** Returns what to do if all users of a host may be able to read the file. */
    public Optional<String> remedyIfPublic() {
        if (!permissions.contains(PosixFilePermission.OTHERS_READ) || mount == Mount.SECRET_VOLUME) {
            return Optional.empty();
        }
        return Optional.of(
                isProvided || mount == Mount.READ_ONLY
                        ? "provide it with mode 0440 and a group of this user"
                        : "chmod 600 " + file);
    }
}
