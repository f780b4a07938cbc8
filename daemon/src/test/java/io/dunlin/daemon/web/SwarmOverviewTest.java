package io.dunlin.daemon.web;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.daemon.swarm.SwarmControl;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.MemorySwarm;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SwarmOverviewTest {
    @Test
    void omitsWhatMayHoldPasswords() throws IOException {
        try (var memory = MemorySwarm.start()) {
            Swarm swarm = memory.manager("host1").swarm();
            swarm.setLabels("host1", Map.of("word", "turnstone"));
            for (int i = 0; i < 2; i++) {
                swarm.createService(ServiceDefinition.of(ServiceSpec.named("api" + i))
                        .labels(Map.of("word", "turnstone"))
                        .tasks(TaskSpec.program("/bin/api", "turnstone").environment("WORD", "turnstone"))
                        .replicas(Replicas.of(3)));
            }

            SwarmOverview overview = SwarmOverview.of(new SwarmControl(swarm, () -> true), Instant.EPOCH);

            assertThat(overview.services()).hasSize(2);
            assertThat(overview.networks())
                    .extracting(SwarmOverview.Network::name)
                    .contains(overview.services().getFirst().network());
            assertThat(JsonMapper.builder().build().writeValueAsString(overview))
                    .contains("\"image\":\"/bin/api\"", "\"desired\":3,\"running\":0", "\"managerStatus\":\"leader\"")
                    .doesNotContain("turnstone");
        }
    }
}
