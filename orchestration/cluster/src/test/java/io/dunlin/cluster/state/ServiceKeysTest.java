package io.dunlin.cluster.state;

import static io.dunlin.cluster.state.ServiceKeys.Trait.BOOKKEEPING;
import static io.dunlin.cluster.state.ServiceKeys.Trait.EXTENDED;
import static io.dunlin.cluster.state.ServiceKeys.Trait.SENT_TO_NODES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.state.ServiceKeys.Trait;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ServiceKeysTest {
    private static final ServiceEntry EMPTY = ServiceEntry.of("id", "network", "web");

    /** Checks that a key can be declared with the traits, and that the state machine treats it accordingly. */
    private static void assertTraits(String key, Trait... traits) {
        assertThat(ServiceKeys.declare(key, traits)).isEqualTo(key);
        ServiceEntry service = EMPTY.settings(new TreeMap<>(Map.of(key, "value")));
        Map<Trait, Boolean> observed = Map.of(
                SENT_TO_NODES,
                service.withoutTasks().settings().containsKey(key),
                BOOKKEEPING,
                !ServiceVersions.differ(EMPTY, service),
                EXTENDED,
                ServiceEntry.minLevel(service.settings()) == ClusterState.EXTENDED_LEVEL);
        assertThat(observed.keySet()).as(key).filteredOn(observed::get).containsExactlyInAnyOrder(traits);
    }

    @Test
    void theKeysOfTheStateMachineHaveTheirReleasedTraits() {
        assertTraits(ServiceKeys.RUN);
        assertTraits(ServiceKeys.KIND);
        assertTraits(ServiceKeys.PREVIOUS_RUN, BOOKKEEPING);
        assertTraits(ServiceKeys.JOB, SENT_TO_NODES, EXTENDED);
        assertTraits(ServiceKeys.CREDENTIALS, SENT_TO_NODES, BOOKKEEPING, EXTENDED);
        assertTraits(ServiceKeys.ALLOW_FROM, SENT_TO_NODES, EXTENDED);
        assertTraits(ServiceKeys.ALLOW_MODE, SENT_TO_NODES);
    }

    @Test
    void theKeysOfLaterVersionsAreClassifiedByTheirPrefixes() {
        assertTraits("later", SENT_TO_NODES);
        assertTraits("tasks.later");
        assertTraits("tasks.v7.later", EXTENDED);
        assertTraits("renewal.later");
        assertTraits("renewal.progress.later", BOOKKEEPING);
        assertTraits("before.later", BOOKKEEPING);
    }

    @Test
    void aKeyWhoseSpellingContradictsItsDeclarationIsRejected() {
        assertThatThrownBy(() -> ServiceKeys.declare("runtime", SENT_TO_NODES))
                .hasMessageContaining("runtime gives it the traits []");
        assertThatThrownBy(() -> ServiceKeys.declare("password"))
                .hasMessageContaining("password gives it the traits [SENT_TO_NODES]");
    }
}
