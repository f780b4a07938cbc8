package io.dunlin.node.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.Backend;
import io.dunlin.lb.Service;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.edge.mesh.Target;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ReplyPathsTest {
    private static final IpAddress CLIENT = IpAddress.parse("203.0.113.10");
    private static final Target VIP = new Target(IpAddress.parse("10.0.0.2"), 80);
    private static final ReplyPath HAS_CLIENT = new ReplyPath(true, List.of(CLIENT));

    private final List<Consumer<ReplyPath>> asked = new ArrayList<>();
    private long now;
    private final ReplyPaths paths =
            new ReplyPaths(() -> Optional.of(service()), (_, _, onReport) -> asked.add(onReport), () -> now);

    private static Service service() {
        ServiceSpec spec = ServiceSpec.named("web");
        return new Service(
                new Vni(1),
                spec.name(),
                spec.mode(),
                List.of(VIP.address()),
                spec.ports(),
                spec.strategy(),
                false,
                spec.timeouts(),
                List.of(backend("a", "10.0.0.3"), backend("b", "10.0.0.4")));
    }

    private static Backend backend(String name, String address) {
        return new Backend(name, List.of(IpAddress.parse(address)), name, 1, Backend.State.HEALTHY, 0);
    }

    @Test
    void aSilentNodeProvesNothingAndIsAskedOncePerLifetime() {
        for (int i = 0; i < 60; i++) {
            assertThat(paths.needsSourceNat(CLIENT, VIP)).isFalse();
            now += ReplyPaths.LIFETIME.toNanos() / 10;
        }
        assertThat(asked).hasSize(2 * 6);
    }

    @Test
    void onlyAClientThatNoBackendOfItsTargetCanAnswerLosesItsAddress() {
        assertThat(paths.needsSourceNat(CLIENT, VIP)).isFalse();
        asked.getFirst().accept(HAS_CLIENT);
        assertThat(paths.needsSourceNat(CLIENT, VIP)).isFalse();
        assertThat(paths.needsSourceNat(CLIENT, new Target(IpAddress.parse("10.0.0.3"), 80)))
                .isTrue();

        asked.getLast().accept(ReplyPath.UNREPORTED);
        assertThat(paths.needsSourceNat(CLIENT, VIP)).isTrue();
        assertThat(paths.needsSourceNat(IpAddress.parse("203.0.113.11"), VIP)).isFalse();
    }

    @Test
    void aReportMayGrowButNotBeTruncated() {
        byte[] bytes = {1, 1, 4, (byte) 203, 0, 113, 10};
        assertThat(HAS_CLIENT.encode().array()).isEqualTo(bytes);
        for (int length = 0; length < bytes.length + 2; length++) {
            assertThat(ReplyPath.decode(Bytes.wrap(Arrays.copyOf(bytes, length))))
                    .isEqualTo(length < bytes.length ? Optional.empty() : Optional.of(HAS_CLIENT));
        }
    }
}
