package io.dunlin.agent.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.agent.options.PodOptions;
import io.dunlin.agent.pod.SocketOwners.Owner;
import io.dunlin.agent.pod.SocketTable.Row;
import io.dunlin.kubernetes.ClusterView;
import io.dunlin.kubernetes.Pod;
import io.dunlin.kubernetes.routing.Decision;
import io.dunlin.kubernetes.routing.Reason;
import io.dunlin.kubernetes.routing.UnencryptedPeers;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The pod is 10.1.0.1. The member 10.1.0.2 serves port 80, the member 10.1.0.3 is a database, and 10.1.0.9 is an outsider. */
class ClearTextTest {
    private static final long SELF = 1;
    private static final Map<Long, Owner> OWNERS =
            Map.of(SELF, Owner.SELF, 2L, new Owner(SocketOwners.Kind.ASIDE, "too small"), 3L, Owner.OTHER);
    private static final ClusterView VIEW = ClusterView.of(List.of(pod(2), pod(3)), Map.of());

    private long now;
    private final UnencryptedPeers peers = new UnencryptedPeers(() -> VIEW, () -> now, _ -> {});

    private static InetSocketAddress at(int host, int port) {
        return new InetSocketAddress(IpAddress.parse("10.1.0." + host).toInetAddress(), port);
    }

    private static Pod pod(int host) {
        return new Pod("uid" + host, "shop", "pod" + host, at(host, 0).getAddress(), false);
    }

    private ClearText create(String mode) {
        var variables = Map.of("DUNLIN_UNENCRYPTED_PORT", "81", "DUNLIN_HOST_PORT", "82", "DUNLIN_STATUS_PORT", "83");
        return new ClearText(
                at(1, 0).getAddress(),
                PodOptions.parse("kubernetes=" + mode, variables, Set.of()),
                () -> VIEW,
                at(2, 80)::equals,
                peers);
    }

    private static Row listener(int port, long inode) {
        return new Row(at(1, port), at(0, 0), true, inode);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # inbound, owner, peer, port, reason, fault
            true,  1, 2, 80, native-socket, true
            true,  2, 2, 80, stepped-aside, true
            true,  3, 2, 80, other-program, false
            true,  2, 9, 80, stepped-aside, false
            true,  2, 2, 81, stepped-aside, false
            true,  2, 2, 82, stepped-aside, false
            true,  1, 2, 83, native-socket, false
            false, 1, 2, 80, native-socket, true
            false, 2, 2, 80, stepped-aside, true
            false, 2, 3, 80, stepped-aside, false
            false, 3, 2, 80, other-program, false
            """)
    void onlyClearTextBetweenLabeledJvmsIsAFault(
            boolean isInbound, long owner, int peer, int port, String reason, boolean isFault) {
        List<Row> rows = isInbound
                ? List.of(listener(port, owner), new Row(at(1, port), at(peer, 40_000), false, 0))
                : List.of(new Row(at(1, 40_000), at(peer, port), false, owner));
        ClearText clearText = create("permissive");

        clearText.review(rows, OWNERS, Set.of());
        clearText.review(rows, OWNERS, Set.of());

        assertThat(peers.entries()).singleElement().satisfies(entry -> {
            assertThat(entry.reason()).isEqualTo(reason);
            assertThat(entry.port()).isEqualTo(port);
            assertThat(entry.count()).isEqualTo(1);
        });
        assertThat(peers.faults()).hasSize(isFault ? 1 : 0);
        assertThat(clearText.unguardedPorts()).isEmpty();
    }

    @Test
    void aPooledConnectionIsAFaultUntilFiveMinutesAfterItCloses() {
        ClearText clearText = create("permissive");
        clearText.onCall(new Decision.Unencrypted(at(2, 80), at(2, 80), Reason.NO_VIEW, "no member is known"));
        assertThat(peers.faults()).isEmpty();

        now += 10 * UnencryptedPeers.FAULT_LIFETIME.toNanos();
        clearText.review(List.of(new Row(at(1, 40_000), at(2, 80), false, SELF)), OWNERS, Set.of());
        now += UnencryptedPeers.FAULT_LIFETIME.toNanos();
        clearText.review(List.of(), OWNERS, Set.of());
        assertThat(peers.faults()).hasSize(1);

        now++;
        assertThat(peers.faults()).isEmpty();
    }

    @Test
    void aStrictPodReportsOnlyTheListenersThatAreOpenByAccident() {
        ClearText clearText = create("strict");
        List<Row> rows = List.of(
                listener(80, SELF),
                listener(81, 3),
                listener(82, 3),
                listener(83, SELF),
                listener(84, SELF),
                listener(85, 3));

        clearText.review(rows, OWNERS, Set.of(80));

        assertThat(clearText.unguardedPorts()).containsExactly(84, 85);
    }

    @Test
    void aCallThatWasTooShortToSeeIsKnownFromTheCallersQuestion() {
        ClearText clearText = create("permissive");
        clearText.onMiss(at(2, 0).getAddress(), 80);
        clearText.onMiss(at(3, 0).getAddress(), 90);

        clearText.review(List.of(listener(80, 2)), OWNERS, Set.of());

        assertThat(peers.entries())
                .isEqualTo(peers.faults())
                .extracting(UnencryptedPeers.Entry::port)
                .containsExactly(80);
    }
}
