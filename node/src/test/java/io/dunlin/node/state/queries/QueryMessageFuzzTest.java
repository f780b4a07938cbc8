package io.dunlin.node.state.queries;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.gossip.wire.Bytes;

class QueryMessageFuzzTest {
    @FuzzTest
    void whatIsAcceptedEncodesToTheSameBytes(byte[] rest) {
        var bytes = new byte[3 + rest.length];
        bytes[0] = 'd';
        bytes[1] = 'q';
        bytes[2] = 1;
        System.arraycopy(rest, 0, bytes, 3, rest.length);

        QueryMessage.decode(Bytes.wrap(bytes))
                .ifPresent(message -> assertThat(message.encode().array()).isEqualTo(bytes));
    }
}
