package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static io.dunlin.testkit.Frames.payload;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.NodeConfig.SocketKind;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that neither a failed start nor a shutdown leaks resources. */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class NodeLifecycleTest {
    private static final NetworkSpec BACKEND =
            NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24").subnet("fd00::/64");

    private final LoopbackNodes loopback = new LoopbackNodes();

    private NodeConfig config(String name, SocketKind kind) {
        return loopback.config(name, "127.0.16.1").socket(kind);
    }

    @ParameterizedTest
    @EnumSource(
            value = SocketKind.class,
            names = {"PORTABLE", "LINUX"})
    @SuppressWarnings("try") // closes the first node explicitly to free its port
    void reportsAPortInUseAndStartsOnceItIsFree(SocketKind kind) throws Exception {
        OverlayNode.start(config("warm-up", kind)).close();
        Set<String> before = descriptors();
        try (var node = OverlayNode.start(config("one", kind))) {
            Set<String> running = descriptors();
            assertThatThrownBy(() -> OverlayNode.start(config("two", kind)))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("127.0.16.1")
                    .hasMessageContaining(Integer.toString(loopback.port()));
            awaitNoNewDescriptors(running);
            node.close();
            try (var again = OverlayNode.start(config("again", kind))) {
                assertThat(again.networks()).isEmpty();
            }
        }
        awaitNoNewDescriptors(before);
    }

    @ParameterizedTest
    @EnumSource(
            value = SocketKind.class,
            names = {"PORTABLE", "LINUX"})
    void closingLeavesNoThreadAndNoDescriptorBehind(SocketKind kind) throws Exception {
        OverlayNode.start(config("warm-up", kind)).close();
        Set<String> before = descriptors();
        for (int i = 0; i < 20; i++) {
            var node = OverlayNode.start(config("leaky", kind));
            var network = node.network(BACKEND);
            var web =
                    network.attach(EndpointSpec.named("web").address("10.0.0.2").inMemory());
            web.packets()
                    .write(ByteBuffer.wrap(Ipv4Packet.of("10.0.0.2", "10.0.0.1")
                            .carrying(Transport.udp(1, 2, payload(9)))
                            .bytes()));
            assertThat(isRunning("dunlin-leaky")).isTrue();
            node.close();
            node.close();
            network.close();
            web.close();
            assertThat(isRunning("dunlin-leaky")).isFalse();
            assertThatThrownBy(() -> node.network(BACKEND))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("node \"leaky\" is closed");
            assertThatThrownBy(() -> network.attach(
                            EndpointSpec.named("x").address("10.0.0.9").inMemory()))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("network \"backend\" is closed");
        }
        awaitNoNewDescriptors(before);
    }

    /**
     * Waits until no descriptors other than the earlier ones are open. Counts are not compared, because the JDK briefly
     * opens a socket whenever a node lists the host's interfaces (NetworkInterface.c).
     */
    private static void awaitNoNewDescriptors(Set<String> before) {
        await(() -> descriptors() + " are open, and before " + before, () -> before.containsAll(descriptors()));
    }

    /**
     * Returns the open socket, epoll and eventfd descriptors. Files are excluded, because the JVM opens and closes its
     * own.
     */
    private static Set<String> descriptors() {
        try (var files = Files.list(Path.of("/proc/self/fd"))) {
            return files.map(file -> file.getFileName() + " " + target(file))
                    .filter(each -> each.contains(" socket:") || each.contains(" anon_inode:"))
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String target(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (IOException e) {
            return "closed by now";
        }
    }

    private static boolean isRunning(String thread) {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(each -> each.getName().equals(thread));
    }

    @Test
    void badConfigurationsStartNothing() {
        assertThatThrownBy(() -> OverlayNode.start(NodeConfig.named("bare")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(
                        "node \"bare\" has no data-path address: specify the address at which other nodes reach it");
        assertThatThrownBy(() -> OverlayNode.start(NodeConfig.named("afar").dataPath("203.0.113.7")))
                .isInstanceOf(IOException.class)
                .hasMessage(
                        "no interface of this host has the data-path address 203.0.113.7: run 'ip address' to list the available addresses");
        assertThat(isRunning("dunlin-afar")).isFalse();
    }

    /** Covers a gossip port in use, a corrupt address pool file, and a corrupt key ring file. */
    @ParameterizedTest
    @ValueSource(strings = {"gossip", "pools", "keys"})
    void aStartThatFailsLeavesNothingBehind(String what, @TempDir Path directory) throws Exception {
        Path none = Files.writeString(directory.resolve("none"), "none");
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var ring = KeyRing.of("k".repeat(32).getBytes(UTF_8))) {
            var gossip = GossipConfig.named("unlucky")
                    .listen("127.0.0.1:" + (what.equals("gossip") ? taken.getLocalPort() : 0))
                    .encrypted(ring);
            NodeConfig config = loopback.config("unlucky", "127.0.16.9").gossip(gossip);
            NodeConfig unlucky = switch (what) {
                case "pools" -> config.pools(PoolsConfig.DEFAULT.stateFile(none));
                case "keys" -> config.keys(KeysConfig.DEFAULT.ringFile(none));
                default -> config;
            };
            assertThatThrownBy(() -> OverlayNode.start(unlucky)).isInstanceOf(IOException.class);
            await(() -> Thread.getAllStackTraces().keySet().stream()
                    .map(Thread::getName)
                    .noneMatch(name ->
                            name.startsWith("dunlin-") && name.endsWith("-unlucky") || name.equals("dunlin-unlucky")));
            try (var free = new DatagramSocket(loopback.port(), InetAddress.getByName("127.0.16.9"))) {
                assertThat(free.isBound()).isTrue();
            }
        }
    }
}
