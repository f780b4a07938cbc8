package io.dunlin.node.state.addresses;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.GatewayRules;
import io.dunlin.node.NetworkOptions;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests when a host without egress rules closes a network, in a simulated {@link World}. Each history begins with h1 having the
 * network open with rules, h2 having it open without, and h0 and h3 not having it open.
 */
class EgressHoldersTest {
    private static final String JOB = "job";
    private static final NetworkOptions RULES = NetworkOptions.DEFAULT.egress(GatewayRules.DEFAULT);
    private static final List<String> SEEDS = List.of("h0");

    /** Long enough for failure detection, for a round without a missing host, and for a removal. */
    private static final double SETTLE = 20;

    /** The steps of a history, each of which lets the cluster settle. */
    record Steps(World world) {
        Steps open(String host, NetworkOptions options) {
            world.host(host).options = options;
            world.host(host).open(JOB);
            return run(SETTLE);
        }

        Steps open(String host) {
            return open(host, NetworkOptions.DEFAULT);
        }

        /** Opens the network, which must be closed from the first moment. */
        Steps openClosed(String name, NetworkOptions options) {
            SimulatedHost host = world.host(name);
            host.options = options;
            host.open(JOB);
            for (int i = 0; i < 100_000 && !host.open.containsKey(JOB); i++) {
                world.run(0.001);
            }
            assertThat(isClosed(name)).as("%s is closed at once", name).isTrue();
            return this;
        }

        Steps openClosed(String name) {
            return openClosed(name, NetworkOptions.DEFAULT);
        }

        Steps close(String host) {
            world.host(host).close(JOB);
            return run(SETTLE);
        }

        Steps setRules(String host, boolean hasRules) {
            world.host(host).protocol.networks().setHasEgressRules(JOB, hasRules);
            return run(SETTLE);
        }

        Steps kill(String host) {
            world.kill(host);
            return run(SETTLE);
        }

        Steps stop(String host) {
            world.host(host).protocol.stop(false);
            return kill(host);
        }

        Steps restart(String host, boolean hasDisk) {
            world.restart(host, hasDisk);
            return this;
        }

        Steps removeLeftovers(String host) {
            world.host(host).protocol.removeLeftovers();
            return this;
        }

        Steps reclaim(String on, String host) {
            world.host(on).protocol.reclaim(host);
            return run(SETTLE);
        }

        Steps cutOff(String host) {
            world.split(world.hosts.keySet(), name -> name.equals(host) ? 0 : 1);
            return run(SETTLE);
        }

        Steps heal() {
            world.heal();
            return run(SETTLE);
        }

        Steps run(double seconds) {
            world.run(seconds);
            return this;
        }

        boolean isClosed(String host) {
            assertThat(world.host(host).open).containsKey(JOB);
            return world.host(host)
                    .protocol
                    .networks()
                    .egress()
                    .firstHolder(JOB)
                    .isPresent();
        }
    }

    record History(String name, boolean isClosed, Consumer<Steps> steps) {
        @Override
        public String toString() {
            return (isClosed ? "closed after: " : "open after: ") + name;
        }
    }

    private static History closed(String name, Consumer<Steps> steps) {
        return new History(name, true, steps);
    }

    private static History open(String name, Consumer<Steps> steps) {
        return new History(name, false, steps);
    }

    static Stream<Arguments> histories() {
        return Stream.of(
                        closed("nothing", _ -> {}),
                        closed(
                                "h2 opens it only if it exists",
                                s -> s.close("h2").openClosed("h2", NetworkOptions.DEFAULT.existing())),
                        closed("h2 opens it before the row of h1 can arrive", s -> {
                            s.close("h1").close("h2").run(100);
                            s.world().host("h1").open(JOB);
                            s.run(0.02).openClosed("h2");
                        }),
                        closed(
                                "rules are added later",
                                s -> s.setRules("h1", false).setRules("h1", true)),
                        closed(
                                "a later member has the rules",
                                s -> s.close("h1").open("h3", RULES)),
                        closed(
                                "one of two removes its rules",
                                s -> s.open("h3", RULES).setRules("h1", false)),
                        closed(
                                "the other of two is down",
                                s -> s.open("h3", RULES).kill("h3").close("h1")),
                        closed("h1 fails", s -> s.kill("h1").run(4000)),
                        closed("h1 stops", s -> s.stop("h1")),
                        closed("h1 is cut off", s -> s.cutOff("h1")),
                        closed(
                                "h1 restarts, and is slow to open it",
                                s -> s.kill("h1").restart("h1", true).run(600)),
                        closed(
                                "h2 restarts while h1 is down",
                                s -> s.kill("h1").kill("h2").restart("h2", true).openClosed("h2")),
                        closed(
                                "both stop, and h2 creates it again",
                                s -> s.stop("h1")
                                        .stop("h2")
                                        .kill("h0")
                                        .kill("h3")
                                        .restart("h0", false)
                                        .restart("h2", true)
                                        .removeLeftovers("h2")
                                        .openClosed("h2")),
                        closed(
                                "h2 loses its disk while h1 is down",
                                s -> s.open("h3")
                                        .kill("h1")
                                        .kill("h2")
                                        .restart("h2", false)
                                        .openClosed("h2")),
                        closed(
                                "h2 opens it again while h1 is down",
                                s -> s.close("h2").kill("h1").openClosed("h2")),
                        open("h1 removes its rules", s -> s.open("h3").setRules("h1", false)),
                        open("h1 closes it", s -> s.open("h3").close("h1")),
                        open(
                                "h1 restarts without rules",
                                s -> s.open("h3").kill("h1").restart("h1", true).open("h1")),
                        open(
                                "h1 restarts without it",
                                s -> s.open("h3").kill("h1").restart("h1", true).run(3700)),
                        open(
                                "both remove their rules",
                                s -> s.open("h3", RULES).setRules("h1", false).setRules("h3", false)),
                        open(
                                "h1 closes it while h2 is down",
                                s -> s.open("h3")
                                        .kill("h2")
                                        .close("h1")
                                        .restart("h2", true)
                                        .open("h2")),
                        open(
                                "h1 removes its rules in a partition",
                                s -> s.open("h3")
                                        .cutOff("h1")
                                        .setRules("h1", false)
                                        .heal()),
                        open(
                                "h1 removes its rules while a witness is down",
                                s -> s.open("h3").kill("h3").setRules("h1", false)),
                        open("h2 reclaims h1", s -> s.open("h3").kill("h1").reclaim("h2", "h1")))
                .flatMap(history -> LongStream.rangeClosed(1, 3).mapToObj(seed -> Arguments.of(history, seed)));
    }

    @ParameterizedTest(name = "{0}, seed {1}")
    @MethodSource("histories")
    void aHostWithoutRulesIsClosedUntilNoHostHasAny(History history, long seed) {
        var world = new World(seed);
        Stream.of("h0", "h1", "h2", "h3").forEach(name -> world.start(name, SEEDS));
        Steps steps = new Steps(world).run(8).open("h1", RULES).openClosed("h2").run(SETTLE);

        history.steps().accept(steps);

        for (int second = 0; second < 60; second++) {
            assertThat(steps.isClosed("h2")).as("after %d s", second).isEqualTo(history.isClosed());
            steps.run(1);
        }
    }
}
