package io.dunlin.gossip;

import static io.dunlin.gossip.ProtocolConfig.DEFAULT_VERSIONS;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.Departures.Departure;
import io.dunlin.gossip.SimulatedCluster.Node;
import io.dunlin.gossip.SimulatedCluster.Options;
import io.dunlin.gossip.hooks.NodeIds;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message;
import io.dunlin.gossip.wire.internal.Message.Ack;
import io.dunlin.gossip.wire.internal.Message.Alive;
import io.dunlin.gossip.wire.internal.Message.Dead;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.Ping;
import io.dunlin.gossip.wire.internal.Message.PushPull;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.gossip.wire.internal.Message.Suspect;
import io.dunlin.gossip.wire.internal.Message.Versions;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One member remembers that "gone" has departed with incarnation 5, and a scripted straggler says otherwise. */
class DepartureGuardTest {
    private static final Versions MEMBERLIST = new Versions(1, 5, 2, 0, 0, 0);
    private static final Dead LEAVE = new Dead(5, "gone", "gone");

    private final SimulatedCluster cluster = new SimulatedCluster(1, Options.of(Profile.lan()));
    private final Node node = cluster.start(0);
    private final Peer straggler = new Peer(cluster, 1).thatAcknowledges();
    private final Peer gone = new Peer(cluster, 2);
    private final Suspect suspicion = new Suspect(5, "gone", node.name);

    DepartureGuardTest() {
        new Peer(cluster, 3).thatAcknowledges().introduce(node, "bystander", 1);
        pass(10);
        straggler.introduce(node, "straggler", 1);
        pass(1000);
    }

