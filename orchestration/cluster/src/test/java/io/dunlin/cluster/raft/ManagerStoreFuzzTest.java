package io.dunlin.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;

/**
 * Replaces one of a manager's three files with arbitrary bytes. The result must be reported as corrupt, or be a log
 * without gaps. The first byte selects the file. Records get valid checksums, because {@link JournalFuzzTest} covers
 * disk corruption.
 */
class ManagerStoreFuzzTest {
    private static final String[] NAMES = {Vote.FILE, StoredLog.LOG, StoredLog.SNAPSHOT};

    private static SimulatedDisk ofOneManager() throws IOException {
        var files = new SimulatedDisk(new Random(1));
        new ManagerStore(files, "s1", 0).bootstrap(new Peer("m1", 1), 3, 7, new byte[] {1, 2, 3});
        return files;
    }

    @FuzzTest
    void restoresAnyFile(byte[] input) throws IOException {
        if (input.length == 0) {
            return;
        }
        String name = NAMES[Math.floorMod(input[0], NAMES.length)];
        SimulatedDisk files = ofOneManager();
        files.replace(name, WriteAheadLog.record(Arrays.copyOfRange(input, 1, input.length)));
        try {
            assertThat(Vote.read(files)).isPresent();
            var log = new StoredLog(files);
            assertThat(log.end()).isEqualTo(files.size(StoredLog.LOG));
            assertThat(log.entriesAfter(0)).allMatch(entry -> entry.getIndex() == log.lastIndex());
        } catch (CorruptLogException e) {
            assertThat(e.getMessage()).contains("corrupt");
        }
    }
}
