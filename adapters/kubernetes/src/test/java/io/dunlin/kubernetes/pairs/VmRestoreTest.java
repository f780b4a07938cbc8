package io.dunlin.kubernetes.pairs;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.ipsec.endpoint.EspEndpoint;
import io.dunlin.links.Link;
import io.dunlin.links.LinkListener;
import io.dunlin.links.Links;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.managers.LinkSetup;
import io.dunlin.node.platform.Platform;
import io.dunlin.vxlan.io.linux.internal.Linux;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Plays the hypervisor of one end of each kind of encrypted channel, with a file in place of its VMClock device. This
 * is the only module that has all kinds.
 */
@Timeout(60)
@Tag("slow")
class VmRestoreTest {
    private static final byte[] SECRET = "k".repeat(32).getBytes(UTF_8);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int PORT = 17_949;
    private static final InetSocketAddress CLIENT = new InetSocketAddress("127.0.224.1", PORT);
    private static final InetSocketAddress SERVER = new InetSocketAddress("127.0.224.2", PORT);

    @TempDir
    Path directory;

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final AtomicLong clock = new AtomicLong();
    private final FakeKernel kernel = new FakeKernel();

    enum Kind {
        ESP_ENDPOINT,
        LINK,
        POD_SESSION
    }

    /** A channel whose sender runs on the virtual machine. */
    private interface Channel {
        /** Waits until the sender has a key. */
        void connect() throws Exception;

        /** Sends a message at once, and returns what identifies its key, or empty if it was not sent. */
        Optional<Object> send() throws Exception;
    }

