package io.dunlin.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Programs still call these methods, although Dunlin itself does not. */
@SuppressWarnings("deprecation")
class DeprecatedMethodsTest {
    @Test
    void servicesAreCreatedAndPublishedWithoutADefinition() throws IOException {
        try (var memory = MemorySwarm.start()) {
            Swarm swarm = memory.manager("host1").swarm();
            swarm.createNetwork(SwarmNetworkSpec.named("backend"));
            TaskSpec tasks = TaskSpec.image("nginx");

            var web = swarm.createService("backend", ServiceSpec.named("web"), PublishedPort.parse("8080:80"));
            var job = swarm.createService("backend", ServiceSpec.named("job"), List.of(), tasks, Replicas.of(3));

            assertThat(web.published()).isEqualTo(PublishedPort.parse("8080:80"));
            assertThat(job.definition().replicas().count()).isEqualTo(3);
            assertThat(swarm.publish("backend", "web", List.of()).published()).isEmpty();
        }
    }

    @Test
    void singleOptionsOfANodeAddUp() {
        LinkOptions links = LinkOptions.DEFAULT.noProxy();
        NodeOptions options = SwarmConfig.temporary(NodeConfig.named("a").dataPath("127.0.0.1"))
                .drainTimeout(Duration.ofSeconds(7))
                .links(links)
                .options();

        assertThat(options.drainTimeout()).isEqualTo(Duration.ofSeconds(7));
        assertThat(options.links()).isEqualTo(links);
    }

    @Test
    void anExchangeIsAViewOfTheUpdatePolicy() {
        var exchange = new Replicas.Exchange(2, Duration.ofSeconds(5), true, true);
        Replicas replicas = Replicas.of(1).exchange(exchange);

        assertThat(replicas.exchange()).isEqualTo(exchange);
        assertThat(replicas.update())
                .isEqualTo(UpdatePolicy.DEFAULT
                        .parallelism(2)
                        .delay(Duration.ofSeconds(5))
                        .startFirst(true)
                        .failureAction(UpdatePolicy.FailureAction.ROLLBACK));
    }
}
