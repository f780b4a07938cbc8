package io.dunlin.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;

/**
 * Parses arbitrary bytes as a write-ahead log. They must be reported as corrupt, or yield records that re-encode to a
 * prefix of the file.
 */
class JournalFuzzTest {
    @FuzzTest
    void readsAnyFile(byte[] file) {
        try {
            var again = new ByteArrayOutputStream();
            var disk = new SimulatedDisk(new Random(1));
            disk.replace("log", file);
            new WriteAheadLog(disk, "log").scan((_, record) -> again.writeBytes(WriteAheadLog.record(record)));
            assertThat(again.toByteArray()).isEqualTo(Arrays.copyOf(file, again.size()));
        } catch (CorruptLogException e) {
            assertThat(e).hasMessageStartingWith("log is corrupt at byte ");
        } catch (IOException e) {
            throw new AssertionError("only damage is to be told of a file in memory", e);
        }
    }
}
