package com.example.clusters;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;

/**
 * Writes to a cluster continuously and remembers which records were acknowledged. Arguments:
 * {@code kafka|zookeeper|hazelcast TEXT MEMBER...}
 *
 * <p>It answers these commands on the standard input:
 *
 * <ul>
 *   <li>{@code complete} waits until every member has caught up.
 *   <li>{@code write} waits until 50 more records are acknowledged. The first one starts the writer.
 *   <li>{@code leader} prints the leader.
 *   <li>{@code verify MEMBER} stops the writer, and lists the acknowledged records that are missing or corrupted.
 * </ul>
 */
public final class Client {
    private static final int RECORDS_PER_COMMAND = 50;
    private static final int REPETITIONS = 500;
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final Store store;
    private final String text;
    private final Queue<Integer> acknowledged = new ConcurrentLinkedQueue<>();
    private final Semaphore progress = new Semaphore(0);
    private final Thread writer = new Thread(this::writeUntilStopped);
    private volatile boolean stopped;

    private Client(Store store, String text) {
        this.store = store;
        this.text = text;
    }

    public static void main(String[] arguments) {
        try {
            List<String> members = List.of(arguments).subList(2, arguments.length);
            var client = new Client(connect(arguments[0], members), arguments[1]);
            var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                String[] words = line.split(" ");
                System.out.println(words[0] + ": " + client.execute(words));
            }
            System.exit(0);
        } catch (Exception e) {
            // The threads of the client libraries would keep the JVM alive.
            e.printStackTrace();
            System.exit(1);
        }
    }

    private static Store connect(String product, List<String> members) throws Exception {
        return switch (product) {
            case "kafka" -> new KafkaStore(members);
            case "zookeeper" -> new ZooKeeperStore(members);
            case "hazelcast" -> new HazelcastStore(members);
            default -> throw new IllegalArgumentException("unknown product " + product);
        };
    }

    private String execute(String[] words) throws Exception {
        return switch (words[0]) {
            case "complete" -> awaitComplete();
            case "write" -> awaitWrites();
            case "leader" -> store.leader();
            case "verify" -> verify(words[1]);
            default -> throw new IllegalArgumentException("unknown command " + words[0]);
        };
    }

    private String awaitComplete() throws InterruptedException {
        while (true) {
            try {
                if (store.isComplete()) {
                    return "yes";
                }
            } catch (Exception e) {
                System.out.println("the cluster is not ready (" + e + ")");
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    private String awaitWrites() throws InterruptedException {
        progress.drainPermits();
        if (!writer.isAlive()) {
            writer.start();
        }
        progress.acquire(RECORDS_PER_COMMAND);
        return acknowledged.size() + " acknowledged";
    }

    private void writeUntilStopped() {
        for (int number = 0; !stopped; number++) {
            try {
                Thread.sleep(WRITE_INTERVAL.toMillis());
                store.write(number, value(number));
                acknowledged.add(number);
                progress.release();
            } catch (Exception e) {
                System.out.println("record " + number + " was not acknowledged (" + e + ")");
            }
        }
    }

    private String verify(String member) throws Exception {
        stopped = true;
        writer.join();
        Map<Integer, String> stored = store.readFrom(member);
        return "lost "
                + acknowledged.stream()
                        .filter(number -> !value(number).equals(stored.get(number)))
                        .toList();
    }

    private String value(int number) {
        return number + text.repeat(REPETITIONS);
    }
}
