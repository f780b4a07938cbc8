package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restarts memberlist and Serf agents, which reuse their incarnations, once Dunlin only remembers their departure. */
@Timeout(120)
@Tag("slow")
@SuppressWarnings("try") // Closing an agent may be interrupted.
class RestartLiveTest {
    /** Purges a departed member in the next gossip round, and leaves nothing to periodic exchanges. */
    private static final Profile PROFILE =
            StragglerTest.with(JavaMember.profile(), Duration.ofMillis(1), Duration.ofDays(1));

    @ParameterizedTest
    @CsvSource({"left, true", "left, false", "failed, true", "failed, false"})
    void aRestartedMemberlistAgentJoins(String departure, boolean keepsAddress) throws Exception {
        try (var ours = JavaMember.start("ours", config -> config.profile(PROFILE))) {
            String port;
            try (var first = GoMember.start("other", "-join", ours.address())) {
                ours.await("joined other");
                first.awaitJoin("ours");
                port = keepsAddress ? first.address().substring("127.0.0.1:".length()) : "0";
                if (departure.equals("left")) {
                    first.command("leave");
                    ours.await("left other");
                }
            }
            awaitPurge(ours, departure);

            try (var _ = GoMember.start("other", "-port", port, "-meta", "again", "-join", ours.address())) {
                awaitSecondJoin(ours);
            }
        }
    }

    @Test
    void aRestartedSerfAgentJoins() throws Exception {
        try (var ours = JavaMember.start("ours", config -> config.profile(PROFILE))) {
            String address;
            try (var first = SerfMember.start("other", "-join=" + ours.address())) {
                ours.await("joined other");
                first.awaitLog("EventMemberJoin: ours");
                address = first.address();
                first.ask("leave");
            }
            awaitPurge(ours, "left");

            try (var second = SerfMember.start("other", "-bind=" + address, "-join=" + ours.address())) {
                awaitSecondJoin(ours);
                assertThat(second.log("[ERR]")).isEmpty();
            }
        }
    }

    /** The run ID passes a memberlist agent unharmed, and a listener without {@code restarted} sees an update. */
    @Test
    void aQuickRestartBesideAMemberlistAgentIsReported() throws Exception {
        try (var go = GoMember.start("go");
                var ours = JavaMember.start("ours", go)) {
            String address;
            long firstRun;
            try (var first = JavaMember.start("other", config -> config.join(ours.address()))) {
                address = first.address();
                firstRun = first.gossip().runId("other").orElseThrow();
                go.awaitJoin("other");
                ours.await("joined go");
                ours.await("joined other");
            }

            try (var second =
                    JavaMember.start("other", config -> config.listen(address).join(go.address()))) {
                ours.await("updated other ");

                assertThat(ours.gossip().runId("other"))
                        .isEqualTo(second.gossip().runId("other"))
                        .isNotEqualTo(OptionalLong.of(firstRun));
                assertThat(ours.gossip().runId("go")).isEmpty();
            }
        }
    }

    /** A purge has no event, and follows the departure within 100 ms. */
    private static void awaitPurge(JavaMember ours, String departure) throws InterruptedException {
        ours.await(departure + " other");
        long deadline = System.nanoTime() + Duration.ofSeconds(10).toNanos();
        while (ours.gossip().members().size() > 1) {
            assertThat(deadline - System.nanoTime())
                    .as("time left for the purge")
                    .isPositive();
            Thread.onSpinWait();
        }
    }

    private static void awaitSecondJoin(JavaMember ours) throws InterruptedException {
        ours.events()
                .await(
                        "second join",
                        Duration.ofSeconds(5),
                        _ -> ours.events().all("joined other"::equals).size() == 2);
    }
}
