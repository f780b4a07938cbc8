package io.dunlin.cluster.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.bytes.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueryResponderTest {
    private final List<byte[]> replies = new ArrayList<>();
    private final QueryResponder responder = new QueryResponder(Runnable::run, replies::add);
    private final List<Byte> handled = new ArrayList<>();

    private static byte[] query(int id) {
        return new ByteWriter().int64(id).byteArray(new byte[] {(byte) id}).toBytes();
    }

    @Test
    void aQueryIsHandledAgainOnlyAfterItsReplyHasBeenSent() {
        responder.setHandler(request -> {
            handled.add(request[0]);
            if (handled.size() == 1) { // These arrive while the first query is being handled.
                responder.accept(query(1));
                responder.accept(query(2));
            }
            return request;
        });

        responder.accept(query(1));
        assertThat(handled).containsExactly((byte) 1, (byte) 2);

        responder.accept(query(1)); // The reply was lost.
        assertThat(replies).hasSize(3);
    }
}
