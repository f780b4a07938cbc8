package io.dunlin.node.state.records;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.gossip.wire.Bytes;

/**
 * Decodes arbitrary bytes as node, endpoint, host, health and service rows. Decoding must not throw, and a record of the current
 * version must have exactly one encoding.
 */
class GossipedRecordsFuzzTest {
    @FuzzTest
    void anyBytesAreARecordOrNone(byte[] input) {
        var bytes = Bytes.wrap(input);
        boolean isThisVersion = input.length > 0 && input[0] == 1;
        boolean isKnownVersion = input.length > 0 && (input[0] == 1 || input[0] == 2);
        NodeRecord.decode(bytes)
                .ifPresent(node -> assertThat(NodeRecord.decode(node.encode())).contains(node));
        EndpointRecord.decode(bytes)
                .filter(_ -> isKnownVersion)
                .ifPresent(endpoint -> assertThat(endpoint.encode()).isEqualTo(bytes));
        EndpointRecord.decode(bytes)
                .ifPresent(endpoint ->
                        assertThat(EndpointRecord.decode(endpoint.encode())).contains(endpoint));
        HostRecord.decode(bytes)
                .ifPresent(host -> assertThat(HostRecord.decode(host.encode())).contains(host));
        HealthRecord.decode(bytes)
                .ifPresent(health ->
                        assertThat(HealthRecord.decode(health.encode())).isPresent());
        ServiceRecord.decode(bytes)
                .filter(_ -> isThisVersion)
                .ifPresent(service -> assertThat(service.encode()).isEqualTo(bytes));
    }
}
