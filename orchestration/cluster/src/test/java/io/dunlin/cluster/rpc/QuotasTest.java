package io.dunlin.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class QuotasTest {
    private static final int LARGEST = Quotas.MAX_WORKER_FRAME;

    private final Quotas quotas = new Quotas(Duration.ZERO);
    private final List<String> closed = new ArrayList<>();

    private Quotas.Permit call(String node, int length) throws IOException {
        Quotas.Permit ticket = quotas.admit(new RpcServer.Client(node, node.startsWith("m")), () -> closed.add(node));
        ticket.beginCall(length);
        return ticket;
    }

    @Test
    void oneWorkerCannotTakeTheMemoryOfOthers() throws IOException {
        Quotas.Permit first = call("w1", LARGEST);
        call("w1", LARGEST);
        assertThatThrownBy(() -> call("w1", LARGEST)).hasMessageContaining("timed out waiting for memory quota");
        call("w2", LARGEST);
        first.close();
        call("w1", LARGEST);
    }

    @Test
    void allWorkersTogetherLeaveRoomForManagersAndSmallCalls() throws IOException {
        for (int i = 0; i < Quotas.BYTES_OF_ALL_WORKERS / LARGEST; i++) {
            call("w" + i, LARGEST);
        }
        assertThatThrownBy(() -> call("w", LARGEST)).hasMessageContaining("timed out waiting for memory quota");
        call("w", Quotas.SMALL_FRAME);
        call("m1", Link.MAX_FRAME_BYTES);
        assertThatThrownBy(() -> call("m2", LARGEST)).hasMessageContaining("timed out waiting for memory quota");
    }

    @Test
    void aNodeAtItsLimitReplacesOnlyItsOwnIdleConnection() throws IOException {
        call("w2", 1).endCall();
        Quotas.Permit first = call("w1", 1);
        for (int i = 1; i < Quotas.MAX_CONNECTIONS_PER_WORKER; i++) {
            call("w1", 1);
        }
        assertThatThrownBy(() -> call("w1", 1)).hasMessageContaining("64 calls in progress");
        first.endCall();
        call("w1", 1);
        assertThat(closed).containsExactly("w1");
    }

    @Test
    void everyNodeKeepsTwoConnectionsWhenTheSharedOnesAreTaken() throws IOException {
        var last = new ArrayList<Quotas.Permit>();
        for (int i = 0; i < Quotas.MAX_SHARED_CONNECTIONS; i++) {
            call("w" + i, 1);
            call("w" + i, 1);
            last.add(call("w" + i, 1));
        }
        call("w", 1);
        call("w", 1);
        assertThatThrownBy(() -> call("w", 1)).hasMessageContaining("2 calls in progress");
        last.getFirst().close();
        call("w", 1);
    }
}
