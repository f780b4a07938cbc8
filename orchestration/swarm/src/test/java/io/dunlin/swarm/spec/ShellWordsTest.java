package io.dunlin.swarm.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ShellWordsTest {
    @Test
    void splitsAsAShellDoes() {
        assertThat(ShellWords.split("  --port 8080\t--name 'a b' \"it's\" c\\ d ''"))
                .containsExactly("--port", "8080", "--name", "a b", "it's", "c d", "");
        assertThat(ShellWords.split(" ")).isEmpty();
        assertThatThrownBy(() -> ShellWords.split("sh -c 'echo"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("unterminated quote");
    }
}
