package io.dunlin.vxlan.io.internal;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.Optional;

/** Checks file ownership. A file's owner can read and modify it regardless of its mode. */
public final class FileOwner {
    private static final String ROOT = "0";

    /**
     * The process status file, from which the process's UID is read. The owner of /proc/self cannot be used instead,
     * because that directory is owned by root if the program has file capabilities (proc_pid_status(5)).
     */
    private static final Path STATUS = Path.of("/proc/self/status");

    private static final String UID_LABEL = "Uid:";
    /**
     * The column index of the filesystem UID in the "Uid:" line of /proc/self/status. It follows the label and the
     * real, effective and saved UIDs.
     */
    private static final int FILESYSTEM_UID_COLUMN = 4;

    private FileOwner() {}

    /**
     * Returns the name of the file's owner if that is neither root nor the user of this process. Returns empty
     * otherwise, or if the owner cannot be determined.
     */
    public static Optional<String> stranger(Path file) {
        try {
            UserPrincipal owner = Files.getOwner(file);
            return isAnotherUser(owner) ? Optional.of(owner.getName()) : Optional.empty();
        } catch (IOException | UnsupportedOperationException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns whether the owner is neither root nor the user of this process. Returns false if that cannot be
     * determined.
     */
    public static boolean isAnotherUser(UserPrincipal owner) {
        try {
            Optional<String> process = processUser();
            return process.isPresent() && !owner.equals(user(ROOT)) && !owner.equals(user(process.get()));
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    /** Returns whether the file is known to belong to another user than that of this process, which may be root. */
    public static boolean isAnotherUser(Path file) throws IOException {
        Optional<String> process = processUser();
        return process.isPresent() && !Files.getOwner(file).equals(user(process.get()));
    }

    /** Looks up a user by numeric UID. The JDK first tries the string as a user name, and then parses it as a UID. */
    private static UserPrincipal user(String number) throws IOException {
        return FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName(number);
    }

    private static Optional<String> processUser() throws IOException {
        if (!Files.exists(STATUS)) {
            return Optional.empty();
        }
        return Files.readAllLines(STATUS).stream()
                .filter(line -> line.startsWith(UID_LABEL))
                .map(line -> line.split("\\s+", -1)[FILESYSTEM_UID_COLUMN])
                .findFirst();
    }
}
