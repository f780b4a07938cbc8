package io.dunlin.cluster.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Role;
import io.dunlin.ipam.IpamConfig;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks how long a loop would sleep. The host only adds up the requested times. */
class LeaderRoundsTest {
    private static final Duration INTERVAL = Duration.ofMillis(100);

    private Duration slept = Duration.ZERO;
    private final Host host =
            new Host(Clock.systemUTC(), () -> 0, time -> slept = slept.plus(time), new SecureRandom());
    private final MemoryManagers managers = new MemoryManagers(host, IpamConfig.defaults(), 4789);
    private MemoryClusterMember leader;

    @BeforeEach
    void createSwarm() throws IOException {
        leader = join("a", Role.MANAGER);
    }

    private MemoryClusterMember join(String name, Role role) throws IOException {
        return managers.join(name, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), role);
    }

    private Duration sleep(LeaderRounds rounds, Duration idleFor) throws InterruptedIOException {
        slept = Duration.ZERO;
        rounds.await(INTERVAL, idleFor);
        return slept;
    }

    /** Returns a timer that has subscribed to the member's events and has none pending. */
    private LeaderRounds idle(ClusterMember member) throws InterruptedIOException {
        var rounds = new LeaderRounds(member, host);
        assertThat(sleep(rounds, LeaderRounds.UNTIL_EVENT)).isEqualTo(INTERVAL);
        var _ = sleep(rounds, LeaderRounds.UNTIL_EVENT);
        assertThat(sleep(rounds, LeaderRounds.UNTIL_EVENT)).isEqualTo(LeaderRounds.UNTIL_EVENT);
        return rounds;
    }

    @Test
    void aLoopSleepsUntilItsDeadlineButWithinTheLimits() throws IOException {
        LeaderRounds rounds = idle(leader);
        assertThat(sleep(rounds, Duration.ZERO)).isEqualTo(INTERVAL);
        assertThat(sleep(rounds, Duration.ofSeconds(3))).isEqualTo(Duration.ofSeconds(3));
        assertThat(sleep(rounds, Duration.ofDays(1))).isEqualTo(LeaderRounds.UNTIL_EVENT);
    }

    @Test
    void aBurstOfStateChangesCausesOneRound() throws IOException {
        LeaderRounds rounds = idle(leader);
        Manager.require(leader.change(new Command.CreateNetwork(NetworkEntry.of("one", "one"))));
        Manager.require(leader.change(new Command.CreateNetwork(NetworkEntry.of("two", "two"))));
        assertThat(sleep(rounds, LeaderRounds.UNTIL_EVENT)).isEqualTo(INTERVAL);
        assertThat(sleep(rounds, LeaderRounds.UNTIL_EVENT)).isEqualTo(LeaderRounds.UNTIL_EVENT);
    }

    @Test
    void aWorkerSleepsThroughStateChangesUntilItIsPromoted() throws IOException {
        MemoryClusterMember worker = join("b", Role.WORKER);
        var rounds = new LeaderRounds(worker, host);
        assertThat(sleep(rounds, LeaderRounds.UNTIL_EVENT)).isEqualTo(LeaderRounds.WORKER_RESYNC_INTERVAL);
        Manager.require(leader.change(new Command.CreateNetwork(NetworkEntry.of("one", "one"))));
        assertThat(sleep(rounds, LeaderRounds.UNTIL_EVENT)).isEqualTo(LeaderRounds.WORKER_RESYNC_INTERVAL);

        Manager.require(leader.change(new Command.SetRole(worker.node(), Role.MANAGER)));
        assertThat(sleep(rounds, LeaderRounds.UNTIL_EVENT)).isEqualTo(INTERVAL);
    }

    @Test
    void theLossOfTheLeaderCausesARound() throws IOException {
        LeaderRounds rounds = idle(join("b", Role.MANAGER));
        leader.crash();
        assertThat(sleep(rounds, LeaderRounds.UNTIL_EVENT)).isEqualTo(INTERVAL);
    }

    @Test
    void closingEndsALoopThatHasPendingWork() throws IOException {
        LeaderRounds rounds = idle(leader);
        rounds.close();
        assertThatThrownBy(() -> sleep(rounds, Duration.ZERO)).isInstanceOf(InterruptedIOException.class);
        assertThat(Thread.interrupted()).isTrue();
    }
}
