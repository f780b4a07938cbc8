package io.dunlin.tcp.linux;

import static io.dunlin.tcp.linux.Conditions.SACK;
import static io.dunlin.tcp.linux.Conditions.TIMESTAMPS;
import static io.dunlin.tcp.linux.Conditions.WINDOW_SCALE;
import static io.dunlin.tcp.linux.Conditions.roundTrip;
import static io.dunlin.tcp.linux.Trial.idle;
import static io.dunlin.tcp.linux.Trial.read;
import static io.dunlin.tcp.linux.Trial.start;
import static io.dunlin.tcp.linux.Trial.transfer;
import static io.dunlin.tcp.linux.Trial.write;

import io.dunlin.tcp.linux.Trial.Ends;
import java.util.List;
import java.util.concurrent.Future;

/** The patterns in which applications exchange data, on good and bad paths. */
final class TrafficScenarios {
    private static final int MEGABYTE = 1_000_000;

    private TrafficScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario("small requests", roundTrip(0), trial -> requests(trial, 50, 100)),
                new Scenario("requests of several segments", roundTrip(0), trial -> requests(trial, 50, 4000)),
                new Scenario("requests of several segments", roundTrip(100), trial -> requests(trial, 10, 4000)),
                new Scenario("large requests", roundTrip(100), trial -> requests(trial, 6, 100_000)),
                new Scenario("small requests", roundTrip(50).losingEvery(9), trial -> requests(trial, 20, 100)),
                new Scenario(
                        "requests of several segments",
                        roundTrip(50).losingEvery(23),
                        trial -> requests(trial, 20, 6000)),
                new Scenario("small one-way messages", roundTrip(0), trial -> oneWay(trial, 100)),
                new Scenario("one-way messages of several segments", roundTrip(0), trial -> oneWay(trial, 4000)),
                new Scenario("one-way messages after requests", roundTrip(0), TrafficScenarios::oneWayAfterRequests),
                new Scenario("write, write, read", roundTrip(0), trial -> writeWriteRead(trial, false)),
                new Scenario("write, write, read with TCP_NODELAY", roundTrip(0), trial -> writeWriteRead(trial, true)),
                new Scenario("TCP_NODELAY after a write", roundTrip(300), TrafficScenarios::lateNoDelay),
                new Scenario("a slow reader", roundTrip(20), TrafficScenarios::slowReader),
                new Scenario("a paused reader", roundTrip(20), TrafficScenarios::pausedReader),
                new Scenario("an upload after an idle period", roundTrip(100), TrafficScenarios::uploadAfterIdle),
                new Scenario("an upload after slow answers", roundTrip(300), TrafficScenarios::uploadAfterSlowAnswers),
                new Scenario("an upload after a lost request", roundTrip(100), TrafficScenarios::uploadAfterLoss),
                new Scenario("an upload through a delay spike", roundTrip(100), TrafficScenarios::delaySpike),
                new Scenario("an upload through an outage", roundTrip(50), TrafficScenarios::outage),
                new Scenario("uploads in both directions", roundTrip(100), TrafficScenarios::bothDirections),
                upload(roundTrip(250), 30),
                upload(roundTrip(100).losingEvery(200), 1),
                upload(roundTrip(20).losingEvery(50), 2),
                upload(roundTrip(100).delayingEvery(100), 5),
                upload(roundTrip(50).losingEvery(200).without(SACK), 2),
                upload(roundTrip(50).losingEvery(200).without(TIMESTAMPS), 2),
                upload(roundTrip(50).without(WINDOW_SCALE), 2),
                upload(roundTrip(50).losingEvery(200).without(SACK, TIMESTAMPS, WINDOW_SCALE), 2));
    }

    private static void exchange(Ends ends, int bytes) throws Exception {
        transfer(ends.client(), ends.server(), bytes);
        transfer(ends.server(), ends.client(), bytes);
    }

    private static void upload(Trial trial, Ends ends, int bytes) throws Exception {
        trial.time("upload", () -> transfer(ends.client(), ends.server(), bytes));
    }

    private static Scenario upload(Conditions conditions, int megabytes) {
        return new Scenario("an upload", conditions, trial -> upload(trial, trial.connect(), megabytes * MEGABYTE));
    }

    private static void requests(Trial trial, int count, int bytes) throws Exception {
        Ends ends = trial.connect();
        trial.time("requests", count, () -> exchange(ends, bytes));
    }

    private static void oneWay(Trial trial, int bytes) throws Exception {
        Ends ends = trial.connect();
        trial.time("messages", 50, () -> transfer(ends.client(), ends.server(), bytes));
    }

    private static void oneWayAfterRequests(Trial trial) throws Exception {
        Ends ends = trial.connect();
        trial.time("requests", 20, () -> exchange(ends, 100));
        trial.time("messages", 50, () -> transfer(ends.client(), ends.server(), 100));
    }

    private static void writeWriteRead(Trial trial, boolean isNoDelay) throws Exception {
        Ends ends = trial.connect();
        ends.client().setTcpNoDelay(isNoDelay);
        trial.time("requests", 25, () -> {
            write(ends.client(), 10);
            write(ends.client(), 100);
            read(ends.server(), 10);
            read(ends.server(), 100);
            transfer(ends.server(), ends.client(), 100);
        });
    }

    /** Some libraries flush a socket by setting TCP_NODELAY for a moment. */
    private static void lateNoDelay(Trial trial) throws Exception {
        Ends ends = trial.connect();
        trial.time("messages", 5, () -> {
            write(ends.client(), 10);
            idle(10);
            write(ends.client(), 100);
            ends.client().setTcpNoDelay(true);
            ends.client().setTcpNoDelay(false);
            read(ends.server(), 10);
            read(ends.server(), 100);
        });
    }

    private static void slowReader(Trial trial) throws Exception {
        Ends ends = trial.connect();
        Future<?> writer = start(() -> {
            for (int i = 0; i < 200; i++) {
                write(ends.client(), 50_000);
            }
        });
        trial.time("reads", 200, () -> {
            read(ends.server(), 50_000);
            idle(5);
        });
        writer.get();
    }

    private static void pausedReader(Trial trial) throws Exception {
        Ends ends = trial.connect();
        Future<?> writer = start(() -> write(ends.client(), 20 * MEGABYTE));
        idle(3000);
        trial.see("the writer is blocked", () -> !writer.isDone());
        trial.time("reads", () -> read(ends.server(), 20 * MEGABYTE));
        writer.get();
    }

    private static void uploadAfterIdle(Trial trial) throws Exception {
        Ends ends = trial.connect();
        transfer(ends.client(), ends.server(), 2 * MEGABYTE);
        idle(800);
        upload(trial, ends, 2 * MEGABYTE);
    }

    /** A server that answers late delays its ACK, which must not look like a loss. */
    private static void uploadAfterSlowAnswers(Trial trial) throws Exception {
        Ends ends = trial.connect();
        for (int i = 1; i <= 15; i++) {
            transfer(ends.client(), ends.server(), 100);
            idle(i > 12 && i % 2 == 1 ? 100 : 0);
            transfer(ends.server(), ends.client(), 100);
        }
        upload(trial, ends, 2 * MEGABYTE);
    }

    private static void uploadAfterLoss(Trial trial) throws Exception {
        Ends ends = trial.connect();
        exchange(ends, 100);
        trial.settle();
        trial.path.loseNext(1);
        trial.time("request", () -> exchange(ends, 100));
        upload(trial, ends, MEGABYTE / 2);
    }

    private static void delaySpike(Trial trial) throws Exception {
        Ends ends = trial.connect();
        Future<?> spike = start(() -> {
            idle(230);
            trial.path.hold(1200);
        });
        upload(trial, ends, 5 * MEGABYTE);
        spike.get();
    }

    private static void outage(Trial trial) throws Exception {
        Ends ends = trial.connect();
        transfer(ends.client(), ends.server(), MEGABYTE / 10);
        trial.path.cut(true);
        Future<?> repair = start(() -> {
            idle(1400);
            trial.path.cut(false);
        });
        upload(trial, ends, MEGABYTE);
        repair.get();
    }

    private static void bothDirections(Trial trial) throws Exception {
        Ends ends = trial.connect();
        trial.time("uploads", () -> {
            Future<?> back = start(() -> transfer(ends.server(), ends.client(), 5 * MEGABYTE));
            transfer(ends.client(), ends.server(), 5 * MEGABYTE);
            back.get();
        });
    }
}
