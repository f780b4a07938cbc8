package io.dunlin.cluster.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.bytes.ByteWriter;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupTest {
    private static final byte[] BACKUP = new Backup("root", 7, new byte[] {1, 2, 3}).toBytes();

    private static ByteWriter startOfVersion1() {
        return new ByteWriter().string("dunlin swarm").int32(1).string("root").int64(7);
    }

    @Test
    void everyFlippedBitAndEveryTruncationIsRefused() throws IOException {
        assertThat(Backup.read(BACKUP).toBytes()).isEqualTo(BACKUP);
        for (int bit = 0; bit < BACKUP.length * Byte.SIZE; bit++) {
            byte[] flipped = BACKUP.clone();
            flipped[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            assertThatThrownBy(() -> Backup.read(flipped)).hasMessageContaining("corrupt");
            byte[] cut = Arrays.copyOf(BACKUP, bit / Byte.SIZE);
            assertThatThrownBy(() -> Backup.read(cut)).hasMessageContaining("corrupt");
        }
    }

    @Test
    void aBackupFromBeforeTheChecksumIsRead() throws IOException {
        byte[] old = startOfVersion1().byteArray(new byte[] {1, 2, 3}).toBytes();
        assertThat(Backup.read(old).toBytes()).isEqualTo(BACKUP);
    }

    @Test
    void aFileLargerThanTheHeapIsRefusedFromItsFirstBytes(@TempDir Path directory) throws IOException {
        int huge = 2_000_000_000;
        byte[] header = startOfVersion1().int32(huge).toBytes();
        assertThatThrownBy(() -> Backup.read(sparse(directory, new byte[0], huge)))
                .hasMessageContaining("the backup header is missing");
        assertThatThrownBy(() -> Backup.read(sparse(directory, BACKUP, huge)))
                .hasMessageContaining("expected " + BACKUP.length);
        assertThatThrownBy(() -> Backup.read(sparse(directory, header, header.length + huge)))
                .hasMessageContaining("needs a heap of");
        assertThatThrownBy(() -> Backup.read(directory)).hasMessageContaining("not a regular file");
    }

    private static Path sparse(Path directory, byte[] start, long size) throws IOException {
        Path path = Files.write(directory.resolve("file"), start);
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(size);
        }
        return path;
    }
}
