package io.dunlin.cluster.manager;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;

/**
 * Parses arbitrary bytes as the backup file of "swarm restore". They must be rejected with a reason, or survive a round
 * trip.
 */
class BackupFuzzTest {
    @FuzzTest
    void readsAnyFile(byte[] file) {
        try {
            Backup backup = Backup.read(file);
            byte[] again = backup.toBytes(); // A backup of version 1 gains a checksum.
            assertThat(again.length - file.length).isIn(0, 32);
            assertThat(Backup.read(again).toBytes()).isEqualTo(again);
            assertThat(backup.state()).isNotNull();
            assertThat(backup.root()).isNotNull();
        } catch (IOException e) {
            assertThat(e.getMessage()).isNotBlank();
        }
    }
}
