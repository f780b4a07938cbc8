package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.RoutedCluster.Node;
import io.dunlin.gossip.hooks.ClusterScope;
import io.dunlin.gossip.wire.Bytes;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs two clusters with one key on one network. */
class TwoClustersTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final RoutedCluster network = new RoutedCluster(1);

    /** Starts a member, given as "name" or "name@cluster". One that is named "nat" cannot be dialed. */
    private Node start(int host, String member, int... seeds) {
        String[] parts = (member + "@").split("@", -1);
        Node node = network.start(
                host,
                spec -> {
                    spec.name = parts[0];
                    spec.isBehindNat = parts[0].equals("nat");
                    spec.scope = new ClusterScope(parts[1], ClusterScope.Trust.SOLE_SEED);
                },
                seeds);
        network.run(Duration.ofSeconds(3));
        return node;
    }

    private static List<String> members(Node node) {
        return node.protocol.members().stream()
                .filter(member -> member.state() == Member.State.ALIVE)
                .map(Member::name)
                .sorted()
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "3, 0, new, api",
        "3, 3, new, api",
        "3, 20, new, api",
        "3, 90, new, api",
        "3, 90, job, api",
        "1, 0, new, api",
        "1, 90, new, api",
        "1, 90, db, api",
        "3, 0, new, nat",
        "1, 90, new, nat",
        "3, 90, job, nat"
    })
    void aReusedAddressIsSkippedAndReported(int host, int seconds, String successor, String observer) {
        start(1, "db", 1);
        start(3, "job", 1);
        Node production = start(2, observer, 1);
        Node staging = start(4, "staging", 4);
        network.node(host).kill();
        network.run(Duration.ofSeconds(seconds));
        Node survivor = network.node(4 - host);
        survivor.protocol.updateMeta(Bytes.utf8("news to gossip"));

        start(host, successor, 4);
        network.run(MINUTE.multipliedBy(2));

        assertThat(members(production)).containsExactlyInAnyOrder(observer, survivor.name);
        assertThat(members(staging)).containsExactly(successor, "staging");
        assertThat(production.protocol.foreignNodes())
                .singleElement()
                .asString()
                .contains("another cluster");
        network.run(ForeignNodes.REPORT_FOR);
        assertThat(production.protocol.foreignNodes())
                .as("only a seed is still called")
                .hasSize(host == 1 ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"new", "nat"})
    void aNewMemberWithAStaleSeedJoinsOnlyItsOwnCluster(String name) {
        Node production = start(1, "db", 1);
        start(2, "api", 1);
        Node staging = start(4, "staging", 4);
        start(3, "other", 4);

        start(5, name, 3, 2, 1);
        network.run(MINUTE);

        assertThat(members(production)).containsExactly("api", "db", name);
        assertThat(members(staging)).containsExactly("other", "staging");
    }

    @ParameterizedTest
    @CsvSource({"db, true, api", "db, false, api", "renamed, true, api", "renamed, false, api", "renamed, true, nat"})
    void aRestartedFirstMemberIsFoundAgain(String name, boolean isOwnSeed, String survivor) {
        Node first = start(1, "db");
        start(2, survivor, 1);
        first.kill();
        network.run(MINUTE.multipliedBy(2));

        start(1, name, isOwnSeed ? new int[] {1} : new int[0]);
        start(3, "new", 1);

        network.converge(MINUTE);
    }

    @Test
    void aDaemonThatListsTwoClustersMergesThem() {
        network.ordinary(1);
        network.ordinary(2, 1);
        network.ordinary(3);
        network.ordinary(4, 3);
        network.run(MINUTE);
        network.ordinary(5, 2, 4);
        network.converge(MINUTE);
    }

    @Test
    void aNameCanBeAddedOneMemberAtATime() {
        start(1, "a", 1);
        start(2, "b@production", 1);
        start(3, "c", 2);
        start(4, "d@production", 3);
        network.converge(MINUTE);
    }

    @Test
    void differentNamesStayApartWithTheSameSeedsAndAGuest() {
        Node production = start(1, "a@production", 1, 2);
        Node staging = start(2, "b@staging", 1, 2);
        start(3, "guest", 1, 2);
        Node misled = start(4, "c@staging", 1);
        network.run(MINUTE);

        assertThat(members(production)).doesNotContain("b", "c");
        assertThat(members(staging)).doesNotContain("a");
        assertThat(members(network.node(3))).hasSize(2);
        assertThat(staging.protocol.foreignNodes()).singleElement().asString().contains("named \"production\"");
        assertThat(misled.protocol.seedErrors()).singleElement().asString().contains("named \"production\"");
    }

    @Test
    void namesSeparateEvenAnImmediateNamesake() {
        Node production = start(1, "a@production", 1);
        Node staging = start(2, "b@staging", 2);
        start(3, "db@production", 1).kill();
        start(3, "db@staging", 2);
        network.run(MINUTE);

        assertThat(members(production)).containsExactly("a");
        assertThat(members(staging)).containsExactly("b", "db");
    }
}
