package io.dunlin.node.nat.probes;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.packet.path.PathMtus;
import io.dunlin.node.packet.path.StandIns;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PathSizesTest {
    private static final IpAddress HOST = IpAddress.parse("192.0.2.2");
    private static final IpAddress STAND_IN = StandInAddress.of("a");

    @Test
    void theStandInOfADepartedPeerIsForgotten() {
        var standIns = new StandIns();
        standIns.replace(Map.of(STAND_IN, new InetSocketAddress(HOST.toInetAddress(), 46_000)));
        var queried = new ArrayList<IpAddress>();
        PathProber.Routes routes = vtep -> {
            queried.add(vtep);
            return 1400;
        };
        var sizes = new PathSizes(1500, routes, new PathMtus(), standIns::describe, _ -> {});
        sizes.onPacketsTooBig(List.of(HOST, STAND_IN));
        sizes.found(STAND_IN, 1300);
        sizes.poll(standIns::isUnmapped);
        assertThat(sizes.mtuTo(STAND_IN)).isEqualTo(1300);

        standIns.replace(Map.of());
        queried.clear();
        sizes.poll(standIns::isUnmapped);

        assertThat(queried).containsExactly(HOST);
        assertThat(sizes.mtuTo(STAND_IN)).isEqualTo(1500);
        assertThat(sizes.mtuTo(HOST)).isEqualTo(1400);
    }
}
