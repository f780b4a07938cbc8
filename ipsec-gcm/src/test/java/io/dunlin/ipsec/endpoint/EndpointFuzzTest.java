package io.dunlin.ipsec.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;

/** Arbitrary datagrams, even from a holder of the secret, neither throw nor reach the application. */
class EndpointFuzzTest {
    @FuzzTest
    void deliversNothing(FuzzedDataProvider data) {
        var network = new SimulatedEndpoints(1);
        try (EndpointProtocol endpoint = network.start("a");
                var peer = new ControlCipher("b", SimulatedEndpoints.secret(), network.random)) {
            do {
                byte[] bytes = data.consumeBytes(data.consumeInt(0, 200));
                assertThat(endpoint.receive(bytes)).isNull();
                assertThat(endpoint.receive(peer.encrypt("a", bytes))).isNull();
                network.run(1);
            } while (data.remainingBytes() > 0);
        }
    }
}