    @BeforeEach
    void boot() throws IOException {
        assumeTrue(Linux.isAvailable(), "needs Linux's system calls");
        setGeneration(7);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aKeyFromBeforeARestoreNeverEncryptsAgainAndANewOneDoes(Kind kind) throws Exception {
        Channel channel = switch (kind) {
            case ESP_ENDPOINT -> espEndpoint();
            case LINK -> link();
            case POD_SESSION -> podSession();
        };
        channel.connect();
        Optional<Object> before = channel.send();
        assertThat(before).isPresent().isEqualTo(channel.send());

        setGeneration(8);

        assertThat(channel.send()).isNotEqualTo(before);
        channel.connect();
        assertThat(channel.send()).isPresent().isNotEqualTo(before);
    }

    @Test
    void aPodWithholdsTheKeysOfItsOldSessionsFromItsDataPathAndThenEndsThem() throws Exception {
        var other = new InetSocketAddress("127.0.224.3", PORT);
        var path = new RecordingDataPath();
        Pairings client = onTheMachine(() -> pairings(CLIENT, "client", path));
        keep(pairings(SERVER, "server", new RecordingDataPath()));
        keep(pairings(other, "other", new RecordingDataPath()));
        var _ = Answers.await(client, SERVER, "server", clock);
        assertThat(path.associations.outbound()).hasSize(1);

        setGeneration(8);

        var _ = Answers.await(client, other, "other", clock);
        IpAddress paired = IpAddress.of(other.getAddress());
        assertThat(path.associations.outbound()).extracting(each -> each.vtep()).containsExactly(paired);
        client.tick();
        assertThat(path.peers).containsExactly(paired);
    }

    /** {@code EspContextsTest} shows what the data path does with the counter. */
    @ParameterizedTest
    @EnumSource
    void aNodeReadsTheDeviceWithEachSocket(NodeConfig.SocketKind socket) throws Exception {
        LongSupplier generation = withTheDevice(
                () -> Platform.choose(NodeConfig.named("a").socket(socket)).vmGeneration());

        setGeneration(8);

        assertThat(generation.getAsLong()).isEqualTo(8);
    }

    private Channel espEndpoint() throws Exception {
        var endpoints = new ConcurrentHashMap<String, EspEndpoint>();
        var spi = new AtomicInteger();
        EspEndpoint.Transport transport = (peer, datagram) -> Objects.requireNonNull(endpoints.get(peer))
                .receive(datagram)
                .ifPresent(_ -> spi.set(ByteBuffer.wrap(datagram).getInt()));
        EspEndpoint sender = onTheMachine(() -> EspEndpoint.start("a", SECRET, transport));
        endpoints.putAll(Map.of("a", sender, "b", keep(EspEndpoint.start("b", SECRET, transport))));
        endpoints.values().forEach(each -> each.setPeers(endpoints.keySet()));
        return new Channel() {
            @Override
            public void connect() throws IOException, InterruptedException {
                sender.awaitKey("b", TIMEOUT);
            }

            @Override
            public Optional<Object> send() {
                try {
                    sender.send("b", new byte[1]);
                    return Optional.of(spi.get());
                } catch (IOException e) {
                    assertThat(e).hasMessageContaining("no key");
                    return Optional.empty();
                }
            }
        };
    }

    private Channel link() throws Exception {
        var arrivals = new Arrivals();
        Links sender = onTheMachine(() -> links("a", new Arrivals()));
        Links receiver = keep(links("b", arrivals));
        var port = keep(ServerSocketChannel.open()).bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        var address = new HostPort(
                port.socket().getInetAddress().getHostAddress(), port.socket().getLocalPort());
        var dialed = new ArrayDeque<Link>();
        return new Channel() {
            @Override
            public void connect() throws Exception {
                var link = sender.dial(List.of(address), "b", TIMEOUT);
                receiver.server().accept(port.accept(), new byte[0]);
                dialed.add(link.get());
            }

            @Override
            public Optional<Object> send() throws InterruptedException {
                var _ = dialed.getLast().send(new byte[1]);
                return arrivals.queue.take();
            }
        };
    }

    private static Links links(String name, LinkListener listener) throws IOException {
        return Links.start(
                new Links.Identity(name, "", keys()),
                LinkSetup.of(LinkOptions.DEFAULT.noProxy()),
                listener,
                System::nanoTime,
                new SecureRandom(),
                1 << 28);
    }

    /** Has the link of each message, and an empty element for each link that has closed. */
    private static final class Arrivals implements LinkListener {
        final BlockingQueue<Optional<Object>> queue = new LinkedBlockingQueue<>();

        @Override
        public void opened(Link link) {}

        @Override
        public void message(Link link, byte[] message) {
            queue.add(Optional.of(link));
        }

        @Override
        public void packet(Link link, MemorySegment segment, long offset, int length) {}

        @Override
        public void packetsDone(Link link) {}

        @Override
        public void closed(Link link, String reason) {
            queue.add(Optional.empty());
        }
    }

    /** Nothing ticks here, so only the cipher can notice the restore. A question for a missing port is the message. */
    private Channel podSession() throws Exception {
        var path = new RecordingDataPath();
        var heard = new AtomicReference<Optional<Object>>(Optional.empty());
        Pairings client = onTheMachine(() -> pairings(CLIENT, "client", path));
        keep(pairings(SERVER, "server", new RecordingDataPath()))
                .notifyOfMisses((_, _) -> heard.set(
                        path.associations.outbound().stream().findFirst().map(each -> each.sa())));
        return new Channel() {
            @Override
            public void connect() {
                await(() -> send().isPresent());
            }

            @Override
            public Optional<Object> send() {
                var _ = Answers.await(client, new InetSocketAddress(SERVER.getAddress(), 80), "server", clock);
                return heard.getAndSet(Optional.empty());
            }
        };
    }

    private Pairings pairings(InetSocketAddress own, String name, DataPath path) throws IOException {
        var pairings = new Pairings(
                Pairings.listen(own),
                path,
                kernel,
                workload(name),
                keys(),
                _ -> false,
                clock::get,
                Supervisor.standalone());
        pairings.start(() -> {});
        return pairings;
    }

    private static Workload workload(String name) {
        return new Workload(name, name, "shop", Map.of());
    }

    private static KeyRing keys() {
        return KeyRing.of(SECRET);
    }

    private <T extends AutoCloseable> T keep(T resource) {
        open.push(resource);
        return resource;
    }

    private <T extends AutoCloseable> T onTheMachine(Callable<T> start) throws Exception {
        return keep(withTheDevice(start));
    }

    private <T> T withTheDevice(Callable<T> start) throws Exception {
        System.setProperty("dunlin.vmclock", directory.resolve("vmclock").toString());
        try {
            return start.call();
        } finally {
            System.clearProperty("dunlin.vmclock");
        }
    }

    private void setGeneration(long generation) throws IOException {
        var page = ByteBuffer.allocate(4096)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put("VCLK".getBytes(UTF_8))
                .putInt(4096)
                .putLong(24, 0x300)
                .putLong(104, generation);
        Files.write(directory.resolve("vmclock"), page.array(), CREATE, WRITE);
    }
}
