package io.dunlin.agent.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class HeadroomTest {
    private static Optional<String> shortage(long container, long heap) {
        return new Headroom(container << 20, heap << 20).shortage();
    }

    @Test
    void eachLimitMustLeaveRoom() {
        assertThat(shortage(512, 320)).isEmpty();
        assertThat(new Headroom(Long.MAX_VALUE, 80 << 20).shortage()).isEmpty();
        assertThat(shortage(512, 384).orElseThrow()).contains("limit of 512 MiB", "heap's 384 MiB");
        assertThat(shortage(1024, 64).orElseThrow()).contains("only 64 MiB");
    }
}
