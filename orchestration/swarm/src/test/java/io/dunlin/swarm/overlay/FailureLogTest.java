package io.dunlin.swarm.overlay;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FailureLogTest {
    private final List<String> log = new ArrayList<>();
    private final FailureLog troubles = new FailureLog(log::add);

    @Test
    void aRepeatedFailureIsLoggedOnceAndListedUntilItsActivitySucceeds() {
        for (int i = 0; i < 3; i++) {
            troubles.raise("cannot write", new IOException("disk full"));
            assertThat(troubles.all()).containsExactly("cannot write: disk full");
            troubles.clear("cannot write");
            assertThat(troubles.all()).isEmpty();
        }
        assertThat(log).containsExactly("cannot write: disk full");
    }

    @Test
    void anUnexpectedExceptionIsNamedWithItsTypeAndOrigin() {
        troubles.raise("cannot plan", new ArithmeticException("long overflow"));

        assertThat(log.getFirst()).contains("ArithmeticException: long overflow", "FailureLogTest.java");
    }

    @Test
    void replacingDropsTheFailuresThatAreOver() {
        troubles.replace(Map.of("a", "x", "b", "y"));
        troubles.replace(Map.of("b", "y"));

        assertThat(troubles.all()).containsExactly("b: y");
        assertThat(log).hasSize(2);
    }
}
