package io.dunlin.kubernetes.pairs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.vxlan.wire.IpAddress;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SessionLoopTest {
    private static final IpAddress OWN = IpAddress.parse("127.0.0.1");

    @Test
    void aHandshakeThatThrowsOrGetsNoThreadIsToldItsFailure() throws Exception {
        var shortage = new OutOfMemoryError("simulated by the test");
        var isAtLimit = new AtomicBoolean();
        var supervisor = new Supervisor(System::nanoTime, (_, _) -> {}, task -> {
            if (isAtLimit.get()) {
                throw shortage;
            }
            return Thread.ofPlatform().daemon().unstarted(task);
        });
        var path = (DataPath) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DataPath.class}, (_, _, _) -> Set.of());
        var workload = new Workload("id", "client", "shop", Map.of());
        var handshake = new SessionHandshake(
                workload, OWN, 1400, KeyRing.of("k".repeat(32).getBytes(UTF_8)), () -> 0, () -> 0);
        var table = new SessionTable(path, 0, () -> 0);
        var failures = new LinkedBlockingQueue<Throwable>();
        try (var listener = Pairings.listen(new InetSocketAddress(OWN.toInetAddress(), 0));
                var loop = new SessionLoop(
                        listener,
                        handshake,
                        table,
                        new PortGrants(new FakeKernel(), () -> 0),
                        path,
                        () -> 0,
                        supervisor)) {
            loop.start(() -> {});
            loop.spawn(
                    () -> {
                        throw shortage;
                    },
                    failures::add);
            assertThat(failures.take()).isSameAs(shortage);

            isAtLimit.set(true);
            loop.spawn(() -> {}, failures::add);
            assertThat(failures.take()).isSameAs(shortage);
        }
    }
}
