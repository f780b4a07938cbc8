package io.dunlin.node.state.addresses;

import io.dunlin.node.local.PrivateFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Stores a node's address allocations in a {@link PrivateFile}. */
final class LedgerFile implements LedgerStore {
    /**
     * The maximum file size in bytes, enough for half a million endpoints. Parsing needs up to 13 times the file size
     * in memory, which is 800 MiB at this limit (see {@code LedgerMemoryTest}).
     */
    static final int MAX_LENGTH = 1 << 26;

    private final Path path;
    private final PrivateFile file;

    /**
     * Creates a store backed by the given file.
     *
     * @param path the file, in an existing directory that only the node's user can write to
     */
    LedgerFile(Path path) {
        this.path = path.toAbsolutePath();
        this.file = new PrivateFile(path, MAX_LENGTH);
    }

    @Override
    public Optional<byte[]> read() throws IOException {
        return file.read();
    }

    @Override
    public void write(byte[] content) throws IOException {
        if (content.length > MAX_LENGTH) {
            throw new IOException(content.length + " bytes of allocations exceed the limit of " + MAX_LENGTH + " for "
                    + path + ": move address allocation for some networks to other nodes");
        }
        file.write(content);
    }
}
