package io.dunlin.swarm.service.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceVersions;
import io.dunlin.cluster.state.ServiceVersions.Rollback;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.service.UpdateProgress;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RolloutsTest {
    private static final UpdateProgress ROLLBACK = UpdateProgress.begin(true, 2);

    private final ServiceEntry first = deploy(ServiceEntry.of("id", "network", "web"), "v1", 1);

    private static ServiceEntry deploy(ServiceEntry service, String run, int replicas) {
        return Rollouts.apply(service, ReplicasCodec.of(run, TaskSpec.IMAGE, Replicas.of(replicas)), 1);
    }

    @Test
    void anUpdateThatChangesNothingKeepsTheEntryWithItsUnknownKeys() {
        var settings = new TreeMap<>(first.settings());
        settings.put("tasks.later", "value");
        ServiceEntry stored = first.settings(settings);

        assertThat(Rollouts.apply(stored, new ParsedService(stored).desired(), 5))
                .isEqualTo(stored);
    }

    @Test
    void aRollbackRestoresTheCredentialsOfThePreviousImage() {
        ServiceEntry old = CredentialsCodec.with(first, "registry:1", false);
        ServiceEntry updated = CredentialsCodec.with(deploy(old, "v2", 1), "registry:2", false);

        ServiceEntry restored = Rollouts.rollBack(updated, ROLLBACK).orElseThrow();

        assertThat(CredentialsCodec.current(restored)).contains("registry:1");
        assertThat(CredentialsCodec.previous(restored)).contains("registry:2");
    }

    @Test
    void aFailedUpdateIsUndoneAsItAskedAndIsThenForgotten() {
        Map.of(Rollback.TASKS, 3, Rollback.DEFINITION, 1).forEach((kind, replicas) -> {
            ServiceEntry failed = ServiceVersions.remember(first, deploy(first, "v2", 3), kind);

            ServiceEntry restored = Rollouts.abandon(failed, ROLLBACK);

            assertThat(restored.run()).isEqualTo("v1");
            assertThat(new ParsedService(restored).desired().replicas().count()).isEqualTo(replicas);
            assertThat(ProgressCodec.update(restored)).contains(ROLLBACK);
            assertThat(Rollouts.revert(restored, ROLLBACK)).isEmpty();
        });
    }
}
