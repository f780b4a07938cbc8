package io.dunlin.cluster.raft;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests manager files with valid checksums but content that this version cannot interpret. */
class ManagerStoreTest {
    @Test
    void anUnreadableRaftIdentityIsDamage() throws Exception {
        var files = new SimulatedDisk(new Random(1));
        files.replace(Vote.FILE, WriteAheadLog.record(new byte[] {0, 0, 0, 1, 's', 0, 0, 0}));
        assertThatThrownBy(() -> Consensus.identity(files)).isInstanceOf(CorruptLogException.class);
    }

    @Test
    void aFailedWriteIsRememberedAndNoOtherFollowsIt() {
        var files = new SimulatedDisk(new Random(1));
        var store = new ManagerStore(files, "s1", 0);
        files.isFull = true;
        assertThatThrownBy(() -> store.bootstrap(new Peer("m1", 1), 3, 7, new byte[] {1}))
                .hasMessage("No space left on device");
        files.isFull = false;
        assertThatThrownBy(store::flush).hasMessage("an earlier write has failed");
    }

    @Test
    void aSnapshotWithoutPartsIsDamage() throws Exception {
        var files = new SimulatedDisk(new Random(1));
        new ManagerStore(files, "s1", 0).bootstrap(new Peer("m1", 1), 3, 7, new byte[] {1});
        files.replace(StoredLog.SNAPSHOT, WriteAheadLog.record(new byte[Integer.BYTES]));
        assertThatThrownBy(() -> new StoredLog(files)).isInstanceOf(CorruptLogException.class);
    }
}
