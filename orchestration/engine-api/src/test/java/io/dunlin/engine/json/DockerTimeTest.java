package io.dunlin.engine.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class DockerTimeTest {
    @Test
    void formatsAsGoDoes() {
        assertThat(DockerTime.format(Instant.EPOCH)).isEqualTo("1970-01-01T00:00:00Z");
        assertThat(DockerTime.format(Instant.ofEpochMilli(120))).isEqualTo("1970-01-01T00:00:00.12Z");
        assertThat(DockerTime.formatFixed(Instant.ofEpochMilli(120))).isEqualTo("1970-01-01T00:00:00.120000000Z");
    }

    @Test
    void parsesUnixSeconds() {
        assertThat(DockerTime.parseUnix("7")).isEqualTo(Instant.ofEpochSecond(7));
        assertThat(DockerTime.parseUnix("7.05")).isEqualTo(Instant.ofEpochMilli(7050));
        assertThatThrownBy(() -> DockerTime.parseUnix("10m")).isInstanceOf(IllegalArgumentException.class);
    }
}
