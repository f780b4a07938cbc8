package io.dunlin.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that a replica which may have diverged says so, because MicroRaft only logs some of these failures. */
class ReplicatedStateTest {
    private final OutOfMemoryError shortage = new OutOfMemoryError("simulated by the test");
    private final ReplicatedState machine = new ReplicatedState((_, _) -> {}, new InternalErrors(() -> 0));

    @Test
    void aFailureToTakeASnapshotIsRemembered() {
        assertThatThrownBy(() -> machine.takeSnapshot(1, _ -> {
                    throw shortage;
                }))
                .isSameAs(shortage);
        assertThat(machine.failure()).containsSame(shortage);
    }

    @Test
    void aFailureToInstallASnapshotIsRemembered() {
        Throwable failure = catchThrowable(() -> machine.installSnapshot(1, List.of(new byte[0])));
        assertThat(machine.failure()).containsSame(failure);
        assertThat(machine.applied()).isZero();
    }
}
