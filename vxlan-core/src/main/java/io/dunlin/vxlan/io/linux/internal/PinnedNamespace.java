package io.dunlin.vxlan.io.linux.internal;

import io.dunlin.vxlan.io.linux.LinuxException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** A network namespace that is held open, so that it can be entered even after its path has gone. Not thread-safe. */
public final class PinnedNamespace implements AutoCloseable {
    private final Path original;
    private final int descriptor;

    public PinnedNamespace(NetworkNamespace namespace) throws LinuxException {
        this.original = Path.of(namespace.toString());
        this.descriptor = namespace.open();
    }

    private Path pinned() {
        return Path.of("/proc/self/fd/" + descriptor);
    }

    /** Returns whether the path by which the namespace was opened has gone, or now leads to another namespace. */
    public boolean isDeleted() throws IOException {
        try {
            return !Files.isSameFile(original, pinned());
        } catch (NoSuchFileException _) {
            return true;
        }
    }

    public void deleteInterface(String name) throws IOException {
        NetworkNamespace.of(pinned()).call(() -> {
            try (var netlink = NetlinkSocket.open()) {
                Link.named(netlink, name).delete();
            }
            return true;
        });
    }

    @Override
    public void close() {
        FileCalls.close(descriptor);
    }
}
