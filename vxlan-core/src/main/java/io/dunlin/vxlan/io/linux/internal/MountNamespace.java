package io.dunlin.vxlan.io.linux.internal;

import static io.dunlin.vxlan.io.linux.LinuxException.check;

import io.dunlin.vxlan.io.linux.LinuxException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The mount namespace of another process, such as a container's. Immutable and thread-safe. */
public final class MountNamespace {
    // These system calls have the same numbers on all architectures, but no wrappers before glibc 2.36.
    private static final int OPEN_TREE = 428;
    private static final int MOVE_MOUNT = 429;

    private static final int AT_FDCWD = -100;
    private static final int OPEN_TREE_CLONE = 1;
    private static final int MOVE_MOUNT_F_EMPTY_PATH = 0x4;
    private static final int UMOUNT_NOFOLLOW = 8;
    private static final int MNT_DETACH = 2;
    private static final int MS_RDONLY = 1;
    private static final int MS_REMOUNT = 0x20;
    private static final int MS_BIND = 0x1000;
    private static final int CLONE_FS = 0x200;
    private static final int CLONE_NEWNS = 0x2_0000;

    private static final LibcFunction UNSHARE = LibcFunction.named("unshare");
    private static final LibcFunction SETNS = LibcFunction.named("setns");
    private static final LibcFunction MOUNT = LibcFunction.named("mount");
    private static final LibcFunction UMOUNT = LibcFunction.named("umount2");

    private final String path;

    private MountNamespace(String path) {
        this.path = path;
    }

    /** Returns the namespace of the process with the given ID, as seen by this process. */
    public static MountNamespace ofProcess(long pid) {
        return new MountNamespace("/proc/" + pid + "/ns/mnt");
    }

    /**
     * Replaces a mount in this namespace with a bind mount of a file from the caller's namespace. Needs Linux 5.2 and
     * {@code CAP_SYS_ADMIN}.
     *
     * @param target the mount point, which is resolved within this namespace's root. Its last component is not
     *     followed if it is a symbolic link
     * @throws LinuxException if a system call fails; the earlier mount may then be gone
     */
    public void rebind(Path source, String target, boolean isReadOnly) throws IOException {
        Objects.requireNonNull(target, "target");
        var state = new CallState();
        int namespace = check(FileCalls.open(state, path, FileCalls.O_RDONLY | FileCalls.O_CLOEXEC), "open", path);
        try (var arena = Arena.ofShared()) {
            long from = arena.allocateFrom(source.toString()).address();
            int flags = OPEN_TREE_CLONE | FileCalls.O_CLOEXEC;
            int tree = check(
                    LibcFunction.SystemCall.call(state, OPEN_TREE, AT_FDCWD, from, flags, 0, 0),
                    "open_tree",
                    source.toString());
            try {
                long to = arena.allocateFrom(target).address();
                long empty = arena.allocateFrom("").address();
                // The thread cannot return to the JVM's root directory, so it is not used for anything else.
                LastCall last = CompletableFuture.supplyAsync(
                                new Rebinding(namespace, tree, to, empty, isReadOnly, new LastCall())::run,
                                Thread.ofPlatform().name("namespace " + path).daemon()::start)
                        .join();
                check(last.result, last.name, target);
            } catch (CompletionException e) {
                throw new IOException("in mount namespace " + path + ": " + e.getCause(), e);
            } finally {
                FileCalls.close(tree);
            }
        } finally {
            FileCalls.close(namespace);
        }
    }

    /** The last call that was made in the namespace, and its result. */
    private static final class LastCall {
        String name = "";
        int result;

        boolean fails(String call, int returned) {
            name = call;
            result = returned;
            return returned < 0;
        }
    }

    /**
     * The calls inside the namespace. They must load no class of the application, because its class path would be
     * resolved in the container. Errors are therefore turned into exceptions on the caller's thread.
     *
     * @param target the address of the mount point's path
     * @param empty the address of an empty string
     */
    private record Rebinding(int namespace, int tree, long target, long empty, boolean isReadOnly, LastCall last) {
        LastCall run() {
            var state = new CallState();
            // setns(2) refuses a thread that shares its root directory with other threads.
            if (last.fails("unshare", UNSHARE.call(state, CLONE_FS, 0, 0))
                    || last.fails("setns", SETNS.call(state, namespace, CLONE_NEWNS, 0))) {
                return last;
            }
            // Nothing can be mounted on top of a deleted file. EINVAL means that the mount is gone already.
            if (last.fails("umount", UMOUNT.call(state, target, MNT_DETACH | UMOUNT_NOFOLLOW, 0))
                    && last.result != -Errno.EINVAL) {
                return last;
            }

            if (!last.fails(
                            "move_mount",
                            LibcFunction.SystemCall.call(
                                    state, MOVE_MOUNT, tree, empty, AT_FDCWD, target, MOVE_MOUNT_F_EMPTY_PATH))
                    && isReadOnly) {
                var _ = last.fails("mount", MOUNT.call(state, 0, target, 0, MS_REMOUNT | MS_BIND | MS_RDONLY, 0));
            }
            return last;
        }
    }
}
