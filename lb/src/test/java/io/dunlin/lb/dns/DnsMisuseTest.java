package io.dunlin.lb.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.lb.ServiceTable;
import io.dunlin.lb.dns.internal.DnsHeader;
import io.dunlin.lb.dns.internal.NameAnswer;
import io.dunlin.lb.dns.internal.Question;
import io.dunlin.lb.dns.internal.Rcode;
import io.dunlin.lb.dns.internal.ServiceDirectory;
import io.dunlin.lb.dns.internal.UpstreamQuery;
import io.dunlin.lb.dns.server.DnsServer;
import io.dunlin.lb.dns.upstream.Forwarder;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.lb.dns.upstream.internal.Exchange;
import io.dunlin.lb.dns.upstream.internal.ResolvConf;
import io.dunlin.lb.dns.upstream.internal.SocketExchange;
import io.dunlin.lb.dns.upstream.internal.Upstreams;
import io.dunlin.testkit.ThreadShortage;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.Vni;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Type;

/** Each mistake with the DNS packages either works, or fails at once with its cause. */
@Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DnsMisuseTest {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();
    private static final Vni NETWORK = new Vni(4096);

    private final Zone zone = Zones.backend();
    private final ServiceDirectory directory = ServiceDirectory.of(ServiceTable.empty("node-01"));
    private final Random random = new Random(1);
    private final Exchange sockets = new SocketExchange(random, System::nanoTime);
    private final UpstreamConfig config = UpstreamConfig.of(List.of()).inFlight(1, 1);
    private final Upstreams nowhere = new Upstreams(() -> config, _ -> false, sockets, random, System::nanoTime);
    private final Forwarder forwarder = new Forwarder(config, nowhere);

    @AfterEach
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void close() {
        forwarder.close();
    }

    @Test
    @SuppressWarnings("NullAway")
    void nullIsRejectedByNameAndLeavesNothingBehind() {
        assertRejects("table", () -> ServiceDirectory.of(null));
        assertRejects("spec", () -> directory.with(edit -> edit.putZone(NETWORK, null)));
        assertRejects("network", () -> directory.with(edit -> edit.setQualifiedOnly(null, "web", true)));
        assertRejects("backends", () -> zone.with(edit -> edit.putRoundRobin("web", null)));
        assertRejects("backends", () -> zone.with(edit -> edit.putService("web", List.of(), null)));
        assertRejects("random", () -> new NameStreams(null));
        assertRejects("asker", () -> new UpstreamQuery(null, 1, IpAddress.parse("10.0.0.1"), query("web"), 1500));
        assertRejects("leftOut", () -> ResolvConf.parse("", null));
        assertRejects("interfaces", () -> ResolvConf.upstream("", null, _ -> {}));
        assertRejects("random", () -> new SocketExchange(null, System::nanoTime));
        assertRejects("exchange", () -> new Upstreams(() -> config, _ -> false, null, random, System::nanoTime));
        assertRejects("search", () -> new Forwarder(config, nowhere, null));
        assertRejects("asker", () -> forwarder.forward(null, query("web"), false, _ -> {}));
        assertRejects("answered", () -> forwarder.forward("client", query("web"), false, null));
        assertRejects("zone", () -> DnsServer.start(ANY_PORT, null, forwarder, System::nanoTime));
        assertRejects("forwarder", () -> DnsServer.start(ANY_PORT, () -> zone, null, System::nanoTime));
        assertRejects("nanoClock", () -> DnsServer.start(ANY_PORT, () -> zone, forwarder, null));
        assertThat(forwarder.inFlight()).isZero();
    }

    @Test
    void aFinishedEditRejectsChanges() {
        var late = new ArrayList<ThrowingCallable>();
        var _ = zone.with(edit -> late.add(() -> edit.removeService("web")));
        var _ = directory.with(edit -> late.add(() -> edit.putZone(NETWORK, zone.spec())));
        late.forEach(
                call -> assertThatIllegalStateException().isThrownBy(call).withMessageContaining("edit is finished"));
    }

    @Test
    void twoThreadsCannotShareAResponder() throws Exception {
        var responder = new DnsResponder();
        var overlap = new CompletableFuture<String>();
        byte[] response = query("web");
        DnsHeader.setFlags(Memory.of(response), 0, DnsHeader.RESPONSE); // It is only read, whatever the interleaving.
        Memory memory = Memory.of(response);
        Runnable worker = () -> {
            try {
                while (!overlap.isDone()) {
                    var _ = responder.answerDatagram(memory, 0, response.length, 512, zone);
                }
            } catch (ConcurrentModificationException e) {
                overlap.complete(e.toString());
            }
        };
        Thread.ofPlatform().daemon().start(worker);
        Thread.ofPlatform().daemon().start(worker);
        try {
            assertThat(overlap.get()).contains("DnsResponder is already in use");
        } finally {
            overlap.cancel(false);
        }
    }

    @Test
    @SuppressWarnings("NullAway")
    void nameStreamsRejectAMissingOwnerAndAResponseInTheMiddleOfAPacket() {
        var responder = new DnsResponder();
        var client = IpAddress.parse("10.0.0.2");
        try (var batch = new PacketBatch(2, 65_535)) {
            int ip = batch.nextStart();
            IpHeader.write(
                    batch.memory(), ip, TcpHeader.LENGTH, 64, IpProtocol.TCP, client, IpAddress.parse("10.0.0.1"));
            int header = IpHeader.length(client);
            TcpHeader.write(batch.memory(), ip + header, 40_000, NameAnswer.PORT, 1, 0, TcpHeader.FLAG_SYN);
            IpCheck.check(batch, batch.append(header + TcpHeader.LENGTH));
            batch.setChecksumPartial(0, header, TcpHeader.CHECKSUM);

            var pending = new NameStreams.Query("connection", query("web"), client);
            var streams = new AtomicReference<NameStreams>();
            // The random generator runs while the SYN is being processed.
            streams.set(new NameStreams(() -> streams.get().answer(batch, pending, responder, null)));
            assertRejects("owner", () -> streams.get().answer(batch, 0, null, 1, 1500, responder, zone, 0));
            assertThatThrownBy(() -> streams.get().answer(batch, 0, 1, 1500, responder, zone, 0))
                    .isInstanceOf(ConcurrentModificationException.class);
        }
    }

    @Test
    void aQueryWithoutAHeaderIsRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> forwarder.forward("client", new byte[1], false, _ -> {}));
    }

    @Test
    void theArrayOfAForwardedQueryMayBeReused() throws Exception {
        var wiped = new CompletableFuture<UpstreamConfig>();
        var upstreams = new Upstreams(wiped::join, _ -> false, sockets, random, System::nanoTime);
        try (var server = DnsServer.start(ANY_PORT, () -> zone, forwarder, System::nanoTime);
                var client = new Forwarder(config, upstreams)) {
            byte[] buffer = query("web");
            var isAnswered = new CompletableFuture<Boolean>();
            client.forward(
                    "client",
                    buffer,
                    false,
                    answer -> isAnswered.complete(answer != null && Question.isAnswered(query("web"), answer)));
            Arrays.fill(buffer, (byte) 0);
            wiped.complete(config.servers(List.of(server.address())));
            assertThat(isAnswered.get()).isTrue();
        }
    }

    @Test
    void aCallbackMayCloseItsForwarder() throws Exception {
        var closed = new Semaphore(0);
        forwarder.forward("client", query("web"), false, _ -> {
            forwarder.close();
            closed.release();
        });
        closed.acquire();
        assertThat(forwarder.forward("client", query("web"), false, _ -> {})).isFalse();
    }

    @Test
    void aCallbackThatThrowsIsReportedAndFreesItsPlace() throws Exception {
        var reported = new CompletableFuture<Throwable>();
        forwarder.forward("client", query("web"), false, _ -> {
            Thread.currentThread().setUncaughtExceptionHandler((_, e) -> reported.complete(e));
            throw new IllegalStateException("broken");
        });
        assertThat(reported.get()).hasMessage("broken");
        assertThat(forwarder.forward("client", query("web"), false, _ -> {})).isTrue();
    }

    @Test
    void callbacksThatBlockHoldABoundedNumberOfThreadsUntilTheForwarderCloses() throws Exception {
        var blocked = new Semaphore(0);
        for (int threads = 0; forwarder.forward("client", query("web"), false, _ -> block(blocked)); threads++) {
            blocked.acquire();
            assertThat(threads).isLessThan(100);
        }
    }

    @Test
    void aServerOutlivesAForwarderThatClosesDuringAQuery() throws Exception {
        var blocked = new Semaphore(0);
        var slow = new Forwarder(config, nowhere, () -> {
            block(blocked);
            return List.of();
        });
        try (var server = DnsServer.start(ANY_PORT, () -> zone, slow, System::nanoTime);
                var client = sockets.open(server.address(), false, TIMEOUT_NANOS)) {
            client.send(query("outside.test"));
            blocked.acquire();
            slow.close();
            assertThat(rcode(client)).isEqualTo(Rcode.SERVFAIL);
            client.send(query("web"));
            assertThat(rcode(client)).isEqualTo(Rcode.NOERROR);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @SuppressWarnings("NullAway")
    void aServerOutlivesAFailingZoneSupplierAndReportsEachOutageOnce(boolean isStream) throws IOException {
        var reported = new LinkedBlockingQueue<Throwable>();
        var zones = Arrays.asList(null, null, zone).iterator(); // The fourth call throws.
        Supplier<Zone> failing = () -> {
            Thread.currentThread().setUncaughtExceptionHandler((_, e) -> reported.add(e));
            return zones.next();
        };
        var server = DnsServer.start(ANY_PORT, failing, forwarder, System::nanoTime);
        try (server;
                var client = sockets.open(server.address(), isStream, TIMEOUT_NANOS)) {
            for (int expected : List.of(Rcode.SERVFAIL, Rcode.SERVFAIL, Rcode.NOERROR, Rcode.SERVFAIL)) {
                client.send(query("web"));
                assertThat(rcode(client)).isEqualTo(expected);
            }
        }
        server.close(); // A second close does nothing.
        assertThat(reported).hasSize(2);
    }

    @Test
    void aQueryThatGetsNoThreadIsRefusedAndFreesItsPlace() {
        try (var shortage = new ThreadShortage()) {
            shortage.begin();
            assertThat(forwarder.forward("client", query("web"), false, _ -> {}))
                    .isFalse();
        }
        assertThat(forwarder.forward("client", query("web"), false, _ -> {})).isTrue();
    }

    @Test
    void aServerOutlivesAFullHeap() throws IOException {
        var isFull = new AtomicBoolean(true);
        Supplier<Zone> failing = () -> {
            if (isFull.getAndSet(false)) {
                throw new InternalError(new OutOfMemoryError("simulated by the test"));
            }
            return zone;
        };
        try (var server = DnsServer.start(ANY_PORT, failing, forwarder, System::nanoTime);
                var client = sockets.open(server.address(), false, TIMEOUT_NANOS)) {
            client.send(query("web"));
            client.send(query("web"));
            assertThat(rcode(client)).isEqualTo(Rcode.NOERROR);
        }
    }

    /** Signals, and then blocks until the thread is interrupted. */
    private static void block(Semaphore blocked) {
        blocked.release();
        try {
            new Semaphore(0).acquire();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static byte[] query(String name) {
        return TestDnsClient.query(name, Type.A).toWire();
    }

    private static int rcode(Exchange.Conversation client) throws IOException {
        return DnsHeader.rcode(Memory.of(Objects.requireNonNull(client.receive(TIMEOUT_NANOS), "no response")), 0);
    }

    private static void assertRejects(String argument, ThrowingCallable call) {
        assertThatNullPointerException().isThrownBy(call).withMessage(argument);
    }
}
