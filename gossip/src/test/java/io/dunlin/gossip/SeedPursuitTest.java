package io.dunlin.gossip;

import static io.dunlin.gossip.SimulatedNetwork.address;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SeedPursuitTest {
    private static final InetSocketAddress NAME = InetSocketAddress.createUnresolved("seeds", 7946);
    private static final InetSocketAddress MAPPED = address(999);
    private static final Duration MOMENT = Duration.ofMillis(100);
    private static final Duration TWO_SECONDS = Duration.ofSeconds(2);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private SimulatedCluster cluster = new SimulatedCluster(1, SimulatedCluster.Options.of(Profile.lan()));

    private void start(int member, InetSocketAddress... seeds) {
        cluster.start(member).protocol.join(List.of(seeds), _ -> {});
    }

    private Set<InetSocketAddress> reached(int member) {
        return cluster.node(member).protocol.seedStanding().reached();
    }

    private boolean isFirst(int member) {
        return cluster.node(member).protocol.seedStanding().isFirst();
    }

    /** Starts a cluster whose only seed is member 0, which has no seeds itself. */
    private void startPursuers(int members, int pursuers) {
        cluster.startFormed(members);
        for (int i = 1; i <= pursuers; i++) {
            cluster.node(i).protocol.join(List.of(address(0)), _ -> {});
            cluster.node(i).protocol.pursueSeeds(() -> pursuers);
        }
        cluster.pass(Duration.ofSeconds(5));
    }

    @Test
    void aSeedIsReachedOnlyWhileALiveMemberIsThere() {
        start(0, address(0), address(1));
        assertThat(reached(0)).containsExactly(address(0));
        start(1, address(0), address(1));
        cluster.pass(MOMENT);
        assertThat(reached(0)).hasSize(2);
        assertThat(List.of(isFirst(0), isFirst(1))).containsExactly(true, false);
        cluster.node(1).host.crash();
        cluster.pass(MINUTE);
        assertThat(reached(0)).containsExactly(address(0));
    }

    @Test
    void aMappedAddressBelongsToTheMemberThatAnswersThere() {
        start(0, MAPPED);
        assertThat(reached(0)).isEmpty();
        cluster.network().forward(MAPPED, cluster.node(0).host);
        cluster.node(0).protocol.pursueSeeds(() -> 1);
        start(1, MAPPED);
        cluster.pass(TWO_SECONDS);
        assertThat(List.of(reached(0), reached(1))).containsOnly(Set.of(MAPPED));
        assertThat(List.of(isFirst(0), isFirst(1))).containsExactly(true, false);
        cluster.node(0).host.crash();
        cluster.pass(MINUTE);
        assertThat(reached(1)).isEmpty();
    }

    @Test
    void aNameThatListsTheMemberIsSilentUntilAllItsAddressesHaveAnswered() {
        cluster.network().publish(List.of(address(2), address(0), address(1)));
        start(0, NAME);
        start(1, NAME);
        cluster.pass(MINUTE);
        assertThat(reached(1)).isEmpty();
        assertThat(List.of(isFirst(0), isFirst(1))).containsExactly(true, false);
        start(2, NAME);
        cluster.pass(TWO_SECONDS);
        cluster.node(2).host.crash();
        cluster.pass(MINUTE);
        assertThat(reached(1)).containsExactly(NAME);
    }

    @Test
    void anotherNameNeedsToResolveToOneLiveMember() {
        start(0);
        start(1, NAME);
        cluster.node(1).protocol.pursueSeeds(() -> 1);
        cluster.pass(MINUTE);
        assertThat(reached(1)).isEmpty();
        cluster.network().publish(List.of(address(0), address(7)));
        cluster.pass(TWO_SECONDS);
        assertThat(reached(1)).containsExactly(NAME);
    }

    @ParameterizedTest
    @CsvSource({"127.0.1.1, ::1", "10.0.0.0, fd00::1"})
    void theOwnHostNameIsNotSilentWhereTheMemberDoesNotListen(String ipv4, String ipv6) throws UnknownHostException {
        cluster.network()
                .publish(List.of(
                        new InetSocketAddress(InetAddress.getByName(ipv6), 7946),
                        new InetSocketAddress(InetAddress.getByName(ipv4), 7946)));
        start(0, NAME);
        cluster.pass(MOMENT);
        assertThat(reached(0)).containsExactly(NAME);
        assertThat(isFirst(0)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"2, 1, 0", "2, 1, 3", "2, 1, 120", "5, 4, 0", "5, 4, 8", "30, 1, 0", "30, 29, 0", "30, 29, 45"})
    void aRestartedSeedWithoutSeedsIsFoundWithinTwoSeconds(int members, int pursuers, int secondsDown) {
        for (int seed = 1; seed <= 5; seed++) {
            cluster = new SimulatedCluster(seed, SimulatedCluster.Options.of(Profile.lan()));
            startPursuers(members, pursuers);
            cluster.node(0).host.crash();
            cluster.pass(Duration.ofSeconds(secondsDown).plus(MOMENT));
            start(0);
            cluster.pass(TWO_SECONDS);
            assertThat(cluster.node(0).protocol.table().live())
                    .as("%s", cluster)
                    .isEqualTo(members);
        }
    }

    @Test
    void onlyAFewMembersTakeEachTurn() {
        startPursuers(60, 59);
        cluster.node(0).host.pause();
        cluster.pass(MINUTE.multipliedBy(2));
        int[] calls = {0};
        cluster.network().setTap((_, to, _) -> calls[0] += to.number() == 0 ? 1 : 0);
        cluster.pass(MINUTE);
        assertThat(calls[0] / 60).isBetween(SeedPursuit.TURNS / 2, 2 * SeedPursuit.TURNS);
    }

    @Test
    void anotherClusterAtTheAddressOfASeedIsNotJoined() {
        startPursuers(3, 2);
        cluster.node(0).host.crash();
        start(3);
        start(4, address(3));
        cluster.pass(MOMENT);
        cluster.network().forward(address(0), cluster.node(4).host);
        cluster.pass(MINUTE);
        assertThat(cluster.node(4).protocol.members()).hasSize(2);
        assertThat(reached(1)).isEmpty();
    }
}
