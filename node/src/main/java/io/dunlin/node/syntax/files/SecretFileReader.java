package io.dunlin.node.syntax.files;

import io.dunlin.vxlan.io.internal.FileOwner;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/**
 * Reads key files, and checks who has {@linkplain SecretAccess access} to them.
 *
 * <p>Callers check the permissions only after they have read the file and found a valid key. Otherwise, if the user
 * specified a directory or system file by mistake, the error message would recommend a {@code chmod 600} that locks out
 * other users.
 */
public final class SecretFileReader {
    private SecretFileReader() {}

    /**
     * Reads a key file. Up to {@code maxBytes + 1} bytes are read, so that the caller can detect an oversized file.
     *
     * @param hint instructions for creating the file, shown if it does not exist
     * @throws IllegalArgumentException if the file cannot be read
     */
    public static byte[] read(Path file, int maxBytes, String hint) {
        if (Files.isDirectory(file)) {
            throw new IllegalArgumentException(
                    "key file " + file + " is a directory: specify the file that contains the key");
        }
        try {
            if (Files.exists(file)
                    && !Files.isRegularFile(file)
                    && !SecretAccess.of(file).isOwnerOnly()) {
                throw new IllegalArgumentException("key file " + file
                        + " is a device or pipe that other users can access: specify a regular file");
            }
            try (var in = Files.newInputStream(file)) {
                return in.readNBytes(maxBytes + 1);
            }
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException("key file " + file + " does not exist: " + hint, e);
        } catch (IOException e) {
            throw new IllegalArgumentException("key file " + file + " cannot be read: " + whyUnreadable(e), e);
        }
    }

    /** Returns why a secret cannot be read, with the remedy for a mount that only root can read. */
    public static String whyUnreadable(IOException failure) {
        return reason(failure)
                + (failure instanceof AccessDeniedException
                        ? ": make it readable for this user or one of its groups (in Kubernetes, set securityContext.fsGroup)"
                        : "");
    }

    private static String reason(IOException failure) {
        return failure instanceof AccessDeniedException
                ? "permission denied"
                : Objects.requireNonNullElse(
                        failure.getMessage(), failure.getClass().getSimpleName());
    }

    /**
     * Checks that other users have no more access to the file than is necessary.
     *
     * @throws IllegalArgumentException if they have
     */
    public static void checkPermissions(Path file) {
        Optional<String> refusal;
        try {
            refusal = SecretAccess.of(file).refusal();
        } catch (IOException e) {
            throw new IllegalArgumentException("key file " + file + ": cannot read its permissions: " + reason(e), e);
        }
        if (refusal.isPresent()) {
            throw new IllegalArgumentException("key file " + file + " " + refusal.get());
        }
    }

    /**
     * Returns a warning if all users can read the file, or if its owner is neither root nor the current user. The file is
     * not rejected, since the administrator may have intended this.
     */
    public static Optional<String> warning(Path file) {
        Optional<String> otherOwner = FileOwner.stranger(file);
        if (otherOwner.isPresent() && SecretAccess.mountOf(file) == SecretAccess.Mount.WRITABLE) {
            return Optional.of("key file " + file + " belongs to user " + otherOwner.get()
                    + ", who can read and change the key: chown " + System.getProperty("user.name") + " " + file);
        }
        try {
            return SecretAccess.of(file)
                    .remedyIfPublic()
                    .map(remedy -> "key file " + file + " is readable by all users, who can join with it: " + remedy);
        } catch (IOException _) {
            return Optional.empty(); // Reading the file reports this.
        }
    }
}
