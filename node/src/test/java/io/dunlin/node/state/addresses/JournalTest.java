package io.dunlin.node.state.addresses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalTest {
    private final MemoryDisk disk = new MemoryDisk();
    private final Journal journal = new Journal(disk);

    private void put(String key, String value) throws IOException {
        journal.put(key, Bytes.utf8(value));
        journal.sync();
    }

    private static Map<String, Bytes> read(byte[] file) throws IOException {
        var copy = new Journal(new MemoryDisk());
        copy.load(file);
        return copy.entries();
    }

    @Test
    void aTornLastWriteIsIgnoredAndOverwritten() throws IOException {
        put("a", "1");
        int whole = disk.content.length;
        put("b", "2");
        for (int length = whole; length < disk.content.length; length++) {
            var torn = new MemoryDisk();
            torn.content = Arrays.copyOf(Arrays.copyOf(disk.content, length), length + length % 2 * 40);
            var restarted = new Journal(torn);
            restarted.load(torn.content);
            restarted.put("c", Bytes.utf8("3"));
            restarted.sync();
            assertThat(read(torn.content)).containsOnlyKeys("a", "c");
        }
    }

    @Test
    void aFlippedBitBeforeTheLastWriteIsRefused() throws IOException {
        put("a", "1");
        put("b", "2");
        int end = disk.content.length;
        put("a", "");
        for (int bit = 8 * (Journal.MAGIC.length + 1); bit < 8 * end; bit++) {
            byte[] damaged = disk.content.clone();
            damaged[bit / 8] ^= (byte) (1 << bit % 8);
            assertThatThrownBy(() -> read(damaged)).hasMessageContaining("corrupt");
        }
    }

    @Test
    void theFileStaysSmallAndAFailedWriteIsRepeated() throws IOException {
        for (int i = 0; i < 10_000; i++) {
            put("key", "value " + i);
            assertThat(disk.content.length).isLessThan(70_000);
        }
        disk.isFull = true;
        assertThatThrownBy(() -> put("other", "1")).isInstanceOf(IOException.class);
        disk.isFull = false;
        journal.sync();
        assertThat(read(disk.content)).isEqualTo(journal.entries()).hasSize(2);
    }

    @Test
    void aFileThatHasBeenDeletedIsWrittenAgain(@TempDir Path directory) throws IOException {
        var file = new StateFile(directory.resolve("pools"));
        var stored = new Journal(file);
        for (String key : List.of("a", "b", "c", "d")) {
            if (key.equals("c")) {
                Files.delete(directory.resolve("pools"));
            }
            stored.put(key, Bytes.utf8("1"));
            stored.sync();
        }
        assertThat(read(file.read().orElseThrow())).containsOnlyKeys("a", "b", "c", "d");
    }
}
