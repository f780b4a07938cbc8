package io.dunlin.swarm.service.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceKeys;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskSpec;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests how the user of a program is stored. */
class ProgramUserTest {
    private static final TaskSpec PROGRAM = TaskSpec.program("id");

    private static String stored(TaskSpec spec) {
        return TaskCodec.of(spec, Replicas.of(1)).run();
    }

    @Test
    void theDefaultUserIsSpelledOutForEarlierVersionsButDiffersFromANamedOne() {
        assertThat(stored(PROGRAM)).contains("\"user\":[\"nobody\"]");
        assertThat(TaskCodec.read(stored(PROGRAM))).isEqualTo(PROGRAM);
        assertThat(TaskCodec.read(stored(PROGRAM.user("nobody")))).isEqualTo(PROGRAM.user("nobody"));
        // Version 0.7.0 keeps the mark when it changes the user.
        assertThat(TaskCodec.read(stored(PROGRAM).replace("nobody", "www"))).isEqualTo(PROGRAM.user("www"));
        assertThat(stored(TaskSpec.image("nginx"))).doesNotContain("nobody");
    }

    @Test
    void aProgramThatWasStoredWithoutAUserKeepsRootAndItsTasks() {
        String earlier = stored(PROGRAM.user("root")).replace(",\"user\":[\"root\"]", "");
        ServiceEntry service =
                ServiceEntry.of("s", "n", "db").settings(new TreeMap<>(Map.of(ServiceKeys.RUN, earlier)));

        assertThat(earlier).doesNotContain("user");
        assertThat(TaskCodec.readAssigned(earlier)).isEqualTo(PROGRAM.user("root"));
        assertThat(TaskCodec.update(service, TaskCodec.read(earlier), Replicas.of(2), false)
                        .run())
                .isEqualTo(earlier);
    }
}
