package io.dunlin.node.edge.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.background.Limits;
import io.dunlin.testkit.ThreadShortage;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class PingsTest {
    private final Pings pings = new Pings((_, request) -> request);
    private final GatewayClient client =
            new GatewayClient(new GatewayLimits(Limits.unreported()), IpAddress.parse("10.0.0.2"));

    private CompletableFuture<Object> ping() {
        var reply = new CompletableFuture<Object>();
        pings.forward(client, IpAddress.parse("10.0.0.2"), IpAddress.parse("192.0.2.1"), new byte[8], reply::complete);
        return reply;
    }

    @Test
    void aPingThatGetsNoThreadReturnsItsPermit() throws Exception {
        int permits = client.pings().availablePermits();
        try (var shortage = new ThreadShortage()) {
            shortage.begin();
            assertThatThrownBy(this::ping).isInstanceOf(OutOfMemoryError.class);
        }
        assertThat(client.pings().availablePermits()).isEqualTo(permits);
        assertThat(ping().get()).isNotNull();
    }
}