    @Test
    void theIncarnationThatLeftIsRefusedEvenIfItsProcessStillResponds() {
        remember("gone", State.LEFT);
        gone.thatAcknowledges();

        say(alive("gone", 5, gone.address()));

        assertThat(node.protocol.member("gone")).isEmpty();
        assertThat(told()).containsExactly(LEAVE);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void aRestartedMemberlistAgentIsAskedToRefuteItsEarlierLeave(boolean isPing) {
        var alive = new Alive(5, "gone", gone.address(), Bytes.EMPTY, MEMBERLIST);
        say(alive, LEAVE);
        assertThat(gone.received(Suspect.class)).doesNotContain(suspicion);

        Message sign = isPing ? new Ping(1, node.name, new Message.Source(gone.address(), "gone")) : alive;
        say(sign, sign);

        assertThat(gone.received(Suspect.class)).containsOnlyOnce(suspicion);
    }

    @Test
    void aHigherIncarnationJoinsWithoutAPingAndEndsTheDeparture() {
        remember("gone", State.LEFT);

        say(alive("gone", 6, gone.address()));

        assertThat(node.protocol.member("gone")).isPresent();
        assertThat(departures().get("gone")).isNull();
    }

    @ParameterizedTest
    @CsvSource({"DEAD, true, 5, 2", "DEAD, true, 1, 9", "LEFT, true, 1, 2", "LEFT, true, 5, 9", "LEFT, false, 5, 2"})
    void aMemberThatRespondsJoinsWithinARoundTrip(State state, boolean isDunlin, long incarnation, int host) {
        departures()
                .remember(new NodeState(
                        "gone", gone.address(), Bytes.EMPTY, 5, state, isDunlin ? DEFAULT_VERSIONS : MEMBERLIST));
        Peer restarted = new Peer(cluster, host).thatAcknowledges();

        say(alive("gone", incarnation, restarted.address()));

        assertThat(node.protocol.member("gone")).map(Member::address).contains(restarted.address());
        long sequence = restarted.received(Ping.class).getFirst().sequence();
        pass(2000);
        assertThat(restarted.received(Ping.class)).noneMatch(ping -> ping.sequence() == sequence);
        assertThat(told()).isEmpty();
    }

    @Test
    void aSilentMemberIsPingedTwiceAndThenReportedAsSuspect() {
        remember("gone", State.DEAD);

        say(alive("gone", 4, gone.address()), alive("gone", 4, gone.address()));
        pass(1400);
        assertThat(told()).isEmpty();
        pass(200);

        assertThat(told()).containsExactly(suspicion);
        List<Ping> pings = gone.received(Ping.class);
        assertThat(pings).hasSize(2);
        say(new Ack(pings.getFirst().sequence(), Bytes.EMPTY));
        assertThat(node.protocol.member("gone")).isEmpty();

        gone.thatAcknowledges();
        say(alive("gone", 4, gone.address()));
        assertThat(node.protocol.member("gone")).isPresent();
    }

    @Test
    void aMemberWhoseUdpIsBlockedReturnsOverTcp() {
        Node other = cluster.start(4);
        remember(other.name, State.DEAD);
        cluster.network().setPacketLoss((_, to) -> to.number() == 4 ? 1 : 0);

        say(alive(other.name, 5, other.host.address()));
        pass(600);

        assertThat(node.protocol.member(other.name)).isPresent();
    }

    @Test
    void theNewestClaimWinsAndAStaleAddressDoesNotDelayIt() {
        remember("gone", State.DEAD);
        InetSocketAddress moved = new Peer(cluster, 9).thatAcknowledges().address();

        say(
                alive("gone", 5, gone.address()),
                alive("gone", 1, moved),
                alive("gone", 3, moved),
                alive("gone", 2, moved));

        assertThat(node.protocol.table().get("gone")).isEqualTo(state("gone", moved, 3, State.ALIVE));
        pass(2000);
        assertThat(told()).isEmpty();
    }

    @Test
    void aFailedOutboundOnlyMemberIsBelievedAndAnInvalidAddressIsCounted() {
        remember("gone", State.DEAD);

        say(alive("gone", 5, new InetSocketAddress(gone.address().getAddress(), 0)));
        say(alive("gone", 5, NodeIds.standIn(NodeIds.of("gone"))));

        assertThat(node.protocol.drops()).containsEntry(DropReason.ADDRESS.name(), 1L);
        assertThat(node.protocol.member("gone")).isPresent();
    }

    @Test
    void pingsArePacedAndReportsAreLimited() {
        for (int i = 0; i < 100; i++) {
            remember("gone-" + i, State.DEAD);
            straggler.send(node, alive("gone-" + i, 5, gone.address()));
        }

        pass(10);
        assertThat(gone.received(Ping.class)).hasSize(ReturnChecks.MAX_RUNNING);
        pass(3100);
        assertThat(gone.received(Ping.class).stream().map(Ping::node).distinct())
                .hasSize(100);
        assertThat(told()).hasSize(DepartureGuard.MAX_REPORTED);
    }

    @Test
    void claimsBeyondTheBudgetAreDropped() {
        remember("gone", State.DEAD);
        for (int i = 0; i < departures().capacity(); i++) {
            straggler.send(node, alive("gone", 5, SimulatedNetwork.address(100 + i)));
        }
        pass(10);

        say(alive("gone", 5, gone.address()));
        pass(120_000);

        assertThat(gone.received(Ping.class)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"LEFT, 5, true", "LEFT, 4, false", "DEAD, 5, false"})
    void aSuspicionIsAnsweredOnceInFiveSeconds(State state, long incarnation, boolean isLeave) {
        remember("gone", state);
        var suspect = new Suspect(incarnation, "gone", "straggler");

        say(suspect);
        pass(4900);
        say(suspect);
        assertThat(told()).containsExactly(isLeave ? LEAVE : suspicion);

        pass(100);
        say(suspect);
        assertThat(told()).hasSize(1);
    }

    @Test
    void aSuspicionIsAlsoAnsweredWhileTheMemberIsStillListed() {
        node.protocol.table().put(state("gone", gone.address(), 5, State.LEFT), cluster.now());

        say(new Suspect(5, "gone", "gone"), new Suspect(5, "gone", node.name), new Suspect(6, "gone", "straggler"));
        assertThat(told()).isEmpty();

        say(new Suspect(5, "gone", "straggler"));
        assertThat(told()).containsExactly(LEAVE);
    }

    @Test
    void aResponseListsMissedLeavesButNoFailures() {
        NodeState left = remember("gone", State.LEFT);
        remember("gone-failed", State.DEAD);
        remember("gone-known", State.LEFT);
        remember("gone-unlisted", State.LEFT);

        List<NodeState> departed = departedInResponseTo(
                state("straggler", straggler.address(), 1, State.ALIVE),
                state("gone", gone.address(), 5, State.SUSPECT),
                state("gone-known", gone.address(), 5, State.LEFT),
                state("gone-failed", gone.address(), 5, State.ALIVE));
        pass(1500);

        assertThat(departed).containsExactly(left);
        assertThat(node.protocol.members()).hasSize(3);
        assertThat(told()).containsExactly(new Suspect(5, "gone-failed", node.name));
    }

    @Test
    void onlyANewOrRestartedDunlinMemberIsSentTheLatestDepartures() {
        List<NodeState> all = IntStream.rangeClosed(0, DepartureGuard.INHERITED)
                .mapToObj(i -> remember("gone-" + i, i % 2 == 0 ? State.LEFT : State.DEAD))
                .toList();
        List<NodeState> latest = all.subList(1, all.size());
        InetSocketAddress address = straggler.address();

        assertThat(departedInResponseTo(state("new", address, 1, State.ALIVE))).isEqualTo(latest);
        assertThat(departedInResponseTo(state("straggler", address, 2, State.ALIVE)))
                .isEqualTo(latest);
        assertThat(departedInResponseTo(state("gone-1", address, 5, State.ALIVE)))
                .isEqualTo(all.subList(2, all.size()));
        assertThat(departedInResponseTo(new NodeState("go", address, Bytes.EMPTY, 1, State.ALIVE, MEMBERLIST)))
                .isEmpty();
        assertThat(departedInResponseTo()).isEmpty();
    }

    @Test
    void onlyPlausibleDeparturesOfUnknownMembersAreInherited() {
        var _ = departedInResponseTo(
                state("gone", gone.address(), 5, State.LEFT),
                state("suspect", gone.address(), 5, State.SUSPECT),
                state("bystander", gone.address(), 1, State.DEAD),
                state("forged", gone.address(), Incarnations.MAX, State.DEAD));

        assertThat(departures().latest(9)).extracting(Departure::name).containsExactly("gone");
    }

    private List<NodeState> departedInResponseTo(NodeState... request) {
        var response = (PushPull)
                requireNonNull(straggler.call(cluster, node, new PushPull(true, List.of(request), Bytes.EMPTY)));
        assertThat(response.nodes()).startsWith(node.self());
        return response.nodes().stream()
                .filter(each -> !MemberTable.isLive(each))
                .toList();
    }

    private Departures departures() {
        return node.protocol.table().departures();
    }

    private NodeState remember(String name, State how) {
        NodeState state = state(name, gone.address(), 5, how);
        departures().remember(state);
        return state;
    }

    private static NodeState state(String name, InetSocketAddress address, long incarnation, State state) {
        return new NodeState(name, address, Bytes.EMPTY, incarnation, state, DEFAULT_VERSIONS);
    }

    private static Alive alive(String name, long incarnation, InetSocketAddress address) {
        return new Alive(incarnation, name, address, Bytes.EMPTY, DEFAULT_VERSIONS);
    }

    private void say(Message... messages) {
        straggler.send(node, messages);
        pass(2);
    }

    /** Returns the leaves and suspicions that the straggler has received since the last call. */
    private List<Message> told() {
        return straggler.received(Message.class).stream()
                .filter(each -> each instanceof Dead
                        || (each instanceof Suspect suspect && !suspect.node().isEmpty()))
                .toList();
    }

    private void pass(long millis) {
        cluster.pass(Duration.ofMillis(millis));
    }
}
