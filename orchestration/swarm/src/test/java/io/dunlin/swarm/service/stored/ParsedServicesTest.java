package io.dunlin.swarm.service.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceKeys;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.TaskSpec;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ParsedServicesTest {
    private final ParsedServices parsed = new ParsedServices();

    private static ServiceEntry service(String id, Map<String, String> settings) {
        var all = new TreeMap<>(settings);
        all.putIfAbsent(ServiceKeys.RUN, "{\"command\":[\"api\"],\"kind\":[\"program\"]}");
        return ServiceEntry.of(id, "network", "web").settings(all);
    }

    @Test
    void aServiceIsParsedAgainOnlyAfterItHasChanged() {
        ParsedService first = parsed.get(service("s", Map.of("tasks.replicas", "2")));
        ParsedService equal = parsed.get(service("s", Map.of("tasks.replicas", "2")));
        ParsedService scaled = parsed.get(service("s", Map.of("tasks.replicas", "3")));

        assertThat(equal.desired()).isSameAs(first.desired());
        assertThat(equal.definition()).isSameAs(first.definition());
        assertThat(scaled.definition().replicas().count()).isEqualTo(3);
    }

    @Test
    void removedServicesAreForgotten() {
        List<ServiceEntry> entries = List.of(service("a", Map.of()), service("b", Map.of()), service("c", Map.of()));
        List<ParsedService> before = parsed.all(entries);

        assertThat(parsed.all(entries.subList(0, 2))).isEqualTo(before.subList(0, 2));
        assertThat(parsed.get(entries.getLast())).isNotSameAs(before.getLast());
    }

    @Test
    void eachPartFailsSeparately() {
        ParsedService unscheduled = parsed.get(service("a", Map.of("tasks.replicas", "2", "tasks.spread", "rack")));
        assertThatThrownBy(unscheduled::desired).hasMessageContaining("rack");
        assertThat(unscheduled.failure().orElseThrow()).hasMessageContaining("rack");
        assertThat(unscheduled.definition().replicas().count()).isEqualTo(2);
        assertThat(unscheduled.definition().tasks())
                .contains(TaskSpec.program("api").user("root"));
        assertThat(unscheduled.spec(unscheduled.entry().attachments().getFirst()))
                .isEqualTo(ServiceSpec.named("web"));

        ParsedService garbled = parsed.get(
                service("b", Map.of("spec", "{", ServiceKeys.RUN, "later", ServiceKeys.ALLOW_FROM, "zone=eu")));
        assertThat(garbled.desired().run()).isEqualTo("later");
        assertThat(garbled.definition().tasks()).contains(ParsedService.UNREADABLE_TASK);
        assertThat(garbled.definition().policy().isOpen()).isFalse();
        assertThat(parsed.task("later")).isEmpty();
    }
}
