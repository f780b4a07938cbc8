package io.dunlin.node.state.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PeerClaimsTest {
    @Test
    void theCountsFollowAdditionsReplacementsAndRemovals() {
        var random = new Random(1);
        var claims = new PeerClaims();
        var joined = new Vni(4096);
        for (int step = 0; step < 1000; step++) {
            String key = "row" + random.nextInt(8);
            var endpoint =
                    new EndpointRecord(new Vni(4096 + random.nextInt(3)), 0, List.of(IpAddress.parse("10.0.0.2")));
            Claim before = claims.get(key);
            Claim next = random.nextBoolean() ? new Claim(false, 1, "peer", key, endpoint) : null;

            assertThat(claims.replace(key, next)).isSameAs(before);
            assertThat(claims.get(key)).isSameAs(next);
            assertThat(claims.values())
                    .filteredOn(claim -> joined.equals(claim.endpoint().vni()))
                    .hasSize(claims.countIn(joined));
        }
    }
}
