package io.dunlin.node.packet.workers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.dunlin.lb.FlowTable;
import io.dunlin.lb.ServiceTable;
import io.dunlin.lb.dns.internal.ServiceDirectory;
import io.dunlin.node.GatewayRules;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeConfig.SocketKind;
import io.dunlin.node.PortPolicy;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.Limits;
import io.dunlin.node.edge.dns.NodeDns;
import io.dunlin.node.packet.path.ProbeStage;
import io.dunlin.node.packet.path.ServiceFlows;
import io.dunlin.node.packet.path.StandIns;
import io.dunlin.node.packet.routes.ControlListener;
import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.node.platform.MemoryPlatform;
import io.dunlin.node.platform.Platform;
import io.dunlin.node.platform.PortSearch;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.state.services.ServedNetworks;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.io.linux.internal.Linux;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests control frames, links and further addresses with real workers, on each kind of socket. */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class DataPathsTest {
    private static final int PORT = 24_789;

    private final Platform memory = new MemoryPlatform((_, _) -> true);
    private final List<Runnable> closers = new ArrayList<>();

    /** What the listeners of all nodes received, as "host, source, second byte". */
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        closers.forEach(Runnable::run);
    }

    private static IpAddress address(int host) {
        return IpAddress.parse("127.0.152." + host);
    }

    private static NextHop.Udp hop(int host) {
        return new NextHop.Udp(address(host), PORT);
    }

    private static byte[] frame(int number) {
        return new byte[] {ControlListener.FRAME_TYPE, (byte) number};
    }

    private DataPaths start(String kind, int host) throws IOException {
        boolean isLinux = kind.equals("linux");
        Assumptions.assumeTrue(!isLinux || Linux.unavailableReason().isEmpty(), "needs the Linux socket");
        NodeConfig config = NodeConfig.named("host" + host)
                .port(PORT)
                .socket(isLinux ? SocketKind.LINUX : SocketKind.PORTABLE)
                .workers(isLinux ? 3 : 1);
        var errors = new ErrorLog(config.name(), System::nanoTime);
        var services = ServiceTable.empty(config.name());
        var names = new NodeDns(
                config,
                GatewayRules.DEFAULT,
                "owner",
                () -> ServiceDirectory.of(services),
                new Random(1),
                System::nanoTime,
                errors,
                Limits.unreported());
        closers.add(names::close);
        var env = new NodeEnvironment(
                config,
                address(host),
                address(host),
                1500,
                kind.equals("memory") ? memory : Platform.choose(config),
                System::nanoTime,
                System::currentTimeMillis,
                new SecureRandom(),
                errors,
                Limits.unreported());
        DataPaths paths = DataPaths.start(
                env,
                PortSearch.dataPath(config.name(), PortPolicy.FIXED, PORT, PORT),
                new AtomicReference<>(ForwardingTable.empty()),
                new StandIns(),
                new ServiceFlows(
                        new FlowTable(FlowTable.MIN_CAPACITY, new Random(1)),
                        new AtomicReference<>(services),
                        new ServedNetworks()),
                names,
                ProbeStage.Prober.answering(1));
        closers.add(paths::close);
        paths.paths().setControlListener(new ControlListener() {
            @Override
            public void frame(NextHop from, long viaRelay, byte[] frame) {
                events.add(host + " " + from + " " + frame[1]);
            }

            @Override
            public void dialBack(byte[] token) {
                events.add(host + " dial-back " + token[15]);
            }
        });
        return paths;
    }

    @ParameterizedTest
    @ValueSource(strings = {"linux", "portable", "memory"})
    void framesLeaveFromTheListeningPort(String kind) throws IOException, InterruptedException {
        DataPaths sender = start(kind, 1);
        start(kind, 2);
        sender.sendControl(hop(2), null, frame(1), 2);
        sender.sendControl(hop(2), null, frame(2), 0);
        if (kind.equals("linux")) { // The other sockets cannot set a TTL, and do not send such a frame.
            assertThat(events.take()).isEqualTo("2 " + hop(1) + " 1");
        }
        assertThat(events.take()).isEqualTo("2 " + hop(1) + " 2");

        var token = new byte[16];
        token[15] = 3;
        sender.sendDialBack(new InetSocketAddress(address(2).toInetAddress(), PORT), token);
        assertThat(events.take()).isEqualTo("2 dial-back 3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"linux", "portable", "memory"})
    void aPacketFromALinkWakesAWorker(String kind) throws IOException, InterruptedException {
        DataPaths node = start(kind, 1);
        for (long link = -3; link <= 3; link++) {
            node.linkPacket(link, MemorySegment.ofArray(frame(7)), 0, 2);
            node.linkPacketsDone(link);
            assertThat(events.take()).isEqualTo("1 " + new NextHop.OverLink(link) + " 7");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"linux", "portable", "memory"})
    void furtherAddressesSendAndReceiveUntilTheyAreRemoved(String kind) throws IOException, InterruptedException {
        DataPaths roaming = start(kind, 1);
        DataPaths peer = start(kind, 2);
        assertThatIOException().isThrownBy(() -> roaming.setExtraAddresses(List.of(address(2), address(3))));
        roaming.sendControl(hop(2), null, frame(1), 0);
        assertThat(events.take()).isEqualTo("2 " + hop(3) + " 1");
        peer.sendControl(hop(3), null, frame(2), 0);
        assertThat(events.take()).isEqualTo("1 " + hop(2) + " 2");

        roaming.setExtraAddresses(List.of(address(1), address(3)));
        roaming.sendControl(hop(2), null, frame(3), 0);
        assertThat(events.take()).isEqualTo("2 " + hop(1) + " 3");

        roaming.setExtraAddresses(List.of());
        start(kind, 3).sendControl(hop(1), null, frame(4), 0);
        assertThat(events.take()).isEqualTo("1 " + hop(3) + " 4");
    }
}
