package io.dunlin.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that a log with missing entries is never accepted as complete. */
class StoredLogTest {
    private final SimulatedManagers managers = new SimulatedManagers(1, 1);
    private final SimulatedDisk disk = managers.host("m0").disk;
    private byte[] log;
    private long applied;

    @BeforeEach
    void writeASnapshotAndSomeEntries() {
        managers.initSwarm(0);
        for (int i = 0; disk.size(StoredLog.SNAPSHOT) == 0 || disk.size(StoredLog.LOG) < 300; i++) {
            managers.operator.ask(new Command.CreateNetwork(NetworkEntry.of("n" + i, "n" + i)), _ -> {});
            managers.until(managers.operator::isAnswered);
        }
        applied = managers.consensus("m0").applied();
        disk.sync();
        managers.host("m0").lose();
        log = disk.read(StoredLog.LOG).orElseThrow();
    }

    private void assertDamaged(String file) {
        assertThatThrownBy(() -> Consensus.verify(disk, 0))
                .isInstanceOfSatisfying(
                        CorruptLogException.class, e -> assertThat(e.file()).isEqualTo(file));
    }

    @Test
    void aLogThatIsCutAnywhereIsDamaged() throws IOException {
        for (int length = 0; length < log.length; length++) {
            disk.replace(StoredLog.LOG, Arrays.copyOf(log, length));
            assertDamaged(StoredLog.LOG);
        }
        disk.remove(StoredLog.LOG);
        assertDamaged(StoredLog.LOG);
    }

    @Test
    void aFlippedBitIsFoundInEveryFile() throws IOException {
        for (String file : new String[] {StoredLog.LOG, StoredLog.SNAPSHOT, Vote.FILE}) {
            byte[] whole = disk.read(file).orElseThrow();
            for (int at = 0; at < whole.length; at += 3) {
                byte[] flipped = whole.clone();
                flipped[at] ^= 1;
                disk.replace(file, flipped);
                assertDamaged(file);
            }
            disk.replace(file, whole);
        }
        Consensus.verify(disk, applied);
    }

    @Test
    void aMissingSnapshotOrVoteIsFound() throws IOException {
        byte[] vote = disk.read(Vote.FILE).orElseThrow();
        disk.remove(Vote.FILE);
        assertDamaged(Vote.FILE);
        disk.replace(Vote.FILE, vote);
        disk.remove(StoredLog.SNAPSHOT);
        assertDamaged(StoredLog.SNAPSHOT);
    }

    @Test
    void theFilesOfAVersionWithoutWatermarkAreCheckedAgainstWhatTheNodeHasSeen() throws IOException {
        disk.remove(Watermark.FILE);
        Consensus.verify(disk, applied);
        disk.replace(StoredLog.LOG, new byte[0]);
        assertThatThrownBy(() -> Consensus.verify(disk, applied))
                .hasMessageContaining("this node has already seen entry " + applied);
    }

    @Test
    void aTornEndIsCutOffWithoutFreeSpace() throws IOException {
        disk.append(StoredLog.LOG, Arrays.copyOf(log, 20));
        disk.isFull = true;
        managers.host("m0").start();
        managers.run(Duration.ofSeconds(1));
        assertThat(disk.read(StoredLog.LOG)).hasValue(log);
        assertThat(managers.consensus("m0").applied()).isEqualTo(applied);
    }
}
