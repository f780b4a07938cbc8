package io.dunlin.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.bytes.MalformedBytesException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests serialized states that no manager would write. */
class StateBytesTest {
    @Test
    void nodesOutOfOrderAreMalformed() throws IOException {
        try (var input = StateBytesTest.class.getResourceAsStream(
                "ClusterStateFuzzTestInputs/readsAnyBytes/nodes-out-of-order")) {
            assertThat(input).isNotNull();
            byte[] bytes = input.readAllBytes();
            assertThatThrownBy(() -> ClusterState.read(bytes)).isInstanceOf(MalformedBytesException.class);
        }
    }
}
