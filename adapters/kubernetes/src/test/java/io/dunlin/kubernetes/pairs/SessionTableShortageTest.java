package io.dunlin.kubernetes.pairs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.ipsec.internal.EspTable;
import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.node.RemoteEndpoint;
import io.dunlin.shortages.FailingAllocations;
import io.dunlin.shortages.HeapShortage;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;

/** Interrupts the changes of a session table at each of their allocations. The sessions and the node are real. */
@Timeout(300)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
@Tag("slow")
@ExtendWith(FailingAllocations.class)
class SessionTableShortageTest {
    private static final int PORT = 17_951;
    private static final IpAddress CLIENT = IpAddress.parse("127.0.222.21");
    private static final IpAddress SERVER = IpAddress.parse("127.0.222.22");
    private static final InetSocketAddress LISTENER = new InetSocketAddress(SERVER.toInetAddress(), PORT);

    private long now;
    private final SessionHandshake server = newProcess(SERVER);

    @Test
    void aPeerThatRestartsPairsAgainAndLeavesNothingBehind() throws Exception {
        try (ServerSocketChannel listener = Pairings.listen(LISTENER);
                PairNode node = PairNode.start("server", LISTENER)) {
            var table = new SessionTable(node, PORT, () -> now);
            HeapShortage.atEachAllocation(shortage -> {
                Session first = pair(listener, table, shortage);
                RemoteEndpoint predecessor = assertCarries(node, first);

                Session second = pair(listener, table, shortage);
                assertThat(assertCarries(node, second)).isNotSameAs(predecessor);

                second.close();
                shortage.retry(() -> table.tick(_ -> false));
                assertThat(node.network().remotes()).isEmpty();

                now += Duration.ofMinutes(1).toNanos();
                shortage.retry(() -> table.tick(_ -> false));
                assertThat(node.node().revealAssociations()).isEmpty();
            });
        }
    }

    private SessionHandshake newProcess(IpAddress address) {
        var workload = new Workload(address.toString(), "web", "shop", Map.of());
        return new SessionHandshake(
                workload, address, 1400, KeyRing.of("k".repeat(32).getBytes(UTF_8)), () -> now, () -> 0);
    }

    /** Accepts a new process as {@link SessionLoop} does, which closes the connection after a failure. The peer dials again. */
    private Session pair(ServerSocketChannel listener, SessionTable table, HeapShortage shortage) throws Exception {
        SessionHandshake client = newProcess(CLIENT);
        Session first = accept(listener, client);
        if (shortage.allows(() -> table.add(first))) {
            return first;
        }
        first.close();
        Session second = accept(listener, client);
        table.add(second);
        return second;
    }

    private Session accept(ServerSocketChannel listener, SessionHandshake client) throws Exception {
        try (SocketChannel channel = SocketChannel.open().bind(new InetSocketAddress(CLIENT.toInetAddress(), 0))) {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true).connect(LISTENER);
            var dialed = new FutureTask<>(() -> client.dial(channel, _ -> {}));
            Thread.ofPlatform().daemon().start(dialed);
            SocketChannel accepted = listener.accept().setOption(StandardSocketOptions.TCP_NODELAY, true);
            Session session = server.accept(accepted, () -> true, _ -> {});
            var _ = dialed.get();
            return session;
        }
    }

    /** Checks that the node has the keys of a session and a route to its peer, and returns the latter. */
    private static RemoteEndpoint assertCarries(PairNode node, Session session) {
        var keys = new SecurityAssociations(List.of(session.outbound(PORT)), List.of(session.inbound()));
        assertThat(node.node().revealAssociations()).containsAll(EspTable.lines(SERVER, keys));
        assertThat(node.network().remotes()).hasSize(1);
        return node.network().remotes().getFirst();
    }
}
