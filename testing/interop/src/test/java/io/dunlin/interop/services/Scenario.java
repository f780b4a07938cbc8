package io.dunlin.interop.services;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.CpuQuota;
import io.dunlin.interop.lab.Lab;
import io.dunlin.interop.services.Caller.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;

/**
 * Applies events to both sides of a {@link Deployment} at once. A seed decides their order and their victims.
 *
 * <ol>
 *   <li>The backends start, and then a client.
 *   <li>Before each event, the client opens an idle connection to every backend, and starts its steady calls.
 *   <li>After it, all calls run to their end, and the {@link Verdict} compares them.
 *   <li>Finally, all members get SIGTERM in one order, and exit in another.
 * </ol>
 *
 * <p>No event makes a patient call fail on kernel sockets, however slow the machine is. Sleeps only set how long an
 * event lasts.
 */
final class Scenario implements AutoCloseable {
    private static final int BURST_CALLS = 200;

    interface Event {
        void happen() throws Exception;
    }

    private final String title;
    private final int backends;
    private final Random random;
    private final Deployment deployment;
    private final Verdict verdict = new Verdict();
    private final long began = System.nanoTime();

    /** Prepares a scenario. Each of the agent's options is preceded by a comma. */
    Scenario(Lab lab, int backends, String agentOptions) {
        Lab.assumeNamespaces("nft", "kill", "curl");
        long seed = Long.getLong("dunlin.seed", 1);
        this.backends = backends;
        title = "-Ddunlin.seed=" + seed + ", backends=" + backends;
        random = new Random(seed * 31 + backends);
        deployment = new Deployment(lab, agentOptions);
    }

    void run(Event... events) throws Exception {
        for (int i = 0; i < backends; i++) {
            deployment.startBackend();
        }
        deployment.startClient();
        for (Event event : shuffled(List.of(events))) {
            event.happen();
        }
        shutDown();
        assertThat(verdict.faults()).as(title).isEmpty();
    }

    Twins client() {
        return deployment.clients().getFirst();
    }

    Twins anyBackend() {
        return shuffled(allBackends()).getFirst();
    }

    List<Twins> allBackends() {
        return deployment.backends();
    }

    int between(int least, int most) {
        return random.nextInt(least, most + 1);
    }

    void pause(List<Twins> victims, int seconds) throws Exception {
        compare("pause of " + victims + " for " + seconds + " s", () -> {
            victims.forEach(victim -> victim.signal("STOP"));
            Thread.sleep(Duration.ofSeconds(seconds));
            victims.forEach(victim -> victim.signal("CONT"));
        });
    }

    /** Pauses a backend, starts a client at once, and lets it call for this long. */
    void startClientEarlyInPause(int seconds) throws Exception {
        Twins victim = anyBackend();
        compare(
                "start of a client while " + victim + " is paused",
                () -> {
                    victim.signal("STOP");
                    resumeAfterNewClient(victim, seconds);
                },
                Kind.SHUTDOWN_HOOK);
    }

    /** Does the same once the backend has been declared failed, so the pause outlasts failure detection on any machine. */
    void startClientLateInPause(int seconds) throws Exception {
        Twins victim = anyBackend();
        compare(
                "start of a client while " + victim + " is paused and declared failed",
                () -> {
                    victim.signal("STOP");
                    deployment.awaitFailedPeer(client());
                    resumeAfterNewClient(victim, seconds);
                },
                Kind.SHUTDOWN_HOOK);
    }

    private void resumeAfterNewClient(Twins paused, int seconds) throws InterruptedException {
        Twins newcomer = deployment.startClient();
        // An accepted difference: a new member learns nothing about failed members, and thus about a service that only
        // they provide. It must repeat its first lookup.
        newcomer.send(backends == 1 ? "start-when-resolved" : "start");
        Thread.sleep(Duration.ofSeconds(seconds));
        paused.signal("CONT");
        newcomer.await(Member.DONE);
        deployment.terminate(newcomer);
        newcomer.run("stop");
        release(newcomer);
        newcomer.awaitExit();
    }

    void overload(Twins victim, int seconds) throws Exception {
        int percent = between(25, 50);
        String event = "overload of " + victim + " with " + percent + " % of a core for " + seconds + " s";
        if (CpuQuota.obstacle().isPresent()) {
            log("skipped: " + event);
        } else {
            compare(event, () -> deployment.overload(victim, percent, seconds));
        }
    }

    void bursts(int count, int lossPercent) throws Exception {
        deployment.setLoss(lossPercent);
        compare(
                count + " times " + BURST_CALLS + " calls at once, with " + lossPercent + " % loss",
                () -> {
                    for (int i = 0; i < count; i++) {
                        client().run("burst " + BURST_CALLS);
                        Thread.sleep(Duration.ofSeconds(2));
                    }
                },
                Kind.BURST);
        deployment.setLoss(0);
    }

    /** Replaces a backend as a rolling update does. */
    void replaceBackend() throws Exception {
        Twins old = anyBackend();
        compare(
                "replacement of " + old,
                () -> {
                    deployment.startBackend();
                    holdConnections();
                    deployment.terminate(old);
                    // A listener that closes resets the connections in its backlog, so those must have been served.
                    client().run("stop");
                    client().run("start");
                    release(old);
                    old.awaitExit();
                },
                Kind.SHUTDOWN_HOOK);
    }

    private void shutDown() throws Exception {
        List<Twins> order = shuffled(deployment.members());
        compare("SIGTERM for " + order, () -> order.forEach(deployment::terminate), Kind.SHUTDOWN_HOOK);
        for (Twins member : shuffled(order)) {
            log("exit of " + member);
            // The others have a request for each backend, which exits as soon as it has written the responses.
            List<Twins> others = deployment.members().stream()
                    .filter(each -> !each.equals(member))
                    .toList();
            boolean isCalled = !others.isEmpty() && !allBackends().isEmpty();
            others.forEach(other -> other.run(holdCommand()));
            release(member);
            others.forEach(other -> other.run("stop"));
            member.awaitExit();
            judge("exit of " + member, isCalled ? EnumSet.of(Kind.IDLE) : EnumSet.noneOf(Kind.class));
        }
    }

    private void compare(String name, Event event, Kind... alsoRequired) throws Exception {
        log(name);
        holdConnections();
        client().run("start");
        Thread.sleep(between(200, 700));
        event.happen();
        Thread.sleep(between(200, 700));
        client().run("stop");
        var required = EnumSet.range(Kind.FRESH_LOOKUP, Kind.IDLE);
        Collections.addAll(required, alsoRequired);
        judge(name, required);
    }

    /** This also proves that every backend gets calls again after the previous event. */
    private void holdConnections() {
        client().run(holdCommand());
    }

    private String holdCommand() {
        return allBackends().stream().map(backend -> " " + backend).collect(joining("", "hold", ""));
    }

    private void release(Twins member) {
        verdict.collect(member);
        deployment.release(member);
    }

    private void judge(String event, EnumSet<Kind> required) {
        deployment.members().forEach(verdict::collect);
        log("    " + verdict.judge(event, required));
    }

    private <T> List<T> shuffled(List<T> items) {
        var copy = new ArrayList<>(items);
        Collections.shuffle(copy, random);
        return copy;
    }

    private void log(String line) {
        System.out.printf("[%s, %3d s] %s%n", title, (System.nanoTime() - began) / 1_000_000_000, line);
    }

    @Override
    public void close() throws IOException {
        deployment.close();
    }
}
