package io.dunlin.cluster.raft;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** A simulated disk that can fill up, and that loses some or all unsynced data in a crash. */
final class SimulatedDisk implements ManagerFiles {
    private final Random random;
    private final Map<String, byte[]> written = new HashMap<>();
    private final Map<String, byte[]> durable = new HashMap<>();
    private final Set<String> overwritten = new HashSet<>();
    boolean isFull;

    /** Whether the disk acknowledges syncs without making the data durable. */
    boolean isLying;

    SimulatedDisk(Random random) {
        this.random = random;
    }

    @Override
    public Optional<byte[]> read(String name) {
        return Optional.ofNullable(written.get(name));
    }

    @Override
    public byte[] read(String name, long offset, int length) {
        return Arrays.copyOfRange(read(name).orElseThrow(), (int) offset, (int) offset + length);
    }

    @Override
    public long size(String name) {
        return written.getOrDefault(name, new byte[0]).length;
    }

    @Override
    public void replace(String name, Iterator<byte[]> parts) throws IOException {
        var all = new ByteArrayOutputStream();
        parts.forEachRemaining(all::writeBytes);
        replace(name, all.toByteArray());
    }

    @Override
    public void overwrite(String name, byte[] content) throws IOException {
        if (size(name) < content.length) {
            requireRoom();
        }
        written.put(name, content);
        overwritten.add(name);
    }

    @Override
    public void truncate(String name, long size) {
        read(name).ifPresent(all -> {
            written.put(name, Arrays.copyOf(all, (int) Math.min(size, all.length)));
            durable.put(name, written.get(name));
        });
    }

    @Override
    public void replace(String name, byte[] content) throws IOException {
        requireRoom();
        written.put(name, content);
        durable.put(name, content);
    }

    @Override
    public void append(String name, byte[] more) throws IOException {
        requireRoom();
        byte[] before = written.getOrDefault(name, new byte[0]);
        byte[] after = Arrays.copyOf(before, before.length + more.length);
        System.arraycopy(more, 0, after, before.length, more.length);
        written.put(name, after);
    }

    @Override
    public void remove(String name) throws IOException {
        requireRoom();
        written.remove(name);
        durable.remove(name);
    }

    @Override
    public void force(String name) throws IOException {
        requireRoom();
        byte[] all = written.get(name);
        if (all != null && !(isLying && random.nextInt(3) > 0)) {
            durable.put(name, all);
        }
    }

    private void requireRoom() throws IOException {
        if (isFull) {
            throw new IOException("No space left on device");
        }
    }

    /** Makes all data durable, as Linux's writeback does within 30 seconds. */
    void sync() {
        durable.putAll(written);
    }

    /** Simulates a crash. Unsynced data may be partially written, and its last bytes may be corrupt. */
    void crash() {
        written.replaceAll((name, all) -> {
            if (overwritten.contains(name)) {
                // A lying disk also loses the watermark, which would otherwise reveal the loss before any client does.
                byte[] before = durable.getOrDefault(name, new byte[0]);
                return isLying ? new byte[0] : random.nextBoolean() ? before : all;
            }
            int safe = durable.getOrDefault(name, new byte[0]).length;
            int kept = safe + random.nextInt(all.length - safe + 1);
            byte[] left = Arrays.copyOf(all, kept);
            if (kept > safe) {
                left[kept - 1] ^= (byte) random.nextInt(256);
            }
            return left;
        });
        durable.putAll(written);
    }
}
