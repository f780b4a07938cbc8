package io.dunlin.node.nat;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.nat.traversal.PathFinder.Report;
import io.dunlin.node.packet.routes.PeerRoute.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class SilentPathsTest {
    private final List<Consumer<Boolean>> pings = new ArrayList<>();
    private long now = SilentPaths.QUIET.toNanos();
    private final SilentPaths paths = new SilentPaths((_, _, result) -> pings.add(result), () -> now);

    private static Report answeredAt(Kind kind, long nanos) {
        return new Report("b", kind, null, null, null, 0, nanos, false);
    }

    @Test
    void onlyAQuietIndirectPathIsTestedAndOnlyOnceAtATime() {
        paths.onActive(answeredAt(Kind.DIRECT, 0));
        paths.onActive(answeredAt(Kind.RELAYED, 1));
        assertThat(pings).isEmpty();

        Report quiet = answeredAt(Kind.RELAYED, 0);
        paths.onActive(quiet);
        paths.onActive(quiet);
        assertThat(pings).hasSize(1);
        pings.getFirst().accept(true);
        assertThat(paths.isSilent(quiet)).isFalse();
    }

    @Test
    void aPathThatFailsTheTestIsSilentUntilItAnswersOrFallsIdle() {
        Report quiet = answeredAt(Kind.LINK, 0);
        paths.onActive(quiet);
        assertThat(paths.isSilent(quiet)).isFalse();
        pings.getFirst().accept(false);
        assertThat(paths.isSilent(quiet)).isTrue();

        assertThat(paths.isSilent(answeredAt(Kind.LINK, ++now))).isFalse();
        now += SilentPaths.MEMORY.toNanos();
        assertThat(paths.isSilent(quiet)).isFalse();
    }
}
