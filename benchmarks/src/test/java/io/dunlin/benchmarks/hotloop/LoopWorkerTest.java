package io.dunlin.benchmarks.hotloop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.ipsec.aead.AeadEngines;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LoopWorkerTest {
    @ParameterizedTest
    @EnumSource
    void everyPacketPassesEveryStageOnAnEstablishedConnection(Traffic traffic) throws IOException {
        for (Stages stages : Stages.values()) {
            var node = new LoopNode(stages, Scale.ONE_BATCH, AeadEngines.load("jdk"));
            try (var worker = new LoopWorker(node, 0, traffic)) {
                for (int batch = 0; batch < 2; batch++) {
                    worker.send();
                    worker.prepareReplies();
                    worker.receive();
                }
                worker.verify();
                assertThat(node.services.flows().settled()).isEqualTo(stages.hasVirtualIp() ? traffic.connections : 0);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PEERS_1000", "RULES_FLOWS_100K"})
    void everyPacketPassesOnALargeNode(Scale scale) throws IOException {
        var node = new LoopNode(Stages.VXLAN_VIP_ESP, scale, AeadEngines.load("jdk"));
        try (var worker = new LoopWorker(node, 0, Traffic.BYTES_64)) {
            for (int batch = 0; batch < 50; batch++) {
                worker.prepareRequests();
                worker.send();
                worker.prepareReplies();
                worker.receive();
            }
            worker.verify();
            assertThat(node.services.flows().settled()).isEqualTo(scale.flows(Traffic.BYTES_64));
        }
    }

    @Test
    void aLoopThatDropsItsPacketsIsRejected() throws IOException {
        var node = new LoopNode(Stages.VXLAN_VIP_ESP, Scale.ONE_BATCH, AeadEngines.load("jdk"));
        try (var worker = new LoopWorker(node, 0, Traffic.BYTES_64)) {
            worker.prepareReplies();
            worker.receive();
            worker.receive();

            assertThatThrownBy(worker::verify).hasMessageContaining("replays");
        }
    }
}
