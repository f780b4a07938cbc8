package io.dunlin.gossip;

import static io.dunlin.gossip.transport.TestAddresses.literal;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A Serf agent in its own process. */
@SuppressWarnings("try") // close() may be interrupted
final class SerfMember implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Process process;
    private final String address;
    private final String control;
    private final EventLog log;

    /** Starts an agent. Skips the calling test if Serf is not installed. */
    static SerfMember start(String name, String... flags) throws IOException, InterruptedException {
        assumeThat(isInstalled()).as("needs serf: apt-get install serf").isTrue();
        String address = "127.0.0.1:" + freePort();
        String control = "127.0.0.1:" + freePort();
        var command = new ArrayList<String>(List.of(
                "serf", "agent", "-node=" + name, "-bind=" + address, "-rpc-addr=" + control, "-profile=local"));
        command.addAll(List.of(flags));
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var serf = new SerfMember(name, process, address, control);
        serf.log.await("line that it runs", TIMEOUT, line -> line.contains("Serf agent running!"));
        return serf;
    }

    private SerfMember(String name, Process process, String address, String control) {
        this.process = process;
        this.address = address;
        this.control = control;
        this.log = new EventLog(name);
        Thread.ofPlatform().daemon().start(() -> {
            try (var lines = new BufferedReader(new InputStreamReader(process.getInputStream(), UTF_8))) {
                lines.lines().forEach(log::add);
            } catch (IOException e) {
                log.add("its output broke: " + e);
            }
        });
    }

    private static boolean isInstalled() throws InterruptedException {
        try {
            return new ProcessBuilder("serf", "version").start().waitFor() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns a port that is currently free for both UDP and TCP. */
    private static int freePort() throws IOException {
        while (true) {
            try (var udp = new DatagramSocket(0, literal("127.0.0.1"));
                    var tcp = new ServerSocket(udp.getLocalPort(), 1, literal("127.0.0.1"))) {
                return tcp.getLocalPort();
            } catch (BindException e) {
                // the TCP port is in use, so try another
            }
        }
    }

    String address() {
        return address;
    }

    void awaitLog(String part) throws InterruptedException {
        log.await("line with \"" + part + "\"", TIMEOUT, line -> line.contains(part));
    }

    /** Waits until {@code times} log lines contain {@code part}. */
    void awaitLog(String part, int times) throws InterruptedException {
        var seen = new AtomicInteger();
        log.await(
                times + " lines with \"" + part + "\"",
                TIMEOUT,
                line -> line.contains(part) && seen.incrementAndGet() == times);
    }

    /** Returns the log lines so far that contain {@code part}. */
    List<String> log(String part) {
        return log.all(line -> line.contains(part));
    }

    /** Runs a {@code serf} command against this agent and returns its output. */
    String ask(String command, String... arguments) throws IOException, InterruptedException {
        var all = new ArrayList<String>(List.of("serf", command, "-rpc-addr=" + control));
        all.addAll(List.of(arguments));
        var asked = new ProcessBuilder(all).redirectErrorStream(true).start();
        String answer = new String(asked.getInputStream().readAllBytes(), UTF_8);
        asked.waitFor();
        assertThat(answer).isNotEmpty();
        return answer;
    }

    /** Kills the agent and waits for it to exit, so that its port can be reused. */
    @Override
    public void close() throws InterruptedException {
        process.destroyForcibly();
        assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }
}
