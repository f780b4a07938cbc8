package io.dunlin.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.cluster.bytes.MalformedBytesException;

/**
 * Parses arbitrary bytes as a cluster state, as received in snapshots and backups. They must be rejected as malformed,
 * or survive a round trip.
 */
class ClusterStateFuzzTest {
    @FuzzTest
    void readsAnyBytes(byte[] bytes) {
        try {
            byte[] written = ClusterState.read(bytes).toBytes();
            assertThat(written).hasSizeLessThanOrEqualTo(bytes.length);
            assertThat(ClusterState.read(written).toBytes()).isEqualTo(written);
        } catch (MalformedBytesException e) {
            assertThat(e.getMessage()).isNotBlank();
        }
    }
}
