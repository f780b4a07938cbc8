package io.dunlin.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.identity.Credentials;
import io.dunlin.cluster.identity.Keys;
import io.dunlin.cluster.identity.RootCa;
import io.dunlin.cluster.identity.Subject;
import io.dunlin.cluster.identity.Tls;
import io.dunlin.cluster.state.Role;
import io.dunlin.common.threads.Supervisor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

class RpcClientTest {
    private final Supervisor supervisor = new Supervisor(System::nanoTime, (_, _) -> {});

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final byte[] REQUEST = {0};

    private final SecureRandom random = new SecureRandom();

    @Test
    void aRejectedConnectionIsReplacedOnceTheCertificateHasChanged() throws Exception {
        RootCa oldRoot = RootCa.create("swarm", Instant.now(), random);
        RootCa newRoot = RootCa.create("swarm", Instant.now(), random);
        List<String> trusted = List.of(oldRoot.certificatePem(), newRoot.certificatePem());
        SSLContext renewed = issue(newRoot, trusted);
        var own = new AtomicReference<>(issue(oldRoot, trusted));
        var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (RpcServer server = RpcServer.open(
                        supervisor, anyPort, () -> renewed, () -> new RootChecker(newRoot), Tunnels.NONE);
                var client = new RpcClient(own::get, () -> 0)) {
            assertThatThrownBy(() -> client.call(server.address(), REQUEST, TIMEOUT))
                    .isInstanceOf(RejectedException.class)
                    .hasMessage("retired root CA");
            own.set(renewed);
            assertThat(client.call(server.address(), REQUEST, TIMEOUT).string()).isEqualTo("served");
        }
    }

    @Test
    void anErrorInAHandlerEndsTheConnection() throws Exception {
        RootCa root = RootCa.create("swarm", Instant.now(), random);
        SSLContext tls = issue(root, List.of(root.certificatePem()));
        var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        var calls = new AtomicLong();
        var connection = new AtomicReference<Thread>();
        var recorder = new ThreadRecorder(connection);
        var failing = new RpcServer.Handler() {
            @Override
            public Optional<RpcServer.Client> identify(Optional<X509Certificate> presented) {
                return recorder.identify(presented);
            }

            @Override
            public byte[] handle(Optional<X509Certificate> presented, byte[] request) {
                if (calls.incrementAndGet() > 1) {
                    throw new OutOfMemoryError("simulated by the test");
                }
                return recorder.handle(presented, request);
            }
        };
        try (RpcServer server = RpcServer.open(supervisor, anyPort, () -> tls, () -> failing, Tunnels.NONE);
                var client = new RpcClient(() -> tls, () -> 0)) {
            var _ = client.call(server.address(), REQUEST, TIMEOUT);
            assertThatThrownBy(() -> client.call(server.address(), REQUEST, TIMEOUT))
                    .isInstanceOf(IOException.class);
            assertThat(Objects.requireNonNull(connection.get()).join(TIMEOUT)).isTrue();
        }
    }

    @Test
    void aConnectionToAManagerThatIsNoLongerCalledIsClosed() throws Exception {
        RootCa root = RootCa.create("swarm", Instant.now(), random);
        SSLContext tls = issue(root, List.of(root.certificatePem()));
        var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        var now = new AtomicLong();
        var connection = new AtomicReference<Thread>();
        try (RpcServer former = RpcServer.open(
                        supervisor, anyPort, () -> tls, () -> new ThreadRecorder(connection), Tunnels.NONE);
                RpcServer current = RpcServer.open(
                        supervisor,
                        anyPort,
                        () -> tls,
                        () -> new ThreadRecorder(new AtomicReference<>()),
                        Tunnels.NONE);
                var client = new RpcClient(() -> tls, now::get)) {
            var _ = client.call(former.address(), REQUEST, TIMEOUT);
            Thread first = Objects.requireNonNull(connection.get());
            now.addAndGet(RpcServer.IDLE_TIMEOUT.toNanos() - 1);
            var _ = client.call(former.address(), REQUEST, TIMEOUT);
            assertThat(connection.get()).isSameAs(first);

            now.addAndGet(RpcServer.IDLE_TIMEOUT.toNanos());
            var _ = client.call(current.address(), REQUEST, TIMEOUT);

            // The server measures its own timeout in real time, so it is the client that ends the connection.
            assertThat(first.join(TIMEOUT)).isTrue();
        }
    }

    /** Records the thread that serves a connection. */
    private record ThreadRecorder(AtomicReference<Thread> thread) implements RpcServer.Handler {
        @Override
        public Optional<RpcServer.Client> identify(Optional<X509Certificate> presented) {
            return Optional.of(new RpcServer.Client("node", true));
        }

        @Override
        public byte[] handle(Optional<X509Certificate> presented, byte[] request) {
            thread.set(Thread.currentThread());
            return new byte[0];
        }
    }

    private SSLContext issue(RootCa root, List<String> trusted) throws IOException, GeneralSecurityException {
        KeyPair keys = Keys.generate(random);
        X509Certificate certificate = root.sign(
                Keys.signingRequest(keys),
                new Subject("swarm", "node", Role.MANAGER),
                Instant.now(),
                RootCa.DEFAULT_NODE_VALIDITY,
                random);
        return Tls.of(Credentials.of(keys, certificate.getEncoded(), trusted), Clock.systemUTC());
    }

    /** Serves only the callers whose certificate was issued by one root CA. */
    private record RootChecker(RootCa root) implements RpcServer.Handler {
        @Override
        public Optional<RpcServer.Client> identify(Optional<X509Certificate> presented) {
            return Optional.empty();
        }

        @Override
        public byte[] handle(Optional<X509Certificate> presented, byte[] request) throws IOException {
            if (presented.filter(root::hasSigned).isEmpty()) {
                throw new RejectedException("retired root CA");
            }
            return new ByteWriter().string("served").toBytes();
        }
    }
}
