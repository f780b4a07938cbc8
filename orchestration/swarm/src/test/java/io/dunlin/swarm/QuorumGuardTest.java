package io.dunlin.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Role changes that would leave no reachable majority of managers are refused unless they are forced. */
class QuorumGuardTest {
    private final MemorySwarm nodes = MemorySwarm.start();
    private Swarm swarm;

    @BeforeEach
    void oneManager() throws IOException {
        swarm = nodes.manager("m1").swarm();
    }

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    @Test
    void aNodeThatIsDownDoesNotBecomeTheSecondManager() throws IOException {
        nodes.worker("w");
        nodes.cutOff("w");

        assertThatThrownBy(() -> swarm.setRole("w", SwarmRole.MANAGER))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("2 of 2 managers would be needed, and w cannot be reached");
        assertThat(swarm.member("w").role()).isEqualTo(SwarmRole.WORKER);
        assertThat(swarm.setRole("w", SwarmRole.MANAGER, true).role()).isEqualTo(SwarmRole.MANAGER);
    }

    @Test
    void theManagerThatIsDownHasToGoFirst() throws IOException {
        nodes.manager("m2");
        nodes.manager("m3");
        nodes.cutOff("m3");

        for (String healthy : new String[] {"m1", "m2"}) {
            assertThatThrownBy(() -> swarm.setRole(healthy, SwarmRole.WORKER)).hasMessageContaining("lose its quorum");
            assertThatThrownBy(() -> swarm.remove(healthy, false)).hasMessageContaining("lose its quorum");
        }
        assertThat(swarm.setRole("m3", SwarmRole.WORKER).role()).isEqualTo(SwarmRole.WORKER);
        assertThat(swarm.setRole("m2", SwarmRole.WORKER).role()).isEqualTo(SwarmRole.WORKER);
    }
}
