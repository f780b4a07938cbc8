package io.dunlin.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;

/** Parses arbitrary text as a task specification. The state machine does so too, so no text may cause an exception. */
class EncodedTaskSpecFuzzTest {
    @FuzzTest
    void readsAnyText(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        EncodedTaskSpec spec = EncodedTaskSpec.of(text);
        assertThat(text).endsWith(spec.forNodes());
        int level = EncodedTaskSpec.minLevel(text);
        assertThat(spec.level()).isEqualTo(level >= ClusterState.EXTENDED_LEVEL ? level : 0);
    }
}
