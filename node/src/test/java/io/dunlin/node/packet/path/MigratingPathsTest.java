package io.dunlin.node.packet.path;

import static io.dunlin.node.packet.path.TwoNodes.ENCRYPTED_MTU;
import static io.dunlin.node.packet.path.TwoNodes.VNI;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.DropReason;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that two nodes exchange packets in every combination of stages that a migration to encryption goes through. */
class MigratingPathsTest {
    private final TwoNodes nodes = TwoNodes.encrypted();

    enum Stage {
        RELEASED,
        UPGRADED_ALONE,
        UPGRADED_WITH_PEER,
        MIGRATED;

        void apply(PathFixture node) {
            var _ = switch (this) {
                case RELEASED -> node.network(VNI, 1450);
                case UPGRADED_ALONE -> node.network(VNI, ENCRYPTED_MTU, true, Optional.of((_, _) -> false));
                case UPGRADED_WITH_PEER -> node.network(VNI, ENCRYPTED_MTU, true, Optional.of((_, _) -> true));
                case MIGRATED -> node.network(VNI, ENCRYPTED_MTU, true);
            };
        }
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    @ParameterizedTest
    @CsvSource({
        "RELEASED, UPGRADED_ALONE, 0",
        "UPGRADED_ALONE, UPGRADED_WITH_PEER, 1",
        "UPGRADED_WITH_PEER, UPGRADED_WITH_PEER, 2",
        "UPGRADED_WITH_PEER, MIGRATED, 2"
    })
    void packetsPassBothWays(Stage west, Stage east, int encrypted) {
        west.apply(nodes.west);
        east.apply(nodes.east);

        nodes.west.send("web", VNI, TwoNodes.ipv4().bytes());
        nodes.east.receive();
        nodes.east.send("db", VNI, TwoNodes.back().bytes());
        nodes.west.receive();

        assertThat(nodes.east.arrived("db")).hasSize(1);
        assertThat(nodes.west.arrived("web")).hasSize(1);
        assertThat(nodes.west.count(Counter.ESP_SEALED) + nodes.east.count(Counter.ESP_SEALED))
                .isEqualTo(encrypted);
    }

    @Test
    void theMigrationEndsTheAcceptanceOfPlainVxlan() {
        Stage.UPGRADED_WITH_PEER.apply(nodes.west);
        nodes.westReceives(TwoNodes.datagram(VNI));
        assertThat(nodes.west.arrived("web")).hasSize(1);

        Stage.MIGRATED.apply(nodes.west);
        nodes.westReceives(TwoNodes.datagram(VNI));
        nodes.assertWestDropped(DropReason.NOT_ENCRYPTED);
    }
}
