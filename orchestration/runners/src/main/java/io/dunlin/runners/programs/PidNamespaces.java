package io.dunlin.runners.programs;

import io.dunlin.common.log.PrintableLog;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Decides which programs get a PID namespace. Without one, a process reaches the mounts and the environment of every
 * other process of its user through {@code /proc}, and so the secrets of other tasks. Root can read those anyway, so its
 * programs keep their view of the host's processes.
 */
final class PidNamespaces {
    private static final PrintableLog LOG = PrintableLog.of(PidNamespaces.class);

    private PidNamespaces() {}

    /**
     * Returns whether the user's programs need a PID namespace, and this host allows one.
     *
     * @param isDefault whether the user is the {@link DefaultUser}
     * @throws IOException if the default user can have none. A named user gets a warning
     */
    static boolean isUsedFor(Optional<HostUser> user, boolean isDefault) throws IOException {
        if (user.isEmpty() || user.get().id().equals("0")) {
            return false;
        }
        try {
            HostCommand.run("unshare", "--mount", "--pid", "--fork", "mount", "-n", "-t", "proc", "proc", "/proc");
            if (!Files.exists(Path.of("/proc/self/ns/pid_for_children"))) {
                throw new IOException("Linux 4.12 or later is required");
            }
            return true;
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            if (isDefault) {
                throw DefaultUser.refusal(
                        "programs of the default user need a PID namespace, which this host does not allow ("
                                + e.getMessage() + "): give each service its own --user",
                        e);
            }
            LOG.warn(
                    "program tasks of the same user can read each other's secrets, because this host allows no"
                            + " PID namespace ({}): give each service its own --user,"
                            + " or add \"pid\" to RestrictNamespaces in the systemd unit",
                    e.getMessage());
            return false;
        }
    }
}
