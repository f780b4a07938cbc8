package io.dunlin.overlay.input;

import io.dunlin.vxlan.io.FileOwner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * Reads key files and checks that only their owner has access.
 *
 * <p>Callers check the permissions only after they have read the file and found a valid key. Otherwise, if the user
 * specified a directory or system file by mistake, the error message would recommend a {@code chmod 600} that locks out
 * other users.
 */
public final class SecretFile {
    private static final Set<PosixFilePermission> OWNER_ONLY =
            EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

    private SecretFile() {}

    /**
     * Reads a key file. Up to {@code maxBytes + 1} bytes are read, so that the caller can detect an oversized file.
     *
     * @param hint instructions for creating the file, shown if it does not exist
     * @throws BadInput if the file cannot be read
     */
    public static byte[] read(Path file, int maxBytes, String hint) {
        if (Files.isDirectory(file)) {
            throw new BadInput("key file " + file + " is a directory: specify the file that contains the key");
        }
        try {
            if (Files.exists(file) && !Files.isRegularFile(file) && !isOwnerOnly(permissions(file))) {
                throw new BadInput("key file " + file
                        + " is a device or pipe that other users can access: specify a regular file");
            }
            try (var in = Files.newInputStream(file)) {
                return in.readNBytes(maxBytes + 1);
            }
        } catch (NoSuchFileException e) {
            throw new BadInput("key file " + file + " does not exist: " + hint, e);
        } catch (IOException e) {
            throw new BadInput("key file " + file + " cannot be read: " + OneLine.reason(e), e);
        }
    }

    /**
     * Checks that only the owner has access to the file.
     *
     * @throws BadInput if the permissions exceed {@code rw-------}
     */
    public static void checkPermissions(Path file) {
        Set<PosixFilePermission> permissions;
        try {
            permissions = permissions(file);
        } catch (IOException e) {
            throw new BadInput("key file " + file + ": cannot read its permissions: " + OneLine.reason(e), e);
        }
        if (!isOwnerOnly(permissions)) {
            throw new BadInput("key file " + file + " has permissions " + PosixFilePermissions.toString(permissions)
                    + ": expected at most rw-------: chmod 600 " + file);
        }
    }

    /**
     * Returns a warning if the file's owner is neither root nor the current user, because that owner can read and
     * change the key. The file is not rejected, since the administrator may have intended this.
     */
    public static Optional<String> warning(Path file) {
        return FileOwner.stranger(file)
                .map(owner -> "key file " + file + " belongs to user " + owner
                        + ", who can read and change the key: chown " + System.getProperty("user.name") + " " + file);
    }

    private static boolean isOwnerOnly(Set<PosixFilePermission> permissions) {
        return OWNER_ONLY.containsAll(permissions);
    }

    /** Returns the POSIX permissions of the file, or an empty set if the file system does not support them. */
    private static Set<PosixFilePermission> permissions(Path file) throws IOException {
        try {
            return Files.getPosixFilePermissions(file);
        } catch (UnsupportedOperationException e) {
            return Set.of();
        }
    }
}
