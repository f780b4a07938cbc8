package io.dunlin.agent.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class HeadroomTest {
    private static Optional<String> shortage(long container, long heap, long direct) {
        return new Headroom(container << 20, heap << 20, direct << 20).shortage();
    }

    @Test
    void eachLimitMustLeaveRoom() {
        assertThat(shortage(512, 320, 80)).isEmpty();
        assertThat(new Headroom(Long.MAX_VALUE, 80 << 20, 80 << 20).shortage()).isEmpty();
        assertThat(shortage(512, 384, 384).orElseThrow()).contains("limit of 512 MiB", "heap's 384 MiB");
        assertThat(shortage(1024, 512, 10).orElseThrow()).contains("limited to 10 MiB");
        assertThat(shortage(1024, 64, 64).orElseThrow()).contains("only 64 MiB");
    }
}
