package io.dunlin.daemon.config;

import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.OneLine;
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
 * A file that holds a key. Nobody but its owner may have rights to it.
 *
 * <p>Read it first, and check its rights once it has turned out to hold a key: only then is {@code chmod 600} good advice. It would lock
 * others out of a directory or a file of the system that was named by mistake.
 */
public final class SecretFile {
    private static final Set<PosixFilePermission> OWNERS =
            EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

    private SecretFile() {}

    /**
     * Reads the file's first bytes, up to one more than {@code most}.
     *
     * @param how tells how to make such a file, for the message that there is none
     * @throws BadInput if it cannot be read
     */
    public static byte[] read(Path file, int most, String how) {
        if (Files.isDirectory(file)) {
            throw new BadInput("key file " + file + " is a directory: name the file in it that holds the key");
        }
        try {
            if (Files.exists(file) && !Files.isRegularFile(file) && !isOwnersAlone(permissions(file))) {
                throw new BadInput("key file " + file + " is a device or pipe that others have rights to: name a file");
            }
            try (var in = Files.newInputStream(file)) {
                return in.readNBytes(most + 1);
            }
        } catch (NoSuchFileException e) {
            throw new BadInput("key file " + file + " does not exist: " + how, e);
        } catch (IOException e) {
            throw new BadInput("key file " + file + " cannot be read: " + OneLine.reason(e), e);
        }
    }

    /**
     * Checks that nobody but the owner has rights to the file.
     *
     * @throws BadInput if others have
     */
    public static void checkRights(Path file) {
        Set<PosixFilePermission> permissions;
        try {
            permissions = permissions(file);
        } catch (IOException e) {
            throw new BadInput("key file " + file + " does not show its rights: " + OneLine.reason(e), e);
        }
        if (!isOwnersAlone(permissions)) {
            throw new BadInput("key file " + file + " has rights " + PosixFilePermissions.toString(permissions)
                    + ": allowed are rw------- at most: chmod 600 " + file);
        }
    }

    /**
     * Says what is wrong with a file's owner: one who is neither root nor the user that runs the program can read and change the key. That is no reason to
     * refuse it, as whoever set the machine up may have meant it so.
     */
    public static Optional<String> warning(Path file) {
        return FileOwner.stranger(file)
                .map(owner -> "key file " + file + " belongs to user " + owner
                        + ", who can read and change the key: chown " + System.getProperty("user.name") + " " + file);
    }

    private static boolean isOwnersAlone(Set<PosixFilePermission> permissions) {
        return OWNERS.containsAll(permissions);
    }

    /** Returns none on a system without such rights. */
    private static Set<PosixFilePermission> permissions(Path file) throws IOException {
        try {
            return Files.getPosixFilePermissions(file);
        } catch (UnsupportedOperationException e) {
            return Set.of();
        }
    }
}
