package io.dunlin.node.nat.traversal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.packet.routes.PeerRoute.Kind;
import java.util.function.Consumer;

/** Steady traffic from one node to another, which starts replying once it has received something. */
final class Conversation {
    private static final long PACKET_INTERVAL = 25;

    /** The number of seeds for each scenario. A longer search sets the property {@code seeds}. */
    private static final int SEEDS = Integer.getInteger("seeds", 8);

    private final SimulatedInternet net;
    private final SimulatedNode caller;
    private final SimulatedNode callee;
    private boolean isOver;

    Conversation(SimulatedInternet net, SimulatedNode caller, SimulatedNode callee) {
        this.net = net;
        this.caller = caller;
        this.callee = callee;
        talk();
    }

    /** Runs a scenario with several seeds, and names the seed in a failure. */
    static void withSeeds(Consumer<SimulatedInternet> scenario) {
        withSeeds(0, SEEDS, scenario);
    }

    /** Runs one of many similar scenarios with fewer seeds, which differ from those of the others. */
    static void withFewSeeds(int scenarioNumber, Consumer<SimulatedInternet> scenario) {
        withSeeds(1000L * scenarioNumber, SEEDS / 8, scenario);
    }

    private static void withSeeds(long first, int count, Consumer<SimulatedInternet> scenario) {
        for (long seed = first; seed < first + count; seed++) {
            var net = new SimulatedInternet(seed);
            try {
                scenario.accept(net);
            } catch (AssertionError | RuntimeException e) {
                var story = new StringBuilder("seed " + seed + ", delay " + net.delay + " ms, at " + net.now() + " ms");
                net.nodes.forEach(node -> story.append(node.history()));
                throw new AssertionError(e.getMessage() + "\n" + story, e);
            }
        }
    }

    private void talk() {
        if (isOver) {
            return;
        }
        caller.sendData(callee);
        if (callee.hasHeardFrom(caller)) {
            callee.sendData(caller);
        }
        net.after(PACKET_INTERVAL, this::talk);
    }

    void end() {
        isOver = true;
    }

    /** Lets time pass, and returns the longest time in it for which either end received nothing. */
    long longestPauseIn(long millis) {
        boolean hasHeard = callee.hasHeardFrom(caller);
        caller.measureFrom(callee);
        if (hasHeard) {
            callee.measureFrom(caller);
        }
        net.pass(millis);
        return Math.max(caller.longestPauseFrom(callee), callee.longestPauseFrom(caller));
    }

    void assertBothUse(Kind kind) {
        assertThat(caller.pathTo(callee).kind())
                .as("the path from %s", caller.name)
                .isEqualTo(kind);
        assertThat(callee.pathTo(caller).kind())
                .as("the path from %s", callee.name)
                .isEqualTo(kind);
    }

    /** Lets time pass, and checks that traffic flows and that neither end changes its path. */
    void assertStableFor(long millis) {
        long callerSince = caller.pathTo(callee).sinceNanos();
        long calleeSince = callee.pathTo(caller).sinceNanos();
        assertThat(longestPauseIn(millis)).as("the longest pause").isLessThan(500);
        assertThat(caller.pathTo(callee).sinceNanos())
                .as("%s moved", caller.name)
                .isEqualTo(callerSince);
        assertThat(callee.pathTo(caller).sinceNanos())
                .as("%s moved", callee.name)
                .isEqualTo(calleeSince);
    }
}
