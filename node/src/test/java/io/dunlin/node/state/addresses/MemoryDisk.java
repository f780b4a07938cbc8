package io.dunlin.node.state.addresses;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

/** A state file in memory, which can be full. */
final class MemoryDisk implements Journal.Disk {
    byte[] content = new byte[0];
    boolean isFull;
    long written;

    @Override
    public Optional<byte[]> read() {
        return content.length == 0 ? Optional.empty() : Optional.of(content);
    }

    @Override
    public void replace(byte[] bytes) throws IOException {
        append(0, bytes);
    }

    @Override
    public boolean append(long offset, byte[] bytes) throws IOException {
        if (isFull) {
            throw new IOException("No space left on device");
        }
        content = Arrays.copyOf(content, (int) offset + bytes.length);
        System.arraycopy(bytes, 0, content, (int) offset, bytes.length);
        written += bytes.length;
        return true;
    }
}
