package io.dunlin.cluster.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.identity.Keys;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.ipam.Address;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills three manager processes at random times while networks are created and removed, and checks that each change is
 * applied exactly once. {@code -Plong} raises the number of kills to 200.
 */
@Tag("slow")
class KilledManagersTest {
    private static final int KILLS = Boolean.getBoolean("dunlin.long") ? 200 : 3;
    private static final String MANAGES = "manages ";
    private static final List<String> ADDRESSES = List.of("127.77.0.1", "127.77.0.2", "127.77.0.3");

    private final List<Process> running = new ArrayList<>();
    private String token = "";
    private final Random random = new Random(1);

    @TempDir
    private Path shared;

    @AfterEach
    void tearDown() {
        running.forEach(Process::destroyForcibly);
    }

    private Process start(String... args) throws IOException {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx128m",
                "-cp",
                System.getProperty("java.class.path"),
                ManagerProgram.class.getName(),
                shared.resolve(args[0]).toString()));
        command.addAll(List.of(args));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        running.add(process);
        var said = new ArrayList<String>();
        String line = "";
        while (!line.startsWith(MANAGES)) {
            line = process.inputReader().readLine();
            assertThat(line).as("%s", said).isNotNull();
            said.add(line);
        }
        token = line.substring(MANAGES.length());
        Thread.ofVirtual()
                // drain the output so that the process never blocks
                .start(() -> process.inputReader().lines().forEach(_ -> {}));
        return process;
    }

    @Test
    void noChangeIsLostOrDoneTwice() throws Exception {
        var processes = new ArrayList<Process>();
        processes.add(start(ADDRESSES.getFirst()));
        for (String address : ADDRESSES.subList(1, ADDRESSES.size())) {
            processes.add(start(address, token, ADDRESSES.getFirst()));
        }
        // The client has a manager certificate, so it may send any command, but it never votes.
        JoinClient.Member member = JoinClient.join(
                JoinToken.parse(token),
                new InetSocketAddress(Address.parse(ADDRESSES.getLast()).toInetAddress(), ManagerProgram.PORT),
                "client",
                Keys.generate(new SecureRandom()),
                Clock.systemUTC());
        try (Worker client = Worker.start(
                new Worker.Setup(
                        shared.resolve("client"),
                        new AddressBook(),
                        Host.of(Clock.systemUTC(), new SecureRandom()),
                        Duration.ofMinutes(2),
                        _ -> {}),
                member)) {
            Set<String> existing = new TreeSet<>();
            for (int round = 0; round < KILLS; round++) {
                int victim = random.nextInt(processes.size());
                Process killed = processes.get(victim);
                CompletableFuture<?> kill = CompletableFuture.runAsync(
                        killed::destroyForcibly,
                        CompletableFuture.delayedExecutor(random.nextInt(500), TimeUnit.MILLISECONDS));
                for (int i = 0; i < 20; i++) {
                    change(client, existing);
                }
                kill.join();
                killed.onExit().join();
                processes.set(victim, start(ADDRESSES.get(victim)));
            }
        }
    }

    /** Creates or removes a network. A lost or duplicated change would make a later command fail. */
    private void change(Worker client, Set<String> existing) throws IOException {
        String network = "n" + random.nextInt(10);
        boolean isNew = existing.add(network);
        Command command = isNew
                ? new Command.CreateNetwork(NetworkEntry.of(network, network))
                : new Command.RemoveNetwork(network, false);
        if (!isNew) {
            existing.remove(network);
        }
        assertThat(client.change(command)).as("%s", command).isEqualTo(Outcome.DONE);
    }
}
