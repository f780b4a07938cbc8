package io.dunlin.cluster.manager;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;

/** Any bytes as the file of "swarm restore": refused with a reason, or a backup that is written the same again. */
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
