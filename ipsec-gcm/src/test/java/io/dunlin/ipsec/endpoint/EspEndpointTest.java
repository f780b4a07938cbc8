package io.dunlin.ipsec.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EspEndpointTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final byte[] secret = SimulatedEndpoints.secret();
    private final Map<String, EspEndpoint> endpoints = new ConcurrentHashMap<>();
    private final List<EspEndpoint.Message> received = new CopyOnWriteArrayList<>();

    private void deliver(String peer, byte[] datagram) throws IOException {
        EspEndpoint endpoint = endpoints.get(peer);
        if (endpoint == null || datagram.length > 65_507) {
            throw new IOException("cannot send to " + peer);
        }
        endpoint.receive(datagram).ifPresent(received::add);
    }

    private EspEndpoint start(String name) {
        var endpoint = EspEndpoint.start(name, secret, this::deliver);
        endpoints.put(name, endpoint);
        endpoint.setPeers(List.of("a", "b"));
        return endpoint;
    }

    @AfterEach
    void close() {
        endpoints.values().forEach(EspEndpoint::close);
    }

    @Test
    void deliversPayloadsUpToTheLimitThroughATransportThatCallsBack() throws Exception {
        EspEndpoint a = start("a");
        start("b");
        Arrays.fill(secret, (byte) 0);
        a.awaitKey("b", TIMEOUT);
        a.send("b", new byte[0]);
        a.send("b", new byte[EspEndpoint.MAX_PAYLOAD]);
        assertThat(received)
                .extracting(each -> each.peer() + each.payload().length)
                .containsExactly("a0", "a65470");
        assertThatThrownBy(() -> a.send("b", new byte[65_471])).hasMessageContaining("expected at most 65470");
    }

    @Test
    void saysWhyThereIsNoKey() throws Exception {
        var sent = new CountDownLatch(1);
        try (var a = EspEndpoint.start("a", secret, (peer, _) -> {
            if (peer.equals("b")) {
                throw new IOException("no route");
            }
            sent.countDown();
        })) {
            a.setPeers(List.of("b", "c"));
            sent.await(); // Peers are served in the order of their names.
            assertThatThrownBy(() -> a.send("b", new byte[1])).hasRootCauseMessage("no route");
            assertThatThrownBy(() -> a.send("B", new byte[1])).hasMessageContaining("unknown peer \"B\"");
            assertThatThrownBy(() -> a.awaitKey("c", Duration.ZERO)).hasMessageContaining("has the same secret");
        }
    }

    @Test
    void aTransportThatBlocksForOnePeerDelaysNoMessageToAnother() throws Exception {
        var blocked = new CountDownLatch(1);
        var released = new CompletableFuture<Boolean>();
        var a = EspEndpoint.start("a", secret, (peer, datagram) -> {
            if (peer.equals("b")) {
                deliver(peer, datagram);
            } else {
                blocked.countDown();
                var _ = released.join();
            }
        });
        endpoints.put("a", a);
        start("b");
        a.setPeers(List.of("b"));
        a.awaitKey("b", TIMEOUT);
        try {
            assertTimeoutPreemptively(TIMEOUT, () -> {
                a.setPeers(List.of("b", "c"));
                blocked.await();
                a.send("b", new byte[1]);
            });
            assertThat(catchThrowable(() -> a.awaitKey("c", Duration.ZERO)))
                    .hasMessageEndingWith("the transport has not returned from sending to \"c\"");
            assertThat(received).hasSize(1);
        } finally {
            released.complete(true);
        }
    }

    @Test
    void closingEndsTheWaitsAndTheThread() throws Exception {
        EspEndpoint endpoint = start("closing");
        Thread timer = Thread.getAllStackTraces().keySet().stream()
                .filter(each -> each.getName().equals("dunlin-esp-closing"))
                .findFirst()
                .orElseThrow();
        var wait = new FutureTask<>(() -> catchThrowable(() -> endpoint.awaitKey("b", Duration.ofDays(1))));
        new Thread(wait).start();
        endpoint.close();
        assertThat(wait.get()).hasMessage("this endpoint has been closed");
        assertThat(timer.join(TIMEOUT)).isTrue();
        assertThatIllegalStateException().isThrownBy(() -> endpoint.send("b", new byte[1]));
        assertThat(endpoint.receive(new byte[1])).isEmpty();
    }

    @Test
    void refusesWeakSecretsAndInvalidNames() {
        assertThatThrownBy(() -> EspEndpoint.start("a", new byte[32], this::deliver))
                .hasMessageContaining("zeros");
        assertThatThrownBy(() -> EspEndpoint.start("a", Arrays.copyOf(secret, 15), this::deliver))
                .hasMessageContaining("at least 16");
        assertThatThrownBy(() -> start("")).hasMessageContaining("invalid name of 0 bytes");
        assertThatThrownBy(() -> start("x".repeat(255)).setPeers(List.of("x".repeat(256))))
                .hasMessageContaining("invalid name of 256 bytes");
    }
}
