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
            var node = new LoopNode(stages, AeadEngines.load("jdk"));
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

    @Test
    void aLoopThatDropsItsPacketsIsRejected() throws IOException {
        var node = new LoopNode(Stages.VXLAN_VIP_ESP, AeadEngines.load("jdk"));
        try (var worker = new LoopWorker(node, 0, Traffic.BYTES_64)) {
            worker.prepareReplies();
            worker.receive();
            worker.receive();

            assertThatThrownBy(worker::verify).hasMessageContaining("replays");
        }
    }
}
