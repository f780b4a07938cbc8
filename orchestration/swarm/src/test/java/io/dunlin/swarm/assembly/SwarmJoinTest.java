package io.dunlin.swarm.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RejectionCode;
import java.net.ConnectException;
import org.junit.jupiter.api.Test;

class SwarmJoinTest {
    @Test
    void aSwarmWithoutAQuorumHasNotRejectedTheNode() {
        assertThat(SwarmJoin.isRejection(new RejectedException("a valid join token is necessary")))
                .isTrue();
        assertThat(SwarmJoin.isRejection(
                        new RejectedException(RejectionCode.OUTAGE, "no quorum: 2 of 3 managers are needed")))
                .isFalse();
        assertThat(SwarmJoin.isRejection(new RejectedException(
                        RejectionCode.OUTAGE, "this manager is stopped, because its disk is full")))
                .isFalse();
        assertThat(SwarmJoin.isRejection(new ConnectException("Connection refused")))
                .isFalse();
    }
}
