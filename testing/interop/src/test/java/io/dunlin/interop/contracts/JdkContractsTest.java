package io.dunlin.interop.contracts;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import io.dunlin.nio.HostAccess;
import io.dunlin.nio.OverlayAsynchronousChannelProvider;
import io.dunlin.nio.OverlaySelectorProvider;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNode;
import io.dunlin.tcp.sockets.internal.SocketStack;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Makes the same {@link Calls} on the JDK's objects and on ours. The test fails on a difference that is not accepted
 * below, on an accepted one that does not occur, and on a public method for which there are no {@link Arguments}.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "the overlay's sockets follow the JDK on Linux")
@Tag("slow")
class JdkContractsTest {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
    private static final InetAddress ENDPOINT = InetAddress.ofLiteral("10.0.0.2");

    /** The overlay's TCP sends no urgent data (RFC 6093). */
    private static final Pattern URGENT_DATA = accepted(".* sendUrgentData.*", ".*", "throws SocketException.*");

    /** The exception is a subclass of the JDK's, and the same as for a socket that is not connected. */
    private static final Pattern OVERSIZED_DATAGRAM = accepted(
            ".*\\[connected] send\\(DatagramPacket oversized.*", "throws IOException.*", "throws SocketException.*");

    /** The specification requires this exception, but the JDK looks at the unit only if the operation has to wait. */
    private static final Pattern NULL_TIME_UNIT =
            accepted("AsynchronousSocketChannel .*TimeUnit null.*", ".*", "throws NullPointerException.*");

    /** The specification requires this exception. Only a raw type can pass a value of the wrong class. */
    private static final Pattern WRONG_CLASS_OF_VALUE = accepted(
            "AsynchronousSocketChannel .* setOption.*",
            "throws (ClassCast|Socket)Exception.*",
            "throws IllegalArgumentException.*");

    /** The specification requires this exception, but the JDK skips the check for a source that was blocked earlier. */
    private static final Pattern BLOCK_WITH_INVALID_KEY =
            accepted("MembershipKey \\[(closed|dropped)] block.*", "this", "throws IllegalStateException");

    /** These options are optional, and a socket from a factory does not claim those that would have no effect. */
    private static final Pattern OPTIONAL_OPTIONS = accepted(
            "(Server)?Socket .*(SO_REUSEPORT|TCP_QUICKACK|SO_INCOMING_NAPI_ID).*",
            ".*",
            "throws UnsupportedOperationException.*");

    private static final Pattern LIST_OF_OPTIONS = accepted("(Server)?Socket .* supportedOptions.*", ".*", ".*");

    /** A private JVM listens only on the overlay if its port is taken on loopback, so that JVMs can share a host. */
    private static final Pattern TAKEN_ON_LOOPBACK = accepted(
            "ServerSocketFactory .* createServerSocket\\(peer's port.*",
            "throws BindException",
            "an object; open, bound");

    @RegisterExtension
    final Lab lab = new Lab();

    private static Pattern accepted(String call, String jdk, String ours) {
        return Pattern.compile(difference(call, jdk, ours));
    }

    private static String difference(String call, String jdk, String ours) {
        return call + ": the JDK " + jdk + ", ours " + ours;
    }

    @Test
    void theLibraryFollowsTheJdk() throws Exception {
        var all = new ArrayList<>(Subjects.sockets());
        all.addAll(Subjects.channels());
        Map<String, String> jdk = Calls.record(all, Network.ofJvm(LOOPBACK));
        NodeConfig config = NodeConfig.named("host1")
                .dataPath(lab.loopbackHost().address())
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE);
        try (var node = OverlayNode.start(config)) {
            SocketStack sockets = SocketStack.of(node.network(
                            NetworkSpec.named("backend").subnet("10.0.0.0/24"), NetworkOptions.DEFAULT.multicast())
                    .attach(EndpointSpec.named("app").address("10.0.0.2").sockets())
                    .socketHost());
            var overlayOnly = new Network(
                    sockets.socketFactory(),
                    sockets.serverSocketFactory(),
                    OverlaySelectorProvider.of(sockets),
                    OverlayAsynchronousChannelProvider.of(sockets),
                    LOOPBACK);
            compare(
                    jdk,
                    Calls.record(all, overlayOnly),
                    URGENT_DATA,
                    OVERSIZED_DATAGRAM,
                    NULL_TIME_UNIT,
                    WRONG_CLASS_OF_VALUE,
                    BLOCK_WITH_INVALID_KEY,
                    OPTIONAL_OPTIONS,
                    LIST_OF_OPTIONS);
            compare(jdk, Calls.record(Subjects.channels(), withHostAccess(sockets, LOOPBACK)));
            compare(
                    jdk,
                    Calls.record(Subjects.channels(), withHostAccess(sockets, ENDPOINT)),
                    URGENT_DATA,
                    OVERSIZED_DATAGRAM,
                    NULL_TIME_UNIT,
                    WRONG_CLASS_OF_VALUE);
        }
    }

    private static Network withHostAccess(SocketStack sockets, InetAddress address) {
        HostAccess access = HostAccess.except(ENDPOINT::equals).withWildcardOnHost(true);
        return new Network(
                sockets.socketFactory(),
                sockets.serverSocketFactory(),
                OverlaySelectorProvider.of(sockets, access),
                OverlayAsynchronousChannelProvider.of(sockets, access),
                address);
    }

    @Test
    void theAgentFollowsTheJdk() throws IOException {
        Map<String, String> jdk = recordInJvm(false, "127.0.0.1");
        compare(jdk, recordInJvm(true, "127.0.0.1"), TAKEN_ON_LOOPBACK);
        compare(jdk, recordInJvm(true, "own"), URGENT_DATA, OVERSIZED_DATAGRAM, NULL_TIME_UNIT, WRONG_CLASS_OF_VALUE);
    }

    private Map<String, String> recordInJvm(boolean hasAgent, String address) throws IOException {
        Host host = lab.loopbackHost();
        Path file = host.directory().resolve("outcomes");
        Jvm jvm = host.java(Calls.class, file.toString(), address);
        (hasAgent ? jvm.agent("name=app,network=backend") : jvm).run();
        return Files.readAllLines(file).stream()
                .map(line -> line.split(Calls.SEPARATOR, 2))
                .collect(toMap(parts -> parts[0], parts -> parts[1]));
    }

    private static void compare(Map<String, String> jdk, Map<String, String> ours, Pattern... accepted) {
        assertThat(ours)
                .containsEntry("SocketChannel [connected] read(ByteBuffer buffer)", "4, position 4; open, bound");
        List<String> differences = ours.entrySet().stream()
                .filter(call -> !call.getValue().equals(jdk.get(call.getKey())))
                .map(call -> difference(call.getKey(), jdk.getOrDefault(call.getKey(), "is missing"), call.getValue()))
                .sorted()
                .toList();
        var unexplained = new ArrayList<>(differences);
        List.of(accepted).forEach(pattern -> unexplained.removeIf(pattern.asMatchPredicate()));
        assertThat(unexplained).as("differences from the JDK").isEmpty();
        assertThat(accepted)
                .as("accepted differences that do not occur")
                .filteredOn(pattern -> differences.stream().noneMatch(pattern.asMatchPredicate()))
                .isEmpty();
    }
}
