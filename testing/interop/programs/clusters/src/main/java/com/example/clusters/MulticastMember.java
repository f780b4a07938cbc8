package com.example.clusters;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * A cluster member that is told no address, neither its own nor a peer's. Arguments: {@code jgroups|hazelcast NAME}
 *
 * <p>It prints {@code member started at ADDRESS}, and {@code received LENGTH characters from NAME} for each message. It
 * answers these commands on the standard input:
 *
 * <ul>
 *   <li>{@code members COUNT} waits until the cluster has that many members, and lists their names in order.
 *   <li>{@code send LENGTH} sends a message of that many characters to all members.
 * </ul>
 */
public final class MulticastMember {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private MulticastMember() {}

    public static void main(String[] arguments) {
        try {
            String name = arguments[1];
            Group group = join(arguments[0], name, MulticastMember::print);
            System.out.println("member started at " + group.address());
            var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                String[] words = line.split(" ");
                System.out.println(words[0] + ": " + execute(group, name, words[0], Integer.parseInt(words[1])));
            }
            System.exit(0);
        } catch (Exception e) {
            // The threads of the libraries would keep the JVM alive.
            e.printStackTrace();
            System.exit(1);
        }
    }

    private static Group join(String product, String name, Consumer<String> receiver) throws Exception {
        return switch (product) {
            case "jgroups" -> new JGroupsGroup(name, receiver);
            case "hazelcast" -> new HazelcastGroup(name, receiver);
            default -> throw new IllegalArgumentException("unknown product " + product);
        };
    }

    private static Object execute(Group group, String name, String command, int number) throws Exception {
        return switch (command) {
            case "members" -> awaitMembers(group, number);
            case "send" -> {
                group.send(name + " ".repeat(number - name.length()));
                yield "done";
            }
            default -> throw new IllegalArgumentException("unknown command " + command);
        };
    }

    private static List<String> awaitMembers(Group group, int count) throws InterruptedException {
        while (true) {
            List<String> members = group.members();
            if (members.size() == count) {
                return members.stream().sorted().toList();
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    private static void print(String message) {
        System.out.println("received " + message.length() + " characters from " + message.strip());
    }
}
